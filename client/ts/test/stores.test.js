// The inbox, timelines and people, against real nodes.
import assert from "node:assert/strict";
import { openAsBlob } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { directID, filesOf, inboxOf, peopleOf, repliesOf, timelineOf } from "../dist/index.js";
import { client, fresh, until } from "./nodes.js";
import { group, offline, shows, started, textsOf, WatchedStorage } from "./stores.js";

test("the inbox has ordered rows with last messages, data and unread counts", async (t) => {
  const { owner, user, conv } = await group(t, { data: { order: 7 } });
  const { seq } = await owner.send({ conv, text: "first" });
  const other = client(t, user); // otherwise the inbox would report the delivery, which changes the row
  await other.ready();
  other.mark({ conv, delivered: seq });
  await other.marksStored();
  const inbox = inboxOf(started(t, user));
  const [row] = (await shows(t, inbox, ({ status }) => status === "live")).rows;
  assert.deepEqual([row.title, row.data, row.last.text, row.unread], ["Tea", { order: 7 }, "first", 1]);

  await owner.send({ to: user, text: "direct" });
  const { rows, unread } = await shows(t, inbox, (state) => state.rows.length === 2);
  assert.deepEqual([rows.map(({ last }) => last.text), unread], [["direct", "first"], 2]);
  assert.equal(rows[1], row, "an unchanged row keeps its identity");
  await owner.erase(conv, seq);
  await shows(t, inbox, (state) => !state.rows[1].last);
  await owner.members(conv, [{ user, role: "none" }]);
  await shows(t, inbox, (state) => state.rows.length === 1);
});

test("the rows of closed conversations follow what other members and devices do", async (t) => {
  const { owner, user, conv } = await group(t);
  const [phone, inbox, seqs] = [client(t, user), inboxOf(started(t, user)), {}];
  await shows(t, inbox, ({ status }) => status === "live");
  const send = async (from, text, to) => (seqs[text] = (await from.send({ ...(to ? { to } : { conv }), text })).seq);
  const shown = ({ rows, unread }) => [...rows.map((row) => `${row.title ?? row.kind}: ${row.last?.text} (${row.unread})`), unread].join(", ");
  for (const [act, want] of [
    [() => send(owner, "one"), "Tea: one (1), 1"],
    [() => send(owner, "two"), "Tea: two (2), 2"],
    [() => owner.edit(conv, seqs.two, "three"), "Tea: three (2), 2"],
    [() => owner.erase(conv, seqs.two), "Tea: one (1), 1"],
    [() => owner.alter(conv, { title: "Coffee" }), "Coffee: one (1), 1"],
    [() => send(owner, "hi", user), "direct: hi (1), Coffee: one (1), 2"],
    [() => phone.mark({ conv, read: seqs.one }), "direct: hi (1), Coffee: one (0), 1"],
    [() => send(phone, "mine"), "Coffee: mine (0), direct: hi (1), 1"],
    [() => phone.erase(conv, seqs.mine).then(() => owner.erase(conv, seqs.one)), "Coffee: undefined (0), direct: hi (1), 1"],
  ]) {
    await act();
    await shows(t, inbox, (state) => shown(state) === want);
  }
  assert.equal(shown(await shows(t, inboxOf(started(t, user)), ({ status }) => status === "live")), shown(inbox.getSnapshot()));
});

test("a timeline has receipts, typing and membership changes, next to other subscriptions", async (t) => {
  const { owner, user, conv } = await group(t);
  const chat = started(t, user);
  const timeline = timelineOf(chat, conv);
  const { seq } = await chat.send({ conv, text: "one" });
  await shows(t, timeline, ({ info }) => info?.member_count === 2);
  for await (const entry of chat.subscribe(conv, { from: 1 })) {
    assert.throws(() => chat.subscribe(conv), { code: "exists" });
    if (entry.seq === seq) break;
  }
  owner.mark({ conv, read: seq });
  await shows(t, timeline, ({ receipts }) => receipts.some((receipt) => receipt.user === owner.user && receipt.read === seq));
  await until(chat, "current", () => chat.current);
  owner.typing(conv);
  await shows(t, timeline, ({ typing }) => typing[0] === owner.user);
  await owner.members(conv, [{ user: "cas", role: "reader" }]);
  const { membership } = await shows(t, timeline, ({ info }) => info.member_count === 3);
  assert.deepEqual(membership.at(-1).changes, [{ user: "cas", role: "reader" }]);
});

test("a sent message is shown exactly once in every snapshot, in a conversation and in a thread", async (t) => {
  const { owner, user, conv } = await group(t);
  const chat = started(t, user);
  const root = (await owner.send({ conv, text: "root" })).seq;
  const [main, thread] = [timelineOf(chat, conv), repliesOf(chat, conv, root)];
  const sent = new Map([[main, ["root"]], [thread, ["root"]]]);
  const seen = [];
  for (const [timeline, texts] of sent) {
    await shows(t, timeline, ({ status }) => status === "live");
    t.after(timeline.subscribe(() => seen.push([textsOf(timeline.getSnapshot()), [...texts]])));
  }
  for (let i = 0; i < 20; i++) {
    sent.get(i % 2 ? thread : main).push(`m${i}`);
    const ack = chat.send({ conv, text: `m${i}`, ...(i % 2 && { target: root, only: "thread" }) });
    if (i % 3 === 0) await ack;
  }
  for (const timeline of sent.keys()) await shows(t, timeline, ({ messages, pending }) => messages[0].replies === 10 && messages.length === 11 && !pending[0]);
  for (const [shown, expected] of seen) assert.deepEqual(shown, expected);
});

test("a timeline jumps to a message and pages back to the latest", async (t) => {
  const { owner, user, conv } = await group(t);
  const acks = await Promise.all(Array.from({ length: 200 }, (_, i) => owner.send({ conv, text: `${i}` })));
  const timeline = timelineOf(started(t, user), conv);
  t.after(timeline.subscribe(() => {}));
  await timeline.jumpTo(acks[40].seq);
  assert.ok(timeline.getSnapshot().hasNewer && textsOf(timeline.getSnapshot()).includes("40"));
  await owner.send({ conv, text: "200" });
  while (timeline.getSnapshot().hasOlder) await timeline.loadOlder();
  while (timeline.getSnapshot().hasNewer) await timeline.loadNewer();
  const state = await shows(t, timeline, ({ messages }) => messages.at(-1).text === "200");
  assert.deepEqual(textsOf(state), Array.from({ length: 201 }, (_, i) => `${i}`));
});

test("a timeline knows where the unread messages begin, and reading some lowers the count at once", async (t) => {
  const { owner, user, conv } = await group(t);
  const acks = await Promise.all(Array.from({ length: 10 }, (_, i) => owner.send({ conv, text: `${i}` })));
  const timeline = timelineOf(started(t, user), conv);
  const { unreadFrom } = await shows(t, timeline, ({ status }) => status === "live");
  assert.ok(unreadFrom.count === 10 && unreadFrom.seq <= acks[0].seq);
  timeline.markRead(acks[3].seq);
  assert.deepEqual([timeline.getSnapshot().row.unread, timeline.getSnapshot().unreadFrom], [6, unreadFrom]);
  await shows(t, inboxOf(started(t, user)), ({ unread }) => unread === 6);
});

test("a timeline starts to work when its conversation does", async (t) => {
  const { owner, user, conv } = await group(t);
  const chat = started(t, user);
  const [later, stranger] = [fresh("later"), fresh("stranger")];
  const [theirs, mine, unknown] = [directID(user, owner.user), directID(user, stranger), later].map((id) => timelineOf(chat, id));
  for (const direct of [theirs, mine]) assert.deepEqual((await shows(t, direct, ({ status }) => status !== "loading")).error, undefined);
  assert.equal((await shows(t, unknown, ({ status }) => status === "failed")).error.code, "not_found");
  await Promise.all([owner.send({ to: user, text: "theirs" }), chat.send({ to: stranger, text: "mine" })]);
  await owner.create({ conv: later, kind: "group", members: [{ user, role: "writer" }] });
  await owner.send({ conv: later, text: "created" });
  for (const timeline of [theirs, mine, unknown]) await shows(t, timeline, ({ status, messages }) => status === "live" && messages.length === 1);

  await shows(t, timelineOf(chat, conv), ({ status }) => status === "live");
  await owner.members(conv, [{ user, role: "none" }]);
  await shows(t, timelineOf(chat, conv), ({ status }) => status === "failed");
  await owner.members(conv, [{ user, role: "writer" }]);
  await owner.send({ conv, text: "welcome back" });
  await shows(t, timelineOf(chat, conv), ({ status, messages }) => status === "live" && messages.at(-1)?.text === "welcome back");
});

test("a file that was sent offline survives a restart, and later messages wait for it", async (t) => {
  const { owner, user, conv } = await group(t);
  const storage = new WatchedStorage();
  const bytes = Uint8Array.from({ length: 70_000 }, (_, i) => i % 251);
  const before = offline(t, user, { storage });
  for (const message of [{ text: "", files: [new File([bytes], "pot.bin")] }, { text: "dropped", files: [new Blob(["x"])] }, { text: "after" }]) {
    before.send({ conv, ...message }).catch(() => {});
  }
  await storage.until("outbox/", (rows) => rows.includes("after"));
  before.close();

  const chat = started(t, user, { storage });
  const timeline = timelineOf(chat, conv);
  const { pending } = await shows(t, timeline, (state) => state.pending.length === 3);
  assert.ok(chat.discard(pending[1].id));
  assert.deepEqual(textsOf(timeline.getSnapshot()), ["", "after"]);
  const { messages } = await shows(t, timeline, (state) => state.messages.length === 2);
  assert.deepEqual([messages[0].attachments[0].name, messages[1].text], ["pot.bin", "after"]);
  assert.deepEqual(new Uint8Array(await (await filesOf(owner).download(conv, messages[0].attachments[0])).arrayBuffer()), bytes);
  await storage.until("files/", (rows) => rows === "[]");

  await chat.send({ to: fresh("stranger"), text: "", files: [new Blob(["the first message of a direct conversation"])] });
  await assert.rejects(chat.send({ conv, text: "", files: [{ uri: "file:///missing.jpg" }] }), { code: "invalid" });
  assert.equal(timeline.getSnapshot().pending[0].state, "failed");
  await assert.rejects(owner.send({ conv, text: "", files: [new Blob(["x"])] }), /createClient/);
});

test("a waiting file is sent as it was, although its original has changed", async (t) => {
  const { owner, user, conv } = await group(t);
  const dir = await mkdtemp(join(tmpdir(), "unsent-"));
  t.after(() => rm(dir, { recursive: true }));
  await writeFile(join(dir, "note"), "first");
  const storage = new WatchedStorage();
  const chat = started(t, user, { storage });
  await chat.ready();
  chat.stop();
  const sent = chat.send({ conv, text: "", files: [await openAsBlob(join(dir, "note"))] });
  await storage.until("files/", (rows) => rows !== "[]");
  await writeFile(join(dir, "note"), "something else");
  chat.start();
  await sent;
  const { messages } = await shows(t, timelineOf(owner, conv), (state) => state.messages[0]);
  assert.equal(await (await filesOf(owner).download(conv, messages[0].attachments[0])).text(), "first");
});

test("people are fetched in one request, with their presence, and without a Session", async (t) => {
  const { owner, user, conv } = await group(t);
  await owner.http("PUT", "/v1/profile", { name: "Olga" });
  await client(t, user).ready();
  const chat = started(t, user);
  const http = t.mock.method(chat, "http");
  const people = peopleOf(chat);
  people.track(owner.user, { presence: true, conv });
  const untrack = people.track(user);
  await shows(t, people, (all) => all.get(owner.user)?.name === "Olga" && all.get(owner.user).presence.state === "online");
  assert.equal(http.mock.callCount(), 1);
  untrack();
  await shows(t, people, (all) => all.size === 1);
});

test("unsent messages are stored at once, without waiting for each other", async (t) => {
  const storage = new WatchedStorage();
  const set = storage.set.bind(storage);
  const second = storage.until("outbox/", (rows) => rows.includes("second"));
  storage.set = async (key, row) => {
    if (row.message?.text === "first") await second;
    await set(key, row);
  };
  const chat = offline(t, fresh("writer"), { storage });
  for (const text of ["first", "second"]) chat.send({ conv: "tea", text }).catch(() => {});
  await new Promise(setImmediate);
  assert.match(await storage.dump("outbox/"), /first.*second/);
});
