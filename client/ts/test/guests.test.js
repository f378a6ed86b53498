import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { watchGuests } from "../dist/compose/guests.js";
import { ChatError } from "../dist/errors.js";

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
