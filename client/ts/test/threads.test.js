import assert from "node:assert/strict";
import { test } from "node:test";
import { followedThreads } from "../dist/index.js";

test("a server cannot forge the texts of an encrypted thread", async () => {
  const threads = ["team", "d~~plans"].map((conv) => ({ conv, title: "a", root: { text: "b" }, latest: { text: "c" } }));
  const page = await followedThreads({ http: async () => ({ threads }) });
  assert.deepEqual(page.threads.map(({ title = "", root, latest }) => title + root.text + latest.text), ["abc", ""]);
});
