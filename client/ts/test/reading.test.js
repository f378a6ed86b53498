// When messages become read. The timeline is real, and the test plays the list.
import assert from "node:assert/strict";
import { test } from "node:test";
import { trackReading } from "../dist/reading.js";
import { LiveThread } from "../dist/state/live-thread.js";
import { LiveTimeline } from "../dist/state/live-timeline.js";
import { until } from "./nodes.js";
import { group, started } from "./stores.js";

const rows = [2, 3, 4, 5, 6, 7, 8, 9, 10];
const end = { visible: [9, 10], atEnd: true };

/** Opens a conversation, or a thread in it, whose messages 3 to 10 are unread. Returns a function that shows a view for a number of looks. */
async function reader(t, { mention = 0, thread = false, direct = false, followed = 0, streamed = 0 } = {}) {
  const { owner, user, conv: groupID } = await group(t);
  const chat = started(t, user);
  const { conv = groupID } = await chat.send({ ...(direct ? { to: owner.user } : { conv: groupID }), text: "question" });
  const reply = thread && { target: 2, only: "thread" };
  const special = (seq) => ({ mentions: seq === mention ? [user] : [], more: seq === streamed, ...(seq === followed && { target: 2 }) });
  await Promise.all(rows.slice(1).map((seq) => owner.send({ conv, text: "answer", ...reply, ...special(seq) })));
  const timeline = thread ? new LiveThread(chat, conv, 2) : new LiveTimeline(chat, conv);
  t.after(timeline.attach());
  void timeline.open();
  await timeline.until(() => timeline.status === "live" && timeline.row.head === 10);
  await until(chat, "current", () => chat.current);

  let view;
  let look;
  let lost = false;
  const interval = t.mock.method(globalThis, "setInterval", (callback) => void (look = callback));
  trackReading(timeline, () => view && { rows, atEnd: false, ...view }, () => (lost = true));
  interval.mock.restore();
  const show = (shown, looks = 4) => {
    view = shown;
    for (let i = 0; i < looks; i++) look();
    return { read: timeline.reads.position, ...(timeline.reads.skipped && { skipped: true }), ...(lost && { lost }) };
  };
  return { show, timeline, owner, chat, conv, reply };
}

for (const thread of [false, true]) {
  const place = thread ? "thread" : "conversation";

  test(`in a ${place}, only messages that stayed on the screen without a gap are read`, async (t) => {
    const { show } = await reader(t, { thread });
    assert.deepEqual(show({ visible: [3, 4] }, 2), { read: 2 }, "a glimpse");
    assert.deepEqual(show(undefined), { read: 2 }, "a hidden page");
    assert.deepEqual(show({ visible: [3, 4] }, 2), { read: 2 }, "another glimpse");
    assert.deepEqual(show({ visible: [3, 4] }), { read: 4 });
    assert.deepEqual(show({ visible: [6, 7] }), { read: 4 }, "a gap");
    assert.deepEqual(show({ visible: [5] }), { read: 7 }, "the gap is closed");
    assert.deepEqual(show(end), { read: 10 }, "the reader goes to the end");
  });

  test(`a ${place} that opens at its end leaves the earlier messages unread`, async (t) => {
    const { show } = await reader(t, { thread });
    assert.deepEqual(show(end), { read: 2, skipped: true, lost: true });
    assert.deepEqual(show({ visible: [3, 4] }), { read: 4, lost: true });
  });

  test(`going to the end of a ${place} does not skip a mention`, async (t) => {
    const { show } = await reader(t, { thread, mention: 6 });
    show({ visible: [3] });
    assert.deepEqual(show(end), { read: 3, skipped: true });
    show({ visible: [6] }, 1);
    assert.deepEqual(show(end), { read: 10 });
  });

  test(`answering in a ${place} reads nothing, although the list goes to the answer`, async (t) => {
    const { show, timeline, chat, conv, reply } = await reader(t, { thread });
    show({ visible: [3] });
    const sent = chat.send({ conv, text: "my answer", ...reply });
    show({ visible: [3] }, 1);
    await sent;
    await timeline.until(() => timeline.row.head === 11 && timeline.log.high === 11);
    assert.deepEqual(show({ rows: [...rows, 11], visible: [10, 11], atEnd: true }, 8), { read: 3, skipped: true });
    if (thread) assert.equal(timeline.row.answer, 10, "the server has read nothing either");
    assert.equal(timeline.reads.count, 7, "the own message is not counted, even before the server has the mark for entry 3");
    if (!thread) await timeline.until(() => timeline.row.read_no === 2);
    assert.equal(timeline.reads.count, 7);
  });

  test(`a streamed message in a ${place} is read only after its end has been on the screen`, async (t) => {
    const { show, timeline, owner, conv } = await reader(t, { thread, streamed: 10 });
    show({ visible: [3] });
    assert.deepEqual(show(end, 8), { read: 9 });
    show(undefined);
    await owner.editMessage(conv, 10, { text: "the whole answer" });
    await timeline.until(() => timeline.log.high === 11);
    assert.equal(show(end, 2).read, 9);
    assert.ok(show(end).read >= 10);
  });
}

for (const [what, options] of [["a direct message", { direct: true }], ["a reply in a followed thread", { followed: 6 }]]) {
  test(`going to the end does not skip ${what}`, async (t) => {
    const { show } = await reader(t, options);
    show({ visible: [3] });
    assert.deepEqual(show(end), { read: 3, skipped: true });
    show({ visible: [4, 5, 6, 7, 8] }, 1);
    assert.deepEqual(show(end), { read: 10 });
  });
}

test("a program that does not track reading reads nothing by writing", async (t) => {
  const { owner, user, conv } = await group(t);
  const chat = started(t, user);
  await owner.send({ conv, text: "first" });
  await chat.send({ conv, text: "kept", keep_unread: true });
  const unread = async () => (await chat.http("GET", "/v1/feed")).rows[0].unread ?? 0;
  assert.equal(await unread(), 1);
  await chat.send({ conv, text: "also kept" });
  assert.equal(await unread(), 1);
});

test("a long thread does not claim to know its number of unread replies", async (t) => {
  const { owner, user, conv } = await group(t);
  const chat = started(t, user);
  const { seq: target } = await chat.send({ conv, text: "question" });
  await Promise.all(Array.from({ length: 120 }, () => owner.send({ conv, text: "answer", target, only: "thread" })));
  const thread = new LiveThread(chat, conv, target);
  t.after(thread.attach());
  await thread.open();
  assert.equal(thread.reads.from.more, true);
  await thread.log.show(thread.reads.from.seq);
  while (!thread.log.atNewest) await thread.log.loadNewer();
  assert.deepEqual(thread.reads.unread, { seq: target + 1, count: 120 });
});

test("a link to a later message does not read the earlier ones", async (t) => {
  const { show, timeline } = await reader(t);
  show({ visible: [3] });
  await timeline.log.show(9);
  assert.deepEqual(show(end), { read: 3, skipped: true });
  show(undefined);
  assert.deepEqual(show(end), { read: 3, skipped: true }, "a change of tabs does not take the reader back");
  timeline.reads.markAll();
  assert.deepEqual(show(end), { read: 10 });
});

test("a list that has moved to its end while it was hidden reads nothing", async (t) => {
  const { show } = await reader(t);
  show({ visible: [3] });
  show(undefined);
  assert.deepEqual(show(end), { read: 3, skipped: true, lost: true });
});
