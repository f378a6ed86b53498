import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { test } from "node:test";
import { ConnectionStatus } from "../dist/state/connection-status.js";

function start(t, phase, outbox = []) {
  t.mock.timers.enable({ apis: ["setTimeout", "Date"], now: 1 });
  const client = Object.assign(new EventEmitter(), { state: { phase, since: 1 }, current: true, gaps: 0, outbox: () => outbox });
  const status = new ConnectionStatus(client);
  status.start();
  const after = (ms) => {
    t.mock.timers.tick(ms);
    return status.now;
  };
  return { client, after };
}

test("'back online' ends, whatever happens meanwhile", (t) => {
  const { client, after } = start(t, "connecting");
  assert.equal(after(3000), "reconnecting");
  client.state = { phase: "online" };
  client.emit("state");
  assert.equal(after(1000), "back");
  client.emit("outbox", {});
  assert.equal(after(4000), null);
});

test("'read only' ends when the refused message is discarded", (t) => {
  const outbox = [{ state: "waiting", error: { code: "disk_full" } }];
  const { after } = start(t, "online", outbox);
  assert.equal(after(6000), "readonly");
  outbox.pop();
  assert.equal(after(2000), null);
});
