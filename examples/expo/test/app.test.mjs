// Uses the bundles in dist as a person would use the app. CHATNODE_URL is a node on which anyone can register.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout as poll } from "node:timers/promises";
import { connect, directID, Files, pollOf, Session, structureOf } from "@chatnode/client";
import { WebSocket } from "ws";
import { Phone } from "./phone.mjs";

const server = process.env.CHATNODE_URL;
const password = "green tea at five";
const pixel = Buffer.from("R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7", "base64");
const hermesc = `node_modules/hermes-compiler/hermesc/${process.platform === "darwin" ? "osx" : "linux64"}-bin/hermesc`;

function bundlePath(/** @type {string} */ os, dist = "dist") {
  const directory = `${dist}/_expo/static/js/${os}`;
  return `${directory}/${readdirSync(directory)[0]}`;
}

/** Returns a phone, and the actions of the person who holds it. */
function phoneOf(t, os, bare, dist) {
  const phone = new Phone({ os, bundle: readFileSync(bundlePath(os, dist), "utf8"), server, bare });
  t.after(() => phone.kill());
  const until = async (what, condition) => {
    for (const deadline = Date.now() + 60_000; !(await condition()); await poll(10)) {
      assert.deepEqual(phone.errors, []);
      assert.ok(Date.now() < deadline, `timed out waiting for ${what}; the screen shows ${JSON.stringify(phone.screen.texts())}`);
    }
  };
  const enabled = (label) => until(label, () => phone.screen.find(label) && !phone.screen.find(label).props.accessibilityState?.disabled);
  const shows = (text) => phone.screen.texts().some((shown) => shown.includes(text));
  const press = (label) => enabled(label).then(() => phone.screen.press(label));
  const type = (label, text) => enabled(label).then(() => phone.screen.type(label, text));
  const write = (text) => type("Write a message", text).then(() => press("Send"));
  const stored = (text) => [...phone.asyncStorage.values()].some((value) => value.includes(text));
  return { phone, until, enabled, press, type, write, stored, shows, see: (text) => until(text, () => shows(text)) };
}

/** Registers the person at the other end, who uses the SDK in Node.js. */
async function partnerOf(t, user) {
  const session = await Session.register(server, { user: `bob-${randomBytes(4).toString("hex")}`, password });
  const chat = connect(server, { session, WebSocket });
  t.after(() => chat.close());
  const conv = directID(user, session.user);
  const received = async () => (await chat.history(conv)).entries.filter(({ type, sender }) => type === "message" && sender === user);
  return { name: session.user, chat, conv, received, files: new Files(server, { session }) };
}

async function signInAndChat({ phone, until, press, type, write, see }, user, bob) {
  phone.launch();
  await type("Server", server);
  await type("User name", user);
  await type("Password", password);
  await press("Create account");
  await press("New conversation");
  await type("Name or username", bob.name);
  await press(bob.name);
  await press("Start chat");
  await write("Tea? 🍵");
  await until("the first message", async () => (await bob.received().catch(() => [])).length === 1);
  await bob.chat.send({ to: user, text: "Grüner Tee" });
  await see("Grüner Tee");
  phone.screen.layOut();
  await until("the read mark", () => phone.screen.find(`${bob.name}, Grüner Tee`, true));
  await press("Back");
  await bob.chat.send({ to: user, text: "At five" });
  await press(`${bob.name}, 1 unread message, At five`);
}

async function registerForPush({ phone, until }) {
  const { device, token } = JSON.parse(phone.secureStore.get("chatnode.session"));
  const subscription = async () => (await fetch(`${server}/v1/devices/${device}/push`, { headers: { Authorization: `Bearer ${token}` } })).json();
  await until("the push subscription", async () => (await subscription()).kind === { android: "fcm", ios: "apns" }[phone.os]);
  // The server never returns a token, so remove the subscription to see that a new token is registered.
  await fetch(`${server}/v1/devices/${device}/push`, { method: "DELETE", headers: { Authorization: `Bearer ${token}` } });
  phone.notifications.changeToken("second-token");
  await until("the new push token", async () => (await subscription()).kind);
  assert.deepEqual([phone.notifications.prompts, [...phone.notifications.channels]], [1, phone.os === "android" ? ["messages"] : []]);
  return subscription;
}

async function goToBackground({ phone, until, see }, user, bob) {
  phone.setAppState("background");
  await until("the disconnection", () => phone.network.sockets.size === 0);
  await bob.chat.send({ to: user, text: "Are you there?" });
  phone.setAppState("active");
  await see("Are you there?");
}

async function restartOffline({ phone, until, enabled, press, write, stored, see, shows }, bob) {
  const photo = Buffer.concat([pixel, randomBytes(700_000)]);
  await until("the cache", () => [...phone.asyncStorage].filter(([, value]) => value.includes("Are you there?")).length === 2); // inbox and messages
  phone.setOnline(false);
  phone.photo = { uri: "file:///cache/pot.gif", fileName: "pot.gif", mimeType: "image/gif" };
  phone.files.set(phone.photo.uri, photo);
  await press("Attach files");
  await press("Send");
  await see("Uploading");
  await write("My new pot");
  await until("the outbox", () => stored("pot.gif") && stored("My new pot") && shows("Sending…"));

  phone.kill();
  phone.launch();
  await press(bob.name);
  await see("Grüner Tee");
  await see("My new pot");
  await enabled("pot.gif");
  phone.setOnline(true);
  await until("both messages", () => !shows("Sending…"));
  const received = await bob.received();
  assert.deepEqual(received.map(({ text = "" }) => text), ["Tea? 🍵", "", "My new pot"]);
  const blob = await bob.files.download(bob.conv, structureOf(received[1]).attachments[0]);
  assert.ok(photo.equals(Buffer.from(await blob.arrayBuffer())));
  await press("Back");
  await press(bob.name);
  await until("the link to the photo", () => phone.screen.images()[0]?.startsWith("http"));
  const shown = await fetch(phone.screen.images()[0]);
  assert.ok(photo.equals(Buffer.from(await shown.arrayBuffer())));

  // The phone's image cache has the photo under its link.
  const [link] = phone.screen.images();
  await until("the stored link", () => stored(link));
  phone.setOnline(false);
  phone.kill();
  phone.launch();
  await press(bob.name);
  await until("the photo without a network", () => phone.screen.images()[0] === link);
  phone.setOnline(true);
}

async function sendMissingPhoto({ phone, until, press, see, shows }) {
  phone.photo = { uri: "file:///cache/gone.jpg", fileName: "gone.jpg", mimeType: "image/jpeg" };
  await press("Attach files");
  await see("Can't read this file");
  await press("Remove gone.jpg");
  await until("the removed photo", () => !shows("gone.jpg"));
}

async function sendHEIC({ phone, until, press, see }, bob) {
  phone.photo = { uri: "file:///cache/IMG_1.HEIC", fileName: "IMG_1.HEIC", mimeType: "image/heic" };
  phone.files.set(phone.photo.uri, Buffer.from("the original, with its location"));
  await press("Camera");
  await see("Allow camera access");
  phone.allowsCamera = true;
  await press("Camera");
  await press("Send");
  await until("the photo", async () => (await bob.received()).length === 4);
  const { name, type, width, height, preview } = structureOf((await bob.received())[3]).attachments[0];
  assert.deepEqual([name, type, width, height, preview > 0], ["IMG_1.jpg", "image/jpeg", 2048, 1536, true]);
}

async function openNotifications({ phone, until, press, see, shows }, user, bob) {
  const { notifications } = phone;
  const back = () => (phone.os === "android" ? phone.emit("hardwareBackPress", {}) : press("Back"));
  const { seq } = await bob.chat.send({ to: user, text: "Milk?" });
  await bob.chat.send({ conv: bob.conv, text: "Or lemon?", target: seq, only: "thread" });
  const data = { user, conv: bob.conv, seq: String(seq) };
  phone.kill();
  notifications.present("chat", data);
  notifications.present("shop", { order: 7 });
  notifications.tap({ ...data, thread: String(seq) }, false);
  phone.launch();
  // Expo's default handler shows every notification. Before SDK 58 there is none, and the provider adds its own.
  const hasDefaultHandler = !phone.bare;
  if (!hasDefaultHandler) phone.moduleWith("NotificationTimeoutError").setNotificationHandler(null);
  await see("Or lemon?");
  await back();
  await until("the conversation", () => shows("Grüner Tee") && !shows("Or lemon?"));
  await back();
  await see("Conversations");
  await until("the badge", () => phone.os === "android" || notifications.badge > 0);
  assert.deepEqual([notifications.lastResponse, notifications.presented.size], [null, 2]);

  assert.deepEqual([await notifications.arrive(data), await notifications.arrive({ ...data, user: "the-previous-user" })], [true, hasDefaultHandler]);
  notifications.tap({ ...data, user: "the-previous-user" });
  assert.ok(notifications.lastResponse, "another user's notification was opened");
  notifications.tap(data);
  await see("Grüner Tee");
  await until("the read notification", () => (phone.screen.layOut(), notifications.presented.size === 1 && notifications.badge <= 1)); // the thread may count
  assert.ok(notifications.presented.has("shop"));
}

async function useKeyboardAndClipboard({ phone, until, press }) {
  const padded = () => phone.screen.views().some(({ props }) => props.paddingBottom === 300);
  const tense = phone.os === "ios" ? "Will" : "Did";
  phone.emit(`keyboard${tense}Show`, { endCoordinates: { screenY: 544, height: 300 } });
  await until("room for the keyboard", padded);
  phone.emit(`keyboard${tense}Hide`, {});
  await until("the whole screen", () => !padded());
  await press("More");
  await press("Copy text");
  await until("the clipboard", () => phone.clipboard === "Tea? 🍵");
}

/** The app shows photos through links, so this calls the other file methods of the SDK inside the app's context. */
async function transferFiles({ phone }, bob) {
  const { filesOf, blobOf } = phone.moduleWith("filesOf", "blobOf");
  const files = filesOf(phone.screen.propAbove("Send", "client"));
  const attachment = structureOf((await bob.received())[1]).attachments[0];
  const blob = await files.download(bob.conv, attachment);
  assert.ok(phone.files.get("file:///cache/pot.gif").equals(phone.network.bytesOf(blob.data)));
  assert.match(await files.setPicture(await blobOf({ uri: `data:image/gif;base64,${pixel.toString("base64")}` })), /picture/);
}

async function signOut({ phone, press, enabled }, subscription) {
  await press("Back");
  await press("Sign out");
  await enabled("Password");
  assert.deepEqual([[...phone.asyncStorage.keys()], [...phone.secureStore.keys()]], [["chatnode.server"], []]);
  assert.equal((await subscription()).code, "unauthenticated");
}

for (const os of ["android", "ios"]) {
  test(`Hermes compiles the bundle for ${os}`, () => void execFileSync(hermesc, ["-w", "-emit-binary", "-out", `dist/${os}.hbc`, bundlePath(os)]));
  for (const bare of [false, true]) {
    test(`the app works on ${os} with the fetch and URL of ${bare ? "React Native" : "Expo"}`, async (t) => {
      const user = `ann-${randomBytes(4).toString("hex")}`;
      const [person, bob] = [phoneOf(t, os, bare), await partnerOf(t, user)];
      await signInAndChat(person, user, bob);
      assert.deepEqual([person.phone.global.crypto, !!person.phone.global.fetch.polyfill], [undefined, bare]);
      const subscription = await registerForPush(person);
      await goToBackground(person, user, bob);
      await restartOffline(person, bob);
      await sendMissingPhoto(person);
      await transferFiles(person, bob);
      await sendHEIC(person, bob);
      await openNotifications(person, user, bob);
      await useKeyboardAndClipboard(person);
      await signOut(person, subscription);
      assert.deepEqual(person.phone.errors, []);
    });
  }
}

test("buttons and polls work", async (t) => {
  const user = `ann-${randomBytes(4).toString("hex")}`;
  const [person, bob, cat] = [phoneOf(t, "android", false), await partnerOf(t, user), await partnerOf(t, user)];
  const { phone, until, press, type, see, shows } = person;
  await signInAndChat(person, user, bob);
  const { seq } = await bob.chat.send({ to: user, text: "Deploy?", buttons: [{ label: "Approve", value: "yes" }] });
  await press("Approve");
  await until("the click", async () => (await bob.received()).some((entry) => entry.target === seq && structureOf(entry).click === "yes"));
  await bob.chat.editMessage(bob.conv, seq, { text: "Deployed", buttons: [] });
  await until("the edit", () => shows("Deployed") && !phone.screen.find("Approve"));

  const conv = `tea-${user}`;
  await bob.chat.create({ conv, kind: "group", title: "Tea room", members: [user, cat.name].map((name) => ({ user: name, role: "writer" })) });
  await press("Back");
  await press("Tea room");
  await press("Create a poll");
  await type("Question", "Which tea?");
  await type("Option 1", "Green");
  await type("Option 2", "Black");
  await press("Send");
  await press("Green, 0 votes");
  await press("Black, 0 votes");
  await until("the replaced vote", () => phone.screen.find("Green, 0 votes") && phone.screen.find("Black, 1 vote"));
  const stored = async () => {
    const { entries, notes = [] } = await bob.chat.history(conv, { view: "messages" });
    return entries.map((entry) => pollOf(entry, notes.find((note) => note.seq === entry.seq))).find(Boolean);
  };
  await until("the stored vote", async () => (await stored()).options[1].votes === 1);
  await press("Close poll");
  await see("cannot be reopened");
  const confirmation = phone.screen.views().findLast(({ props }) => props.accessibilityLabel === "Close poll");
  phone.screen.dispatch(confirmation.handle, "topClick", {});
  await see("Closed · 1 vote");
  assert.deepEqual([(await stored()).closed, phone.errors], [true, []]);
});

// TestExpo bundles the program of the React Native guide, and passes a token for its user.
test("the guide's program works", { skip: !process.env.GUIDE_TOKEN }, async (t) => {
  const [{ phone, until, press, write, see }, bob] = [phoneOf(t, "ios", false, "dist/guide"), await partnerOf(t, "ann")];
  phone.files.set("http://127.0.0.1:3000/token.txt", Buffer.from(process.env.GUIDE_TOKEN));
  phone.notifications.allows = false;
  phone.launch();
  await bob.chat.send({ to: "ann", text: "**Tea** at [five](https://example.org/), @ann?", content_type: "text/markdown", mentions: ["ann"] });
  await press(bob.name);
  await see("Tea at five (example.org), @ann?");
  await write("Yes");
  await until("the reply", async () => (await bob.received()).length === 1);

  // The user allows notifications in the phone's settings, and returns.
  await until("the prompt", () => phone.notifications.prompts);
  phone.notifications.granted = true;
  phone.setAppState("active");
  const url = `${server}/v1/devices/${phone.asyncStorage.get("chatnode-device")}/push`;
  await until("the push subscription", async () => (await (await fetch(url, { headers: { Authorization: `Bearer ${process.env.GUIDE_TOKEN}` } })).json()).kind);
  assert.deepEqual([phone.notifications.prompts, phone.errors], [1, []]);
});
