import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { test } from "node:test";
import { Backend } from "../dist/backend/client.js";
import { ChatError, Nodes } from "../dist/index.js";
import { newID, timelessID } from "../dist/ids.js";
import { isPrefix, rootOfRun, Tree, treeOfLast } from "../dist/merkle.js";
import { pauseAfter, reconnectPause } from "../dist/retry.js";
import { sha256 } from "../dist/sha256.js";

test("sha256 is that of the platform", () => {
  for (let n = 0; n < 200; n++) {
    const data = randomBytes(n);
    assert.equal(Buffer.from(sha256(data)).toString("hex"), createHash("sha256").update(data).digest("hex"));
  }
});

test("ids ascend and have their version", () => {
  let last = "";
  for (let i = 0; i < 10_000; i++) {
    const id = newID();
    assert.match(id, /^[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/);
    assert.ok(id > last, `${id} after ${last}`);
    last = id;
  }
  assert.match(timelessID(), /^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/);
});

test("what came too soon is tried again when its time has come, however often it was refused", () => {
  for (let refusals = 0; refusals < 20; refusals++) {
    assert.equal(pauseAfter(new ChatError("rate_limited", "", 900), refusals), 900);
    const pause = pauseAfter(new ChatError("busy", "", 900), refusals);
    assert.ok(pause >= 900 && pause <= 20_000, `${pause}`);
  }
});

test("the retries of a change reuse its idempotency key", async (t) => {
  const keys = [];
  t.mock.method(globalThis, "fetch", async (_, { method, headers }) => {
    if (method === "PUT" && keys.push(headers["Idempotency-Key"]) === 1) throw new Error("no response");
    return new Response("{}");
  });
  const addresses = ["127.0.0.1:1", "127.0.0.1:2"];
  const [nodes, app] = [new Nodes(addresses), new Backend(addresses, { token: "token" })];
  for (const change of [() => nodes.http("PUT", "/v1/profile"), () => app.request("PUT", "/v1/profile", { idempotent: true })]) {
    await change();
    await change();
    const [first, retry, next] = keys.splice(0);
    assert.equal(retry, first);
    assert.notEqual(next, first);
  }
});

// The definitions of RFC 6962, 2.1, word by word.
const sum = (...parts) => createHash("sha256").update(Buffer.concat(parts)).digest("hex");
const join = (l, r) => sum(Buffer.from([1]), Buffer.from(l, "hex"), Buffer.from(r, "hex"));
const half = (n) => 2 ** Math.floor(Math.log2(n - 1));
const mth = (d) => (d.length === 1 ? d[0] : join(mth(d.slice(0, half(d.length))), mth(d.slice(half(d.length)))));
const path = (m, d) => {
  const k = half(d.length);
  if (d.length === 1) return [];
  return m < k ? [...path(m, d.slice(0, k)), mth(d.slice(k))] : [...path(m - k, d.slice(k)), mth(d.slice(0, k))];
};
const growth = (m, d, whole = true) => {
  const k = half(d.length);
  if (m === d.length) return whole ? [] : [mth(d)];
  return m <= k ? [...growth(m, d.slice(0, k), whole), mth(d.slice(k))] : [...growth(m - k, d.slice(k), false), mth(d.slice(0, k))];
};

test("trees and proofs are those of the RFC, and forged ones are refused", () => {
  const leaves = Array.from({ length: 21 }, (_, i) => sum(Buffer.from([0, i])));
  const tree = new Tree();
  for (let size = 1; size <= leaves.length; size++) {
    const all = leaves.slice(0, size);
    tree.append(all[size - 1]);
    const root = mth(all);
    assert.equal(tree.root(), root);
    assert.deepEqual(treeOfLast(size, all[size - 1], path(size - 1, all)), tree);
    assert.equal(treeOfLast(size, all[size - 1], [...path(size - 1, all), root]), undefined);
    for (let old = 1; old <= size; old++) {
      const [proof, before] = [growth(old, all), mth(all.slice(0, old))];
      assert.ok(isPrefix(old, size, before, root, proof), `${old} of ${size}`);
      assert.ok(!isPrefix(old, size, sum(Buffer.from("forged")), root, proof));
      assert.ok(!isPrefix(old, size, before, root, [...proof, root]));
      if (proof.length) assert.ok(!isPrefix(old, size, before, root, proof.slice(1)));
      const run = all.slice(old - 1);
      const found = rootOfRun(run, old - 1, size, path(old - 1, all), path(size - 1, all));
      assert.equal(found, root);
      assert.notEqual(rootOfRun([...run.slice(1), sum(Buffer.from("forged"))], old - 1, size, path(old - 1, all), path(size - 1, all)), root);
    }
  }
});

test("codes say whether to try again", () => {
  assert.equal(new ChatError("busy", "").retry, true);
  assert.equal(new ChatError("not_found", "").retry, false);
  assert.equal(new ChatError("a code of later", "").retry, true);
});

test("a waiting message shortens the pause before a connection, but not for ever", (t) => {
  t.mock.method(Math, "random", () => 1);
  assert.deepEqual([reconnectPause(9, false), reconnectPause(9, true), reconnectPause(60, true)], [20_000, 2000, 20_000]);
});
