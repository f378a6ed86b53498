// What a device saves when it opens a conversation must cost it no check.
import assert from "node:assert/strict";
import { test } from "node:test";
import { MemoryStorage } from "../../dist/index.js";
import { device, group, people, texts } from "./people.js";

test("a device reads only what a view has left out, and finds a message there", async (t) => {
  const [ann] = await people(t, "ann");
  const conv = await group(ann, []);
  const sent = [];
  for (let i = 0; i < 6; i++) {
    sent.push((await ann.chat.send({ conv, text: `cup ${i}` })).seq);
    await ann.chat.react(conv, sent[i], "👍");
  }
  const few = { view: "timeline", after: sent[0] - 1, limit: 3 };
  const tab = await device(t, ann.user, { store: ann.store });
  assert.deepEqual(await texts(tab, conv, few), ["cup 0", "cup 1", "cup 2"]);
  const reads = tab.liar.sent.filter(({ type, view }) => type === "history" && !view);
  assert.ok(reads.length > 0 && reads.every(({ after, limit }) => !sent.some((seq) => after < seq && seq <= after + limit)), JSON.stringify(reads));

  const frame = (one, { view }) => void (view && one.entries && (one.entries = one.entries.filter(({ seq }) => seq !== sent[1])));
  for (const options of [few, { view: "timeline" }]) {
    await assert.rejects(texts(await device(t, ann.user, { store: ann.store, liar: { frame } }), conv, options), { code: "corrupt" });
  }
});

test("a device that reads its store early finds the pair that another tab has made since", async (t) => {
  const [ann] = await people(t, "ann");
  let lists = 0;
  const list = (prefix) => (prefix.startsWith("device/") && !lists++ ? new MemoryStorage() : ann.store).list(prefix);
  const tab = await device(t, ann.user, { user: ann.user, store: Object.assign(Object.create(ann.store), { list }) });
  assert.equal(tab.sealed.state, "ready");
});

test("a page that is requested while the device starts is decrypted with the keys that the start loads", async (t) => {
  const [ann] = await people(t, "ann");
  const conv = await group(ann, []);
  await ann.chat.send({ conv, text: "before" });
  // The first read of the key pairs finds none, and the second read waits until the test releases it.
  let reads = 0;
  let release;
  let reached;
  const released = new Promise((resolve) => (release = resolve));
  const waiting = new Promise((resolve) => (reached = resolve));
  const list = async (prefix) => {
    if (!prefix.startsWith("device/")) return ann.store.list(prefix);
    if (!reads++) return [];
    reached();
    await released;
    return ann.store.list(prefix);
  };
  const tab = await device(t, ann.user, { store: Object.assign(Object.create(ann.store), { list }), start: false, eager: true });
  const started = tab.sealed.start();
  await waiting;
  const page = texts(tab, conv);
  for (let i = 0; i < 20; i++) await tab.chat.feed(); // these round trips give the page time to arrive
  release();
  await started;
  assert.deepEqual(await page, ["before"]);
});

test("a device of one user does not start as another", async (t) => {
  const [ann, bob] = await people(t, "ann", "bob");
  await assert.rejects(device(t, bob.user, { user: ann.user, store: ann.store }), { code: "invalid" });
});
