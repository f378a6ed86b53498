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
async function reader(t, { mention = 0, thread = false } = {}) {
  const { owner, user, conv } = await group(t);
  const chat = started(t, user);
  await chat.send({ conv, text: "question" });
  const reply = thread && { target: 2, only: "thread" };
  await Promise.all(rows.slice(1).map((seq) => owner.send({ conv, text: "answer", ...reply, mentions: seq === mention ? [user] : [] })));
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
  return { show, timeline };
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
}

test("a link to a later message does not read the earlier ones", async (t) => {
  const { show, timeline } = await reader(t);
  show({ visible: [3] });
  await timeline.log.show(9);
  assert.deepEqual(show(end), { read: 3, skipped: true, lost: true });
  timeline.reads.markAll();
  assert.deepEqual(show(end), { read: 10, lost: true });
});

test("a list that has moved to its end while it was hidden reads nothing", async (t) => {
  const { show } = await reader(t);
  show({ visible: [3] });
  show(undefined);
  assert.deepEqual(show(end), { read: 3, skipped: true, lost: true });
});
