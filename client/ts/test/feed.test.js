// Orders of pages and pushes that a cluster gives only by chance.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Feed } from "../dist/index.js";

const row = (conv, version, more) => ({ conv, version, role: "writer", ...more });
const nothing = () => {};
const feedOf = (rows, ...pages) => new Feed({ rows, token: "old" }, async () => pages.shift(), nothing, nothing);

test("a list of 10,000 reads all pages of its changes", async () => {
  const rows = Array.from({ length: 10_000 }, (_, i) => row(`c${i}`, 1));
  const feed = feedOf(rows, { token: "new", before: "more", rows: [row("c0", 2)] }, { rows: [row("c1", 2)] });
  await feed.read();
  assert.deepEqual([feed.rows.get("c1").version, feed.token], [2, "new"]);
});

test("the token stays when a group is missing from a later page", async () => {
  const feed = feedOf([], { token: "new", before: "more" }, { partial: true });
  await feed.read();
  feed.close();
  assert.equal(feed.token, "old");
});

test("a push does not move the token past pages that are still to come", async () => {
  const feed = feedOf([], { token: "read" }, new Promise(nothing));
  await feed.read();
  feed.push({ token: "many", before: "more" });
  feed.push({ token: "next" });
  assert.equal(feed.token, "read");
});

test("a row that a push has overtaken still gives the title", () => {
  const feed = feedOf([row("tea", 1, { kind: "group", title: "Old" })]);
  feed.push({ rows: [row("tea", 4), row("tea", 3, { kind: "group", title: "New" }), row("tea", 2, { kind: "group", title: "Old" })] });
  const { version, title } = feed.rows.get("tea");
  assert.deepEqual([version, title], [4, "New"]);
});

test("only conversations in the list count as unread", () => {
  const rows = [{}, { role: "none" }, { deleted: true }, { hidden: true }].map((more, i) => row(`c${i}`, 1, { unread: 1, ...more }));
  assert.equal(feedOf(rows).unread, 1);
});

test("data changes only together with kind, and last with every row", () => {
  const feed = feedOf([row("c", 1, { kind: "group", data: { order: 17 }, last: { seq: 2 } })]);
  const after = (next) => (feed.push({ rows: [next] }), [feed.rows.get("c").data, feed.rows.get("c").last]);
  assert.deepEqual(after(row("c", 2, { last: { seq: 3 } })), [{ order: 17 }, { seq: 3 }]);
  assert.deepEqual(after(row("c", 3)), [{ order: 17 }, undefined]);
  assert.deepEqual(after(row("c", 4, { kind: "group" })), [undefined, undefined]);
});
