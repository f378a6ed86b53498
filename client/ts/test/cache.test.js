// The offline cache, against real nodes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { inboxOf, repliesOf, Session, signOut, timelineOf } from "../dist/index.js";
import { fresh, urls } from "./nodes.js";
import { app, group, offline, shows, started, textsOf, WatchedStorage } from "./stores.js";

/** A group with two messages, and the storage of a device that has shown them and is now closed. */
async function cached(t, settings) {
  const { owner, user, conv } = await group(t);
  if (settings) await owner.alter(conv, settings);
  const storage = new WatchedStorage();
  await owner.send({ conv, text: "kept" });
  const { seq } = await owner.send({ conv, text: "secret" });
  const chat = started(t, user, { storage });
  const off = timelineOf(chat, conv).subscribe(() => {});
  for (const key of ["cache/page/", "cache/inbox"]) await storage.until(key, (rows) => rows.includes("secret"));
  off();
  chat.close();
  const copy = new WatchedStorage(); // the closed client may still be writing
  for (const [key, value] of await storage.list("")) await copy.set(key, value);
  return { owner, user, conv, storage: copy, seq };
}

const synchronize = (t, user, storage) => shows(t, inboxOf(started(t, user, { storage })), ({ status }) => status === "live");

test("an application starts offline, and no cached message disappears when it connects", async (t) => {
  const { owner, user, conv, storage } = await cached(t);
  await owner.send({ conv, text: "new" });
  const chat = app(t, user, { storage });
  const timeline = timelineOf(chat, conv);
  assert.equal((await shows(t, inboxOf(chat), ({ rows }) => rows[0])).rows[0].last.text, "secret");
  await shows(t, timeline, ({ messages }) => messages[0]);
  const seen = new Set();
  t.after(timeline.subscribe(() => seen.add(textsOf(timeline.getSnapshot()).join())));
  chat.start();
  await shows(t, timeline, ({ status }) => status === "live");
  seen.delete("kept,secret");
  assert.deepEqual([...seen], ["kept,secret,new"]);
});

test("messages that arrived since are added to the cached ones without a gap", async (t) => {
  const { owner, user, conv, storage } = await cached(t);
  await Promise.all(Array.from({ length: 150 }, (_, i) => owner.send({ conv, text: `${i}` })));
  const { messages, unreadFrom } = await shows(t, timelineOf(started(t, user, { storage }), conv), ({ status }) => status === "live");
  assert.deepEqual([messages.length, unreadFrom.count], [152, 152]);
});

test("a closed conversation takes short messages from the list, and reads the others", async (t) => {
  const { owner, user, conv, storage, seq } = await cached(t, { retention_ms: 3_600_000 }); // the row's expiry is not part of the entry
  const chat = started(t, user, { storage });
  await shows(t, inboxOf(chat), ({ status }) => status === "live");
  const { mock } = t.mock.method(chat, "history");
  for (const [message, reads] of [[{ text: "one" }, 0], [{ text: "two" }, 0], [{ text: "three", target: seq }, 1]]) {
    await owner.send({ conv, ...message });
    await storage.until("cache/page/", (rows) => rows.includes(`"${message.text}"`));
    const { entries } = JSON.parse(JSON.stringify(await storage.get(`cache/page/${conv}`)));
    assert.deepEqual([entries.at(-1), mock.callCount()], [(await owner.history(conv)).entries.at(-1), reads]);
  }
});

test("a conversation that is read offline appears as read, and the server learns that after a restart", async (t) => {
  const { user, conv, storage, seq } = await cached(t);
  const chat = offline(t, user, { storage });
  await shows(t, inboxOf(chat), ({ unread }) => unread === 2);
  chat.mark({ conv, read: seq });
  assert.equal(inboxOf(chat).getSnapshot().unread, 0);
  await storage.until("cache/inbox", (rows) => JSON.parse(rows)[0][1].marks.length === 1);
  chat.close();
  await synchronize(t, user, storage);
  await shows(t, inboxOf(started(t, user)), ({ rows }) => rows[0]?.read === seq);
});

test("an offline start has the features, members, receipts, quotes and threads, and a deletion removes them from the storage", async (t) => {
  const { owner, user, conv } = await group(t);
  const { seq } = await owner.send({ conv, text: "secret" });
  await owner.send({ conv, text: "in the thread", target: seq, only: "thread" });
  const others = await Promise.all(Array.from({ length: 60 }, (_, i) => owner.send({ conv, text: `${i}` })));
  await owner.send({ conv, text: "quoting", target: seq });
  const storage = new WatchedStorage();
  const show = async (chat) => {
    await shows(t, timelineOf(chat, conv), ({ info, receipts }) => info?.member_count === 2 && receipts.some(({ read }) => read > seq));
    timelineOf(chat, conv).quote(seq);
    await shows(t, timelineOf(chat, conv), ({ quotes }) => quotes.get(seq)?.text === "secret");
    assert.deepEqual(textsOf(await shows(t, repliesOf(chat, conv, seq), ({ messages }) => messages[0])), ["secret", "in the thread", "quoting"]);
    assert.ok(chat.has("notify"));
  };
  const online = started(t, user, { storage });
  await show(online);
  const complete = ([, page]) => page.info && page.receipts[0] && JSON.stringify(page).includes("secret");
  await storage.until("cache/page/", (rows) => JSON.parse(rows).filter(complete).length === 2);
  online.close();

  const chat = app(t, user, { storage });
  await show(chat);
  assert.deepEqual(textsOf(await shows(t, repliesOf(chat, conv, others[59].seq), ({ messages }) => messages[0])), ["59"], "a thread that was never open");
  chat.close();
  await owner.erase(conv, seq);
  await synchronize(t, user, storage);
  await storage.until("", (rows) => !rows.includes("secret"));
});

for (const [name, damage] of [
  ["fails", (storage) => (storage.get = storage.set = storage.list = () => Promise.reject(new Error("no space")))],
  ["has damaged rows", (storage, conv) => Promise.all(["inbox", `page/${conv}`, "welcome"].map((key) => storage.set(`cache/${key}`, "?")))],
]) {
  test(`the stores work if the storage ${name}`, async (t) => {
    const { user, conv, storage } = await cached(t);
    await damage(storage, conv);
    const chat = started(t, user, { storage });
    await shows(t, inboxOf(chat), ({ unread }) => unread === 2);
    await chat.send({ conv, text: "mine" });
    await shows(t, timelineOf(chat, conv), ({ status, messages }) => status === "live" && messages.length === 3);
  });
}

for (const [name, change, rest] of [
  ["the message was deleted", ({ owner, conv, seq }) => owner.erase(conv, seq), "kept"],
  ["the reader was removed", ({ owner, conv, user }) => owner.members(conv, [{ user, role: "none" }]), ""],
  ["the conversation was deleted", ({ owner, conv }) => owner.deleteConversation(conv), ""],
]) {
  test(`the cache drops a text of a closed conversation after ${name}`, async (t) => {
    const device = await cached(t);
    await change(device);
    await synchronize(t, device.user, device.storage);
    await device.storage.until("", (rows) => !rows.includes("secret"));
    await device.storage.until("cache/page/", (rows) => rows.includes(rest));
  });
}

test("the cache drops a message that is deleted while its timeline is open", async (t) => {
  const { owner, user, conv, storage, seq } = await cached(t);
  await shows(t, timelineOf(started(t, user, { storage }), conv), ({ status }) => status === "live");
  await owner.erase(conv, seq);
  await storage.until("", (rows) => !rows.includes("secret") && rows.includes('"erased"'));
});

test("expired messages are not shown offline, and leave the storage", async (t) => {
  const { user, conv, storage } = await cached(t);
  await storage.set(`cache/page/${conv}`, { ...(await storage.get(`cache/page/${conv}`)), retention: 1 });
  const list = await storage.get("cache/inbox");
  list.rows[0].last.expires = 1;
  await storage.set("cache/inbox", list);
  const chat = app(t, user, { storage });
  assert.equal((await shows(t, inboxOf(chat), ({ rows }) => rows[0])).rows[0].last, undefined);
  await storage.until("", (rows) => !rows.includes("secret"));
});

test("the cache belongs to one user of one cluster", async (t) => {
  const first = await cached(t);
  assert.deepEqual((await synchronize(t, fresh("other"), first.storage)).rows, []);
  assert.doesNotMatch(await first.storage.dump(), /secret/);

  const { user, conv, storage } = await cached(t);
  await storage.set("cache/owner", { user, cluster: "c-before-the-restore" });
  await storage.set("cache/inbox", { rows: [{ conv: "lost", role: "writer", kind: "group", time: 1, unread: 0 }], token: "old" });
  const chat = app(t, user, { storage });
  await shows(t, inboxOf(chat), ({ rows }) => rows[0]?.conv === "lost");
  chat.start();
  assert.deepEqual((await shows(t, inboxOf(chat), ({ status }) => status === "live")).rows.map((row) => row.conv), [conv]);
  assert.doesNotMatch(await storage.dump("cache/page/"), /secret/);
});

test("the cache keeps the 30 most recently opened conversations", async (t) => {
  const storage = new WatchedStorage();
  const chat = started(t, fresh("busy"), { storage });
  const convs = await Promise.all(Array.from({ length: 33 }, async () => (await chat.create({ kind: "group" })).conv));
  await shows(t, inboxOf(chat), ({ rows }) => rows.length === convs.length);
  for (const conv of convs) {
    const timeline = timelineOf(chat, conv);
    await new Promise((done) => {
      const off = timeline.subscribe(() => timeline.getSnapshot().info && done(off()));
    });
  }
  await storage.until("cache/page/", (rows) => rows.includes(convs.at(-1)) && JSON.parse(rows).length === 30);
  assert.ok(!(await storage.dump("cache/page/")).includes(convs[0]));
});

test("signing out empties the storage, and another tab does not fill it again", async (t) => {
  const { owner, user, conv, storage } = await cached(t);
  const other = started(t, user, { storage });
  const off = timelineOf(other, conv).subscribe(() => {});
  await new Promise((done) => other.on("current", done));
  const chat = offline(t, user, { storage });
  chat.send({ conv, text: "unsent", files: [new Blob(["photo"])] }).catch(() => {});
  await storage.until("files/", (rows) => rows.includes("unsent"));
  await signOut(chat);
  const later = new Promise((done) => {
    const end = timelineOf(other, conv).subscribe(() => textsOf(timelineOf(other, conv).getSnapshot()).includes("later") && done(end()));
  });
  await Promise.all([owner.send({ conv, text: "later" }), later]);
  off(); // a timeline stores its page when it stops
  await other.info(conv);
  assert.equal(await storage.dump(), "[]");
});

test("signing out of a session clears the cache", async (t) => {
  const storage = new WatchedStorage();
  const session = await Session.register(urls[0], { user: fresh("leaver"), password: "correct horse battery" }, storage);
  await shows(t, inboxOf(started(t, session.user, { session, token: undefined, device: null, storage })), ({ status }) => status === "live");
  await storage.until("cache/inbox", (rows) => rows !== "[]");
  await session.signOut();
  assert.equal(await storage.dump(), "[]");
});

test("offline, a thread has its replies however it is opened, or says that it may lack some", async (t) => {
  const { owner, user, conv } = await group(t);
  const { seq: root } = await owner.send({ conv, text: "question" });
  const { seq: reply } = await owner.send({ conv, text: "answer", target: root, only: "thread" });
  const { seq: other } = await owner.send({ conv, text: "unrelated" });
  const storage = new WatchedStorage();
  const online = started(t, user, { storage });
  t.after(timelineOf(online, conv).subscribe(() => {}));
  const close = repliesOf(online, conv, reply).subscribe(() => {});
  await storage.until(`cache/page/`, (rows) => rows.includes(`${conv}/${root}"`) && rows.includes("unrelated"));
  await storage.until("cache/inbox", (rows) => rows.includes("unrelated"));
  close();
  const openOffline = async (seq) => {
    const copy = new WatchedStorage();
    for (const [key, value] of await storage.list("")) await copy.set(key, value);
    const thread = await shows(t, repliesOf(offline(t, user, { storage: copy }), conv, seq), ({ messages, row }) => messages[0] && row);
    return [textsOf(thread), thread.incomplete];
  };
  for (const seq of [root, reply]) assert.deepEqual(await openOffline(seq), [["question", "answer"], false]);

  await owner.react(conv, other, "🎉"); // for all that the row says, it could have deleted the reply
  await storage.until(`cache/page/`, (rows) => !rows.includes(`${conv}/${root}"`) && rows.includes("🎉"));
  await storage.until("cache/inbox", (rows) => rows.includes(`"head":${other + 1}`));
  assert.deepEqual(await openOffline(root), [["question"], true]);
  assert.deepEqual(await openOffline(other), [["unrelated"], false]);
});
