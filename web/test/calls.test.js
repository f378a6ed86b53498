import "./english.js";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { problemText } from "../static/js/calls/problems.js";
import { columnsFor, elapsedText, mayCall } from "../static/js/calls/rules.js";
import { textOf } from "../static/js/messages/entries.js";

const callMessage = (call, note) => ({ type: "message", text: "📞 Call", title: JSON.stringify({ call }), note });

test("a call's message follows its metadata", () => {
  assert.equal(textOf(callMessage({})), "📞 Call");
  assert.equal(textOf(callMessage({ video: true })), "📞 Video call");
  const ended = (call) => textOf(callMessage({}, { text: "📞 whatever the server wrote", call }));
  assert.equal(ended({ outcome: "missed", video: true }), "📞 Missed video call");
  assert.equal(ended({ outcome: "declined" }), "📞 Call declined");
  assert.equal(ended({ outcome: "ended" }), "📞 Call, 1 sec");
  assert.equal(ended({ outcome: "ended", duration_ms: 120_900 }), "📞 Call, 2 mins");
  assert.equal(ended({ outcome: "ended", duration_ms: 3_725_000, video: true }), "📞 Video call, 1 hr 2 mins");
});

test("a message that only looks like a call keeps its text, and a deleted call has none", () => {
  assert.equal(textOf({ type: "message", text: "📞 Call, 3 min 20 s" }), "📞 Call, 3 min 20 s");
  assert.equal(textOf({ ...callMessage({}), text: "", note: { erased: true } }), "");
});

test("the list, which has no metadata, recognizes every text that the server writes", () => {
  const source = readFileSync(new URL("../../fsm/conv/callmessage.go", import.meta.url), "utf8");
  const written = [...source.matchAll(/"(📞[^"]*)"/gu)].map(([, text]) => text.replaceAll("%d", "2"));
  const shown = ["Call", "Missed call", "Call declined", "Call, 2 secs", "Call, 2 mins 2 secs", "Call, 2 hrs 2 mins"];
  assert.deepEqual(written.map((text) => textOf({ text })), shown.map((text) => `📞 ${text}`));
  for (const text of ["📞 Call,", "📞 Call, please", "📞 Call me", "📞 Call, 5 min late"]) assert.equal(textOf({ text }), text);
});

test("members who may post can call, except in encrypted conversations", () => {
  const group = { mayPost: true, row: { role: "writer" } };
  assert.ok(mayCall(group));
  assert.ok(mayCall({ mayPost: true, direct: true, row: {} }), "before the first message");
  for (const change of [{ private: true }, { saved: true }, { mayPost: false }, { row: {} }, { row: { role: "writer", blocked: true } }]) {
    assert.ok(!mayCall({ ...group, ...change }), JSON.stringify(change));
  }
});

test("the duration has hours only when it needs them", () => {
  assert.deepEqual([-500, 7000, 187_000, 3_787_000].map((ms) => elapsedText(ms, "en")), ["0:00", "0:07", "3:07", "1:03:07"]);
});

test("the grid follows the shape of its space", () => {
  assert.equal(columnsFor(2, 1256, 310), 2);
  assert.equal(columnsFor(2, 344, 600), 1);
  assert.equal(columnsFor(12, 1256, 310), 6);
  assert.equal(columnsFor(12, 1200, 700), 4);
});

test("every reason that the SDK documents has a text that is not the general one", () => {
  const [, section] = readFileSync(new URL("../../client/ts/README.md", import.meta.url), "utf8").split(/^## Calls$([^]*?)^## /m);
  const listed = [...section.matchAll(/`([a-z]+_[a-z]+)`/g)].map(([, reason]) => reason);
  assert.ok(listed.includes("microphone_denied"));
  const reasons = listed.flatMap((reason) => ["microphone", "camera", "screen"].map((source) => reason.replace("microphone", source)));
  assert.deepEqual(reasons.filter((reason) => problemText({ code: "invalid", reason }) === problemText({ code: "invalid" })), []);
});
