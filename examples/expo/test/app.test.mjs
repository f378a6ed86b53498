// Uses the bundles in dist as a person would use the app. CHATNODE_URL is a node on which anyone can register.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout as poll } from "node:timers/promises";
import { connect, directID, Files, Session, structureOf } from "@chatnode/client";
import { WebSocket } from "ws";
import { Phone } from "./phone.mjs";

const server = process.env.CHATNODE_URL;
const password = "green tea at five";
const pixel = Buffer.from("R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7", "base64");
const hermesc = `node_modules/hermes-compiler/hermesc/${process.platform === "darwin" ? "osx" : "linux64"}-bin/hermesc`;

function bundlePath(/** @type {string} */ os) {
  const directory = `dist/_expo/static/js/${os}`;
  return `${directory}/${readdirSync(directory)[0]}`;
}

/** Returns a phone, and the actions of the person who holds it. */
function phoneOf(t, os, bare) {
  const phone = new Phone({ os, bundle: readFileSync(bundlePath(os), "utf8"), server, bare });
  t.after(() => phone.kill());
  const until = async (what, condition) => {
    for (const deadline = Date.now() + 60_000; !(await condition()); await poll(10)) {
      assert.deepEqual(phone.errors, []);
      assert.ok(Date.now() < deadline, `timed out waiting for ${what}; the screen shows ${JSON.stringify(phone.screen.texts())}`);
    }
  };
  const enabled = (label) => until(label, () => phone.screen.find(label) && !phone.screen.find(label).props.accessibilityState?.disabled);
  const shows = (text) => phone.screen.texts().some((shown) => shown.startsWith(text));
  const press = (label) => enabled(label).then(() => phone.screen.press(label));
  const type = (label, text) => enabled(label).then(() => phone.screen.type(label, text));
  const write = (text) => type("Message", text).then(() => press("Send"));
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
  await see("Chats");
  await type("User name", bob.name);
  await press("New chat");
  await write("Tea? 🍵");
  await until("the first message", async () => (await bob.received().catch(() => [])).length === 1);
  await bob.chat.send({ to: user, text: "Grüner Tee" });
  await see("Grüner Tee");
  await press("Back");
  await bob.chat.send({ to: user, text: "At five" });
  await press(`${bob.name}, 1 unread, At five`);
}

async function registerForPush({ phone, until }) {
  const { device, token } = JSON.parse(phone.secureStore.get("chatnode.session"));
  const subscription = async () => (await fetch(`${server}/v1/devices/${device}/push`, { headers: { Authorization: `Bearer ${token}` } })).json();
  await until("the push subscription", async () => (await subscription()).kind === { android: "fcm", ios: "apns" }[phone.os]);
  // The server never returns a token, so remove the subscription to see that a new token is registered.
  await fetch(`${server}/v1/devices/${device}/push`, { method: "DELETE", headers: { Authorization: `Bearer ${token}` } });
  phone.changePushToken("second-token");
  await until("the new push token", async () => (await subscription()).kind);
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
  await press("Photo");
  await enabled("Unsent photo");
  await write("My new pot");
  await until("the outbox", () => stored("pot.gif") && stored("My new pot"));

  phone.kill();
  phone.launch();
  await press(bob.name);
  await see("Grüner Tee");
  await see("My new pot");
  await enabled("Unsent photo");
  phone.setOnline(true);
  await enabled("pot.gif");
  await until("both messages", () => !shows("Sending…"));
  const received = await bob.received();
  assert.deepEqual(received.map(({ text = "" }) => text), ["Tea? 🍵", "", "My new pot"]);
  const blob = await bob.files.download(bob.conv, structureOf(received[1]).attachments[0]);
  assert.ok(photo.equals(Buffer.from(await blob.arrayBuffer())));
  const shown = await fetch([phone.screen.find("pot.gif").props.source].flat()[0].uri);
  assert.ok(photo.equals(Buffer.from(await shown.arrayBuffer())));
}

async function sendMissingPhoto({ phone, until, press, see, shows }) {
  phone.photo = { uri: "file:///cache/gone.jpg", fileName: "gone.jpg", mimeType: "image/jpeg" };
  await press("Photo");
  await see("Not sent: cannot read the file gone.jpg");
  await press("Discard");
  await until("the discarded message", () => !shows("Not sent") && !shows("cannot read"));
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

async function signOut({ phone, press, see }, subscription) {
  await press("Back");
  await press("Sign out");
  await see("Create account");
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
      await signOut(person, subscription);
      assert.deepEqual(person.phone.errors, []);
    });
  }
}
