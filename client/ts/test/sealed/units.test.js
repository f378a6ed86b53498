// The parts of private conversations that need no node.
import assert from "node:assert/strict";
import { test } from "node:test";
import { MemoryStorage } from "../../dist/index.js";
import { decode, encode, join, parsed, random, Reader } from "../../dist/sealed/bytes.js";
import { contentBytes, faultOf, readContent } from "../../dist/sealed/content.js";
import { newFileKey, openFile, sealFile } from "../../dist/sealed/files.js";
import { Terms } from "../../dist/sealed/query.js";
import { search } from "../../dist/sealed/search.js";
import { convBodyBytes, readConvBody, readUserBody, userBodyBytes } from "../../dist/sealed/statement.js";
import { loadDevices, newDevice } from "../../dist/sealed/store.js";

test("base64url has one spelling", () => {
  for (let length = 0; length < 8; length++) {
    const bytes = random(length);
    assert.deepEqual([encode(bytes), decode(encode(bytes))], [Buffer.from(bytes).toString("base64url"), bytes]);
  }
  for (const text of ["A", "AB", "AAB", "AA==", "A A", "AA\n", "+A", "/A", "ÄA"]) assert.equal(parsed(() => decode(text)), undefined, text);
});

test("damaged bytes are refused, or are the one encoding of what they are read as", async () => {
  const [state, link, device] = [encode(new Uint8Array(32).fill(7)), new Uint8Array(60), await newDevice(new MemoryStorage(), "ann", 0, () => true)];
  const blob = { file: "018f3c5e-7b1a-7000-8000-000000000009", key: state, sha256: "0a".repeat(32), size: 5 };
  const content = { text: "\ufeffé", mentions: ["bob"], everyone: "here", attachments: [{ ...blob, name: "a", width: 3, sealed_preview: blob }] };
  const samples = [
    [readContent, (read) => !faultOf("message", read) && contentBytes(read), content],
    [readUserBody, userBodyBytes, { kind: "renew", cards: [await device.card(state, "é")], gone: [device.id], key: { public: decode(state), links: [link] } }],
    [readConvBody, convBodyBytes, { check: state, policy: 1, title: "é", items: [{ user: "bob", role: 2, number: 1, state }], links: [] }],
  ];
  let seed = 1;
  const below = (n) => (seed = (seed * 48271) % 2147483647) % n;
  for (const [read, write, sample] of samples) {
    const whole = write(sample);
    let accepted = 0;
    for (let round = 0; round < 500; round++) {
      const bytes = join(whole.slice(0, round % 10 ? undefined : below(whole.length)), round % 7 ? [] : 0);
      for (let i = below(3); i > 0 && bytes.length; i--) bytes[below(bytes.length)] = [0, 1, 255, below(256)][below(4)];
      const r = new Reader(bytes);
      const again = parsed(() => [read(r), r.end()][0]);
      if (again && write(again)) assert.deepEqual([++accepted, write(again)], [accepted, bytes], `${read.name}, round ${round}`);
    }
    assert.ok(accepted > 50 && accepted < 450, `${read.name} has taken ${accepted}`);
  }
});

test("no piece of a file can be changed, cut off, added or swapped", async () => {
  const [key, size, piece] = [newFileKey(), 3 << 16, (1 << 16) + 16];
  const sealed = new Uint8Array(await (await sealFile(new Blob([new Uint8Array(size).fill(1)]), key)).arrayBuffer());
  const [a, b, c] = [0, 1, 2].map((i) => sealed.subarray(i * piece, (i + 1) * piece));
  const open = async (chunks, said = size) => {
    for await (const _ of openFile(chunks, { key, size: said }));
  };
  await open([a, b, c]);
  for (const chunks of [[], [a, b], [b, a, c], [a, b, c, c], [a, b, c.map((byte, i) => byte ^ !i)]]) await assert.rejects(open(chunks), { code: "corrupt" });
  await assert.rejects(open([a, b], 2 << 16), { code: "corrupt" });
  await assert.rejects(open([a, b, c], size - 1), { code: "corrupt" });
});

// Safari stores an X25519 key without an error and reads the row as null; in Lockdown Mode it throws.
test("a storage that cannot hold a CryptoKey gets seeds", async () => {
  const rows = new Map();
  const holds = (value) => typeof value.boxes === "string";
  const storage = (set) => ({ set, get: async (key) => rows.get(key), delete: async (key) => rows.delete(key), list: async () => [...rows] });
  const silent = storage(async (key, value) => rows.set(key, holds(value) ? value : null));
  const throwing = storage(async (key, value) => (holds(value) ? rows.set(key, value) : structuredClone(holds)));
  for (const store of [silent, throwing]) {
    rows.clear();
    const { id } = await newDevice(store, "ann", 0, () => true);
    assert.deepEqual([rows.size, (await loadDevices(store, "ann")).map((device) => device.id)], [1, [id]]);
  }
});

test("a query finds what the service would find", () => {
  const text = "The Kettle’s ON at the Café, C++ und Straße: 緑茶です 🫖";
  const marked = (query, prefix) => new Terms(query, { prefix }, "ann").match({ text, sender: "bob", time: 5 })?.map(({ from, to }) => text.slice(from, to));
  for (const [query, want, prefix] of [
    ["cafe KETTLE", ["Kettle", "Café"]], ["kett"], ["kett", ["Kettle"], true], ['"kett"', undefined, true], ['"at th', ["at the"], true],
    ['"the at"'], ["c"], ["c++", ["C++"]], ["STRASSE", ["Straße"]], ["ｏｎ", ["ON"]], ["茶で", ["茶で"]], ["🫖", ["🫖"]], ["on tea"],
    ["on from:bob", ["ON"]], ["on from:ann"], ["on before:1970-01-02T00:00:00Z", ["ON"]], ["on after:1970-01-02T00:00:00Z"],
  ]) assert.deepEqual(marked(query, prefix), want, query);
  for (const query of ["", "?!", "tea after:soon"]) assert.throws(() => marked(query), { code: "invalid" });
});

test("a search goes through several conversations, the newest first, each hit once", async () => {
  const sizes = { a: 2500, b: 30, c: 0 };
  const message = (conv, seq) => ({ type: "message", seq, time: conv === "a" ? seq * 2 : seq * 100 + 1, text: seq % 7 ? "no" : `${"🫖".repeat(150)} tea` });
  const all = (conv) => Array.from({ length: sizes[conv] }, (_, i) => message(conv, i + 1));
  const read = async (conv, before = Infinity, limit = 0) => {
    const entries = all(conv).filter(({ seq }) => seq < before).slice(-limit);
    return { entries, more: entries[0]?.seq > 1, notes: [{ seq: 7, erased: true }, { seq: 8, text: "tea" }] };
  };
  const hits = [];
  for (let page = {}; !page.hits || page.before; hits.push(...page.hits)) {
    page = await search(read, Object.keys(sizes), { text: "tea", limit: 100, ...page }, "ann");
  }
  const want = Object.keys(sizes).flatMap(all).filter(({ seq }) => seq === 8 || (seq > 7 && seq % 7 === 0));
  assert.deepEqual(hits.map(({ time }) => time), want.map(({ time }) => time).sort((x, y) => y - x));
  assert.ok(hits.every(({ text, marks: [{ from, to }] }) => text.slice(from, to) === "tea" && text.isWellFormed() && text.length < 210));
});
