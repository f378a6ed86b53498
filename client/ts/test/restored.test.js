// After a restore, the seq in an answer or a forward may be that of another message.
import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { WebSocket, WebSocketServer } from "ws";
import { connect, MemoryStorage } from "../dist/index.js";

Object.defineProperty(globalThis, "navigator", { value: {} }); // without locks, a client takes over at once what another has left

const waiting = [{ text: "answer", target: 7 }, { text: "", forward: { conv: "plans", seq: 7 } }, { text: "plain" }];

/** A node that answers no message until it is `well`. */
async function start(t) {
  const server = new WebSocketServer({ port: 0, host: "127.0.0.1", handleProtocols: () => "chatnode.v1.json" });
  const node = { cluster: "old", well: false, taken: [], server };
  server.on("connection", (socket) => {
    const { cluster, well } = node;
    socket.on("message", (data) => {
      for (const { type, ref, id: _, ...fields } of [JSON.parse(data)].flat()) {
        if (type === "hello") socket.send(JSON.stringify({ type: "welcome", ref, user: "ann", device: "x", time: Date.now(), cluster }));
        if (type !== "send") continue;
        if (well) socket.send(JSON.stringify({ type: "ack", ref, seq: node.taken.push(fields), msg_no: 1, time: 1 }));
        else if (fields.text === "plain") server.emit("last");
      }
    });
  });
  t.after(() => server.close());
  await once(server, "listening");
  node.client = (options) => {
    const chat = connect([`127.0.0.1:${server.address().port}`], { token: "x", user: "ann", WebSocket, ...options });
    t.after(() => chat.close());
    return chat;
  };
  return node;
}

/** Leaves messages without an answer at the old cluster. They are written before the client knows its id. */
async function leave(node, chat) {
  const sent = waiting.map((message) => chat.send({ conv: "tea", ...message }));
  await once(node.server, "last");
  return sent;
}

/** Resolves when nothing waits in the outbox any more. */
const settled = (chat) => new Promise((done) => chat.on("outbox", () => chat.outbox().every(({ state }) => state !== "waiting") && done()));

test("a restore fails waiting answers and forwards, and nothing else", async (t) => {
  const node = await start(t);
  const chat = node.client();
  const [answer, forward, plain] = await leave(node, chat);
  Object.assign(node, { cluster: "new-r", well: true });
  for (const socket of node.server.clients) socket.terminate();
  await assert.rejects(answer, { code: "conflict" });
  await assert.rejects(forward, { code: "conflict" });
  await plain;
  await chat.send({ conv: "tea", text: "new answer", target: 1 });
  assert.deepEqual(node.taken, [{ conv: "tea", text: "plain", keep_unread: true }, { conv: "tea", text: "new answer", target: 1, keep_unread: true }]);
});

/** A client that takes over what a closed one has left, when the node is well again. */
async function takeOver(t, cluster) {
  const [node, storage] = [await start(t), new MemoryStorage()];
  const first = node.client({ storage });
  await leave(node, first);
  first.close();
  Object.assign(node, { cluster, well: true });
  const chat = node.client({ storage });
  await settled(chat);
  return { chat, texts: () => node.taken.map(({ text }) => text) };
}

test("so it does with those in the storage, also when they are tried again", async (t) => {
  const { chat, texts } = await takeOver(t, "new-r");
  const failures = () => chat.outbox().map(({ text, error }) => [text, error?.code]);
  assert.deepEqual(failures(), [["answer", "conflict"], ["", "conflict"]]);
  const again = settled(chat);
  for (const { id } of chat.outbox()) chat.retry(id);
  await again;
  assert.deepEqual(failures(), [["answer", "conflict"], ["", "conflict"]]);
  assert.deepEqual(texts(), ["plain"]);
});

test("without a restore all in the storage are sent", async (t) => {
  const { texts } = await takeOver(t, "old");
  assert.deepEqual(texts(), ["answer", "", "plain"]);
});

test("a program says whose numbers it has kept, for all messages or for one", async (t) => {
  const node = Object.assign(await start(t), { cluster: "new-r", well: true });
  const chat = node.client();
  chat.cluster = "old";
  await assert.rejects(chat.send({ conv: "tea", text: "before the welcome", target: 7 }), { code: "conflict" });
  await assert.rejects(chat.send({ conv: "tea", text: "after it", target: 7, cluster: "old" }), { code: "conflict" });
});
