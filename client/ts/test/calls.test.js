// The rules of calls that need no browser. TestCalls in test/e2e/web makes real calls.
import assert from "node:assert/strict";
import { test } from "node:test";
import { SpeechDetector } from "../dist/calls/audio.js";
import { captureError } from "../dist/calls/capture.js";
import { Liveness, tickEvery } from "../dist/calls/liveness.js";
import { ringsFor } from "../dist/calls/ringing.js";
import { isOver, videoOf } from "../dist/calls/state.js";
import { parseStatus } from "../dist/calls/status.js";

const call = { id: 7, caller: "ann", started: 1000, ring_until: 46_000, epoch: 1, seats: [{ seat: 0, user: "ann" }] };
const row = { conv: "tea", role: "writer", head: 7, call };

test("a call rings until its deadline for those who have not responded", () => {
  assert.ok(ringsFor(row, "bob", 45_999));
  assert.ok(!ringsFor(row, "bob", 46_000));
  assert.ok(!ringsFor(row, "ann", 2000), "the caller's other devices");
  const answered = { ...row, call: { ...call, answered: 1500, seats: [...call.seats, { seat: 1, user: "bob" }], declined: ["cy"] } };
  assert.deepEqual(["bob", "cy", "dan"].map((user) => ringsFor(answered, user, 2000)), [false, false, true]);
});

test("a call does not ring where the user has asked for silence, or in a channel", () => {
  const changes = [{ muted_until: 2001 }, { blocked: true }, { notify: "none" }, { role: "none" }, { call: undefined }];
  changes.push({ call: { ...call, ring_until: undefined } });
  for (const change of changes) assert.ok(!ringsFor({ ...row, ...change }, "bob", 2000), JSON.stringify(change));
  assert.ok(ringsFor({ ...row, muted_until: 2000 }, "bob", 2000), "a mute that has expired");
  assert.ok(ringsFor({ ...row, notify: "mentions" }, "bob", 2000), "a call is meant for the user");
});

test("only a row that is at least as new as a call can end it", () => {
  assert.ok(!isOver(7, row));
  assert.ok(!isOver(7, { head: 6 }));
  assert.ok(!isOver(7, { head: 5, call: { ...call, id: 5 } }));
  assert.ok(isOver(7, { head: 8 }));
  assert.ok(isOver(7, { head: 9, call: { ...call, id: 9 } }));
  assert.ok(isOver(7, { head: 0, deleted: true }));
});

/** Returns after how many ms a connection is dead, or Infinity if it survives a minute. `bytesAt` gives the bytes received by then. */
function lifetime(liveness, bytesAt) {
  for (let ms = tickEvery; ms <= 60_000; ms += tickEvery) {
    const verdict = liveness.tick();
    if (verdict === "dead") return ms;
    if (verdict === "doubtful") liveness.counted(bytesAt(ms));
  }
  return Infinity;
}

test("a connection is dead after three seconds of silence, but not while it only loses statuses", () => {
  const connected = () => {
    const liveness = new Liveness();
    liveness.heardStatus();
    return liveness;
  };
  assert.equal(lifetime(connected(), () => 500), 3000);
  assert.equal(lifetime(connected(), (ms) => ms), Infinity);
  assert.equal(lifetime(connected(), (ms) => Math.min(ms, 10_000)), 13_000);
  assert.equal(lifetime(new Liveness(), (ms) => ms), 8000, "without a first status");
});

test("a status never names a seat that does not exist", () => {
  const seats = [{ seat: 3, muted: true }, { seat: 12 }, { seat: -1 }, { seat: "1" }, { seat: 0.5 }, null];
  const expected = { seats: [{ seat: 3, muted: true, camera: false }], screen: -1, video: "small" };
  assert.deepEqual(parseStatus(JSON.stringify({ seats, screen: 12, video: "small" })), expected);
  for (const text of ["", "null", "7", "[]", '{"seats":{}}', '{"other":1}']) assert.equal(parseStatus(text), undefined, text);
});

test("no change of one character makes the parser throw", () => {
  const text = '{"seats":[{"seat":11,"muted":false,"camera":true}],"screen":1,"video":"large"}';
  for (let i = 0; i < text.length; i++) {
    for (const replacement of ["", "9", "-", '"', "[", "}", ",", "null"]) {
      const status = parseStatus(text.slice(0, i) + replacement + text.slice(i + 1));
      assert.ok(!status || status.seats.every(({ seat }) => seat >= 0 && seat < 12));
    }
  }
});

test("video that the SFU withholds is reported instead of shown frozen", () => {
  const seats = [{ seat: 0, camera: true }, { seat: 1, camera: true }, { seat: 2, camera: false }];
  assert.deepEqual(videoOf({ seats, screen: 2, video: "small" }, 0), { cameras: [1], screen: true, paused: false });
  assert.deepEqual(videoOf({ seats, screen: 2, video: "screen" }, 0), { cameras: [], screen: true, paused: true });
  assert.deepEqual(videoOf({ seats, screen: 2, video: "off" }, 0), { cameras: [], screen: false, paused: true });
  assert.equal(videoOf({ seats: seats.slice(0, 1), screen: 0, video: "off" }, 0).paused, false, "nobody else sends video");
});

test("the sign of speech ignores noise, and bridges a short pause", () => {
  const detector = new SpeechDetector();
  const after = (level) => {
    detector.measure(Float32Array.from({ length: 64 }, (_, i) => (i % 2 ? level : -level)));
    return detector.speaking;
  };
  assert.deepEqual([0.002, 0.1, 0, 0, 0, 0, 0].map(after), [false, true, true, true, true, true, false]);
});

test("a device's failure says whether it is denied, missing or busy", () => {
  const reasons = ["NotAllowedError", "NotFoundError", "OverconstrainedError", "NotReadableError"].map((name) => captureError("camera", { name }).reason);
  assert.deepEqual(reasons, ["camera_denied", "camera_missing", "camera_missing", "camera_failed"]);
});
