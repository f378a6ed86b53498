import "./english.js";
import assert from "node:assert/strict";
import { test } from "node:test";
import { MemoryStorage } from "../static/sdk/storage.js";
import { UploadBatch } from "../static/js/attachments/upload-batch.js";

Object.defineProperty(globalThis, "navigator", { value: {} }); // a browser without locks

/** A page with one conversation, whose service takes files of one byte. `stopped` gives the first file of a message that cannot go on. */
function pageOn(storage) {
  let stop;
  const stopped = new Promise((done) => (stop = done));
  const room = {
    draft: { text: "", setUploads() {}, save() {} },
    outgoing: ({ batch }) => batch.pieces.filter(({ why }) => why).forEach(stop),
    discarded() {},
  };
  const client = { cluster: "old", now: Date.now, outbox: () => [], welcome: { limits: { file_bytes: 1 } } };
  const store = {
    model: { storage, client, room: () => room },
    batches: new Set(),
    signal: new AbortController().signal,
    sdk: { abandon: async () => {} },
    loadLater: async () => ({ prepare: async (blob) => ({ blob }) }),
  };
  return { store, room, stopped };
}

test("a text outlasts a reload when its only file is refused after Send", async () => {
  const storage = new MemoryStorage();
  const first = pageOn(storage);
  const tray = new UploadBatch(first.store, { conv: "tea", draft: "draft/tea" });
  tray.add([Object.assign(new Blob(["too large"]), { name: "prices.pdf" })]);
  tray.send({ text: "The new prices" });
  assert.equal((await first.stopped).state, "refused");
  assert.equal((await storage.list("batch/")).length, 1);

  const next = pageOn(storage);
  await UploadBatch.restoreAll(next.store);
  const piece = await next.stopped;
  piece.batch.remove(piece);
  assert.equal(next.room.draft.text, "The new prices");
  assert.deepEqual(await storage.list("batch/"), []);
});

test("of the messages that many files become, only the first calls everybody", () => {
  const { store } = pageOn(new MemoryStorage());
  const tray = new UploadBatch(store, { conv: "tea", draft: "draft/tea" });
  tray.add(Array.from({ length: 21 }, () => Object.assign(new Blob(["too large"]), { name: "a.txt" })));
  tray.send({ text: "@all https://example.org", everyone: "all", preview: "https://example.org" });
  const sent = [...store.batches].filter(({ message }) => message).map(({ message }) => [message.everyone, message.preview]);
  assert.deepEqual(sent, [["all", "https://example.org"], [undefined, undefined], [undefined, undefined]]);
});

test("an answer that waits for its files keeps whose number it names", async () => {
  const storage = new MemoryStorage();
  const { store, stopped } = pageOn(storage);
  const tray = new UploadBatch(store, { conv: "tea", draft: "draft/tea" });
  tray.add([Object.assign(new Blob(["too large"]), { name: "a.txt" })]);
  tray.send({ text: "This one", target: 7 });
  await stopped;
  assert.deepEqual((await storage.list("batch/")).map(([, { message }]) => [message.target, message.cluster]), [[7, "old"]]);
});
