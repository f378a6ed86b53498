// The stores and the outbox's files in an encrypted conversation.
import assert from "node:assert/strict";
import { test } from "node:test";
import { filesOf, inboxOf, MemoryStorage, privateID, timelineOf } from "../../dist/index.js";
import { downloadSealed, Sealed } from "../../dist/sealed/index.js";
import { shows, started, WatchedStorage } from "../stores.js";
import { device, fresh, people } from "./people.js";

test("files are encrypted, and the storage gets no plaintext", async (t) => {
  const [bob] = await people(t, "bob");
  const [user, storage] = [fresh("ann"), new WatchedStorage()];
  const written = t.mock.method(storage, "set");
  const chat = started(t, user, { storage, sealed: (own) => Sealed.open(own, { store: new MemoryStorage(), session: own }) });
  await (await chat.sealed()).start();
  const conv = privateID(user, bob.user);
  const timeline = timelineOf(chat, conv);
  await shows(t, timeline, ({ status }) => status === "live");
  await chat.send({ conv, text: "secret text" });
  await chat.send({ conv, text: "", files: [new File(["secret contents"], "secret.txt", { type: "text/plain" })] });
  await shows(t, timeline, ({ messages, info }) => messages.length === 2 && info);

  const { messages } = await shows(t, timelineOf(bob.chat, conv), (state) => state.messages.length === 2);
  const [attachment] = messages[1].attachments;
  assert.deepEqual([messages[0].text, attachment.name], ["secret text", "secret.txt"]);
  assert.equal(await (await downloadSealed(filesOf(bob.chat), conv, attachment)).text(), "secret contents");
  const { rows } = await shows(t, inboxOf(chat), (state) => state.rows[0]?.last?.seq === messages[1].seq);
  await storage.until("cache/inbox", (stored) => stored.includes(`"seq":${rows[0].last.seq}`));
  assert.doesNotMatch(JSON.stringify(written.mock.calls.map((call) => call.arguments)), /secret/);
});

test("a client from connect stores no plaintext either", async (t) => {
  const [bob] = await people(t, "bob");
  const storage = new MemoryStorage();
  const written = t.mock.method(storage, "set");
  const ann = await device(t, fresh("ann"), { storage });
  await ann.chat.send({ conv: privateID(ann.user, bob.user), text: "secret text" });
  await ann.chat.send({ to: bob.user, text: "public text" });
  const stored = JSON.stringify(written.mock.calls.map((call) => call.arguments));
  assert.match(stored, /public text/);
  assert.doesNotMatch(stored, /secret/);
});
