import assert from "node:assert/strict";
import { test } from "node:test";
import { WebSocket, WebSocketServer } from "ws";
import { connect } from "../dist/index.js";
import { client, fresh } from "./nodes.js";

test("texts that no node takes are refused at once, with a code", async (t) => {
  const chat = client(t, "hal");
  const conv = "tea";
  const refused = [
    [{ conv, text: "" }, "invalid"],
    [{ text: "x" }, "invalid"],
    [{ conv, to: "bob", text: "x" }, "invalid"],
    [{ conv, text: undefined }, "invalid"],
    [{ conv, text: "half \ud83d" }, "invalid_utf8"],
    [{ conv, text: "x".repeat(100_000) }, "too_large"],
    [{ conv, text: "\u{10ffff}".repeat(99_999 + 1) }, "too_large"],
    [{ conv, text: "\u0001".repeat(99_999) }, "too_large"],
  ];
  for (const [message, code] of refused) await assert.rejects(chat.send(message), { name: "ChatError", code });
  assert.deepEqual(chat.outbox(), []);
});

test("texts at their limits arrive as they were", async (t) => {
  const chat = client(t, "hal");
  const { conv } = await chat.create({ kind: "group" });
  const texts = ["x".repeat(99_999), "\u{1f375}".repeat(99_999), "\u0000\u2028\"\\ </script> \ufeff", "\u0001".repeat(80_000)];
  for (const text of texts) await chat.send({ conv, text });
  const { entries } = await chat.history(conv);
  assert.deepEqual(entries.slice(1).map((e) => e.text), texts);
});

test("what a node refuses has its code, and what is behind it goes on", async (t) => {
  const chat = client(t, "hal");
  const { conv } = await chat.create({ kind: "group" });
  const id = "018f3c5e-7b1a-4000-8000-000000000003";
  const first = chat.send({ conv, text: "one", id });
  const clash = chat.send({ conv, text: "two", id });
  const last = chat.send({ conv, text: "three" });
  assert.equal((await first).seq, 2);
  await assert.rejects(clash, { code: "conflict", retry: false });
  assert.equal((await last).seq, 3);
  await assert.rejects(chat.send({ conv: fresh("none"), text: "x" }), { code: "not_found" });
  await assert.rejects(chat.send({ conv: "no id/", text: "x" }), { code: "invalid" });
  await assert.rejects(chat.history(conv, { limit: -1 }), { code: "invalid" });
  await assert.rejects(chat.request({ type: "nonsense" }), { code: "unknown_type" });
});

test("addresses that are none are refused by name", () => {
  for (const url of ["", "ftp://host", "http://", "https://ann:secret@host", "host:port"]) {
    assert.throws(() => connect(url, { token: "x", WebSocket }), { code: "invalid" }, url);
  }
});

// A node, or what stands before it, that answers rubbish after a proper welcome.
test("rubbish from a node breaks the connection, never the program", async (t) => {
  const rubbish = [
    "", "{", "null", "[1]", '[[{"type":"entries"}]]', '{"type":7}', '{"type":"entries","conv":"tea"}',
    '{"type":"entries","conv":"tea","entries":[{"seq":"1"}]}', '{"type":"entries","conv":"tea","entries":[null]}',
    '{"type":"feed","rows":7}', '{"type":"feed","rows":[null]}', '{"type":"typing"}', '{"type":"presence","users":[null]}',
    '{"type":"error"}', '{"type":"later","x":1}', '{"type":"ack","ref":99999}', '{"type":"unsubscribed","conv":"tea"}',
    '{"type":"subscribed","ref":"1"}', "[".repeat(100_000), Buffer.from([0xff, 0xfe]),
  ];
  const server = new WebSocketServer({ port: 0, host: "127.0.0.1", handleProtocols: () => "chatnode.v1.json" });
  t.after(() => server.close());
  let connections = 0;
  const served = new Promise((resolve) => {
    server.on("connection", (socket) => {
      socket.on("message", () => {
        const next = rubbish[connections++];
        if (next === undefined) return resolve();
        socket.send('{"type":"welcome","ref":1,"user":"ann","device":"x","time":1,"features":["presence"]}');
        socket.send(next, () => socket.close(4001));
        socket.removeAllListeners("message");
      });
    });
  });
  await new Promise((resolve) => server.once("listening", resolve));
  const chat = connect(`127.0.0.1:${server.address().port}`, { token: "x", WebSocket });
  t.after(() => chat.close());
  const seen = [];
  chat.subscribe("tea", { from: 1, entries: (entries) => seen.push(...entries) });
  chat.follow();
  const hurry = setInterval(() => chat.reconnect(), 20); // not the test of the pauses
  t.after(() => clearInterval(hurry));
  await served;
  assert.deepEqual(seen, []);
});
