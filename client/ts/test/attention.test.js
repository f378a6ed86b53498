import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { addressedTotalOf, badgeOf, isOutstanding, meantForUserOf } from "../dist/notify.js";

const { now, cases } = JSON.parse(readFileSync(new URL("../../testdata/attention.json", import.meta.url), "utf8"));

for (const { name, row, groups, addressed, badge, meant, notifications = [] } of cases) {
  test(`what is meant for the user: ${name}`, () => {
    assert.deepEqual([addressedTotalOf([row]), badgeOf([row], groups, now), meantForUserOf(row, groups, now)], [addressed, badge, meant]);
    for (const { outstanding, ...message } of notifications) assert.equal(isOutstanding(row, message, groups), outstanding, `message ${message.seq}`);
  });
}
