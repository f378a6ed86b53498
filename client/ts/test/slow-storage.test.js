import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as settled } from "node:timers/promises";
import { Cache } from "../dist/state/cache.js";
import { MemoryStorage } from "../dist/storage.js";

test("a slow storage delays the first writes to the cache, but neither loses them nor blocks their caller", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const storage = new MemoryStorage();
  let resume;
  storage.list = () => new Promise((resolve) => (resume = () => resolve([])));
  const cache = new Cache({ user: "ann", cluster: "c1", welcome: {}, state: { phase: "online" }, on() {} }, storage);

  const written = cache.set("inbox", "rows");
  await settled();
  t.mock.timers.tick(10_000);
  await written;
  await settled();
  resume();
  await settled();
  assert.equal(await cache.get("inbox"), "rows");
});
