import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { watchGuests } from "../dist/compose/guests.js";
import { ChatError } from "../dist/errors.js";
import { membersVersionOf } from "../dist/state/membership.js";

test("watchGuests asks again after an error, and after a large channel's guests could not be counted", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const answers = [() => Promise.reject(new ChatError("unavailable", "no leader")), () => ({ guests_unknown: true }), () => ({ guest_count: 1 })];
  const client = { user: "ann", state: { phase: "online" }, on: () => () => {}, http: async () => answers.shift()() };
  const reports = [];
  t.after(watchGuests(client, "general", (present) => reports.push(present)));
  await setImmediate();
  t.mock.timers.tick(2000);
  await setImmediate();
  t.mock.timers.tick(4000);
  await setImmediate();
  assert.deepEqual(reports, [true]);
});

const info = { head: 5, msg_no: 3, member_count: 4 };
const crowded = { ...info, member_count: 900 };
for (const [name, before, after, reuses] of [
  ["nothing has changed", { info }, { info, row: info }, true],
  ["the info has arrived", { row: info }, { info, row: info }, true],
  ["a message has arrived", { info }, { info, row: { head: 6, msg_no: 4 } }, true],
  ["only the row shows a change of the members", { info }, { info, row: { head: 6, msg_no: 3 } }, false],
  ["only the info shows a change of the members", { row: info }, { info: { ...info, head: 6 }, row: info }, false],
  ["nothing is known", {}, { row: { head: 0 } }, false],
  ["the channel is crowded", { info: crowded }, { info: crowded }, false],
]) {
  test(`watchGuests ${reuses ? "reuses its answer" : "asks again"} if ${name}`, async () => {
    const counts = [0, 1];
    const client = { user: "ann", state: { phase: "online" }, on: () => () => {}, http: async () => ({ guest_count: counts.shift() }) };
    const reports = [];
    for (const conversation of [before, after]) {
      const stop = watchGuests(client, "general", (present) => reports.push(present), undefined, membersVersionOf(conversation));
      await setImmediate();
      stop();
    }
    assert.deepEqual(reports, [false, !reuses]);
  });
}
