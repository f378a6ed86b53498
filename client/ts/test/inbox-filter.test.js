// Filtered inboxes and read receipts, against real nodes.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { WebSocket } from "ws";
import { Feed, inboxOf, timelineOf } from "../dist/index.js";
import { joinedAfter } from "../dist/state/delivery.js";
import { matches } from "../dist/state/inbox-filter.js";
import { client, control, fresh } from "./nodes.js";
import { offline, shows, started, textsOf, WatchedStorage } from "./stores.js";

const open = { data: { status: "open" } };
const titlesOf = ({ rows }) => rows.map(({ title }) => title).sort().join("");
const lists = (t, chat, filter, titles) => shows(t, inboxOf(chat, filter), (state) => state.status === "live" && titlesOf(state) === titles);

/** An agent with the open ticket a, and the closed tickets b and c. `received` collects the titles of the rows that arrive through `Socket`. */
async function desk(t) {
  const [owner, user, received] = [client(t, fresh("owner")), fresh("agent"), new Set()];
  const create = async (title, status) => (await owner.create({ kind: "group", title, data: { status }, members: [{ user, role: "writer" }] })).conv;
  const [a, b, c] = await Promise.all([create("a", "open"), create("b", "closed"), create("c", "closed")]);
  class Socket extends WebSocket {
    emit(event, data, ...rest) {
      if (event === "message") for (const frame of [JSON.parse(data)].flat()) for (const { title } of frame.rows ?? []) received.add(title);
      return super.emit(event, data, ...rest);
    }
  }
  return { owner, user, a, b, c, received, Socket, set: (conv, status) => owner.alter(conv, { data: { status } }) };
}

test("custom data matches as on the server", () => {
  for (const { filter, data, match } of JSON.parse(readFileSync(new URL("inbox-filters.json", import.meta.url)))) {
    assert.equal(matches({ data: filter }, { data }), match, JSON.stringify([filter, data]));
  }
});

test("rows enter and leave several filters, also through a crash, and other rows are not downloaded", async (t) => {
  const { owner, user, a, b, set, received, Socket } = await desk(t);
  const chat = started(t, user, { WebSocket: Socket });
  assert.equal(inboxOf(chat, { kind: "group", data: { x: 1, y: 2 } }), inboxOf(chat, { data: { y: 2, x: 1 }, kind: "group", unread: false }));
  await Promise.all([lists(t, chat, open, "a"), lists(t, chat, { unread: true }, "")]);
  const { seq } = await owner.send({ conv: b, text: "hello" });
  await lists(t, chat, { unread: true }, "b");
  await shows(t, timelineOf(chat, b), ({ status, row }) => status === "live" && row?.unread === 1);
  timelineOf(chat, b).markRead(seq);
  assert.equal(titlesOf(inboxOf(chat, { unread: true }).getSnapshot()), "");
  await control("POST", "/kill");
  await Promise.all([set(a, "closed"), set(b, "open")]);
  await control("POST", "/start");
  await lists(t, chat, open, "b");
  await set(b, "closed");
  await lists(t, chat, open, "");
  await shows(t, timelineOf(chat, b), ({ row }) => row.data.status === "closed");
  assert.ok(received.has("a") && !received.has("c"));
  await lists(t, chat, undefined, "abc");
  await set(a, "open");
  await lists(t, chat, open, "a");
});

test("a filtered inbox starts offline, and the cache drops deleted messages outside of the filter", async (t) => {
  const { owner, user, a, b, set, received, Socket } = await desk(t);
  const { seq } = await owner.send({ conv: b, text: "secret" });
  const [first, storage] = [new WatchedStorage(), new WatchedStorage()];
  const chat = started(t, user, { storage: first });
  await Promise.all([lists(t, chat, open, "a"), shows(t, timelineOf(chat, b), ({ row }) => row)]);
  await first.until("cache/page/", (rows) => rows.includes("secret"));
  await first.until("cache/inbox", (rows) => rows.includes("secret") && rows.includes(`"convs":["${a}"]`));
  for (const [key, value] of await first.list("")) await storage.set(key, value);
  chat.close();
  const cut = offline(t, user, { storage: first });
  await shows(t, inboxOf(cut, open), (state) => titlesOf(state) === "a");
  await shows(t, timelineOf(cut, b), (state) => state.row && textsOf(state).includes("secret"));
  await Promise.all([owner.erase(b, seq), set(a, "closed")]);
  await lists(t, started(t, user, { storage, WebSocket: Socket }), open, "");
  await storage.until("", (rows) => !rows.includes("secret") && !rows.includes(a));
  assert.ok(!received.has("a") && !received.has("c"));
});

test("many conversations and successive filters stay within the connection's limit", async (t) => {
  const { user, received, Socket } = await desk(t);
  const chat = started(t, user, { WebSocket: Socket });
  await lists(t, chat, open, "a");
  for (let i = 0; i < 20; i++) {
    await lists(t, chat, { convs: [`missing-${i}`, "not an ID"] }, "");
    const inbox = inboxOf(chat, { data: { team: i } });
    await new Promise((done) => {
      const off = inbox.subscribe(() => inbox.getSnapshot().status === "live" && done(off()));
    });
  }
  assert.deepEqual([...received], ["a"]);
});

test("the SDK filters the whole list if it follows it anyway, and rejects invalid filters", async (t) => {
  const { user, b, set, received, Socket } = await desk(t);
  const chat = started(t, user, { WebSocket: Socket });
  await shows(t, inboxOf(chat), ({ status }) => status === "live");
  await lists(t, chat, open, "a");
  await set(b, "open");
  await lists(t, chat, open, "ab");
  assert.ok(received.has("c"));
  const invalidData = [{ $ne: "open" }, [{ id: 1 }], "x".repeat(1024)].map((status) => ({ data: { status } }));
  for (const filter of [{ status: "open" }, { kind: "ticket" }, ...invalidData]) {
    assert.equal((await shows(t, inboxOf(chat, filter), ({ status }) => status === "failed")).error.code, "invalid");
  }
});

test("neither a late page nor an ignored sync token keeps an excluded row", async () => {
  const ask = async ({ list }) => {
    feed.push({ list, rows: [{ conv: "late", version: 2, excluded: true }] });
    feed.push({ rows: [{ conv: "unfiltered", version: 1 }] });
    return { token: "of this list", rows: [{ conv: "late", version: 1 }, { conv: "kept", version: 1 }] };
  };
  const feed = new Feed({ filter: open, token: "foreign", rows: [{ conv: "cached", version: 1 }] }, ask, () => {}, () => {});
  await feed.read();
  assert.deepEqual([...feed.rows.keys()], ["kept"]);
});

test("a new member's receipt follows their reading, not their joining", async (t) => {
  const [chat, user] = [started(t, fresh("customer")), fresh("agent")];
  const { conv } = await chat.create({ kind: "group", policy: "all" });
  const { seq } = await chat.send({ conv, text: "Where is my order?" });
  await chat.members(conv, [{ user, role: "writer" }]);
  assert.deepEqual((await chat.http("GET", `/v1/conversations/${conv}/marks`)).marks.find((mark) => mark.user === user), { user });
  const timeline = timelineOf(started(t, user), conv);
  await shows(t, timeline, ({ status, row }) => status === "live" && row);
  timeline.markRead(seq);
  await shows(t, timelineOf(chat, conv), ({ receipts }) => receipts[0]?.read === seq);
});

test("members who cannot see a message are not its readers", () => {
  const changes = [["member_added", "early"], ["member_removed", "back"], ["member_added", "back"], ["member_added", "late"]];
  changes.push(["member_added", "gone"], ["member_removed", "gone"]);
  const events = changes.map(([type, user], i) => ({ type, seq: 2 * i + 2, changes: [{ user }] }));
  assert.deepEqual([...joinedAfter(3, events, { policy: "from_join" })], ["late"]);
  assert.deepEqual([...joinedAfter(3, events, { policy: "all" })], []);
});
