import assert from "node:assert/strict";
import { test } from "node:test";
import { WebSocket, WebSocketServer } from "ws";
import { connect } from "../dist/index.js";

// Two nodes that ask their clients to go elsewhere after some time, and a client of both.
async function start(t, after) {
  const heard = []; // the nodes that welcomed a client or got a message, in order
  const wake = [];
  const nodes = [0, 1].map((node) => {
    const server = new WebSocketServer({ port: 0, host: "127.0.0.1", handleProtocols: () => "chatnode.v1.json" });
    server.on("connection", (socket) => {
      socket.on("message", (data) => {
        const frame = [JSON.parse(data)].flat()[0];
        if (frame.type === "hello") socket.send(JSON.stringify({ type: "welcome", ref: 1, user: "ann", device: "x", time: 1, return_ms: after }));
        if (frame.type === "send") socket.send(JSON.stringify({ type: "ack", ref: frame.ref, seq: 1, msg_no: 1, time: 1 }));
        heard.push(`${frame.type} ${node}`);
        for (const look of wake) look();
      });
    });
    t.after(() => server.close());
    return server;
  });
  for (const node of nodes) if (!node.address()) await new Promise((resolve) => node.once("listening", resolve));
  const chat = connect(nodes.map((node) => `127.0.0.1:${node.address().port}`), { token: "x", WebSocket });
  t.after(() => chat.close());
  const until = (count) => new Promise((resolve) => {
    const look = () => heard.length >= count && resolve(heard);
    wake.push(look);
    look();
  });
  const [first] = await until(1);
  await chat.ready();
  const own = Number(first.at(-1));
  return { chat, until, heard, own, other: 1 - own, node: nodes[own] };
}

const cut = (node) => node.clients.forEach((socket) => socket.terminate());

function stop(node) {
  node.close();
  cut(node);
}

test("a broken connection is made again to the same node, whatever time that asks for", async (t) => {
  const { until, own, node } = await start(t, 300_000);
  cut(node);
  assert.deepEqual(await until(2), [`hello ${own}`, `hello ${own}`]);
});

test("a client goes elsewhere in its turn when its node is gone", async (t) => {
  const { until, own, other, node } = await start(t, 1000);
  const began = performance.now();
  stop(node);
  assert.deepEqual(await until(2), [`hello ${own}`, `hello ${other}`]);
  const took = performance.now() - began;
  assert.ok(took > 990, `after ${took} ms`); // timers are exact to a millisecond or so
});

test("a message ends the wait", async (t) => {
  const { chat, heard, own, other, node } = await start(t, 300_000);
  let refused = 0;
  const waits = new Promise((resolve) => {
    chat.on("state", ({ error }) => error?.message.startsWith("cannot connect") && ++refused === 2 && resolve());
  });
  stop(node);
  await waits;
  assert.deepEqual(heard, [`hello ${own}`]);
  assert.equal((await chat.send({ conv: "tea", text: "hello" })).seq, 1);
  assert.deepEqual(heard, [`hello ${own}`, `hello ${other}`, `send ${other}`]);
});
