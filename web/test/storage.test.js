import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { BrowserStorage } from "../static/sdk/storage.js";

test("opening the database sends the message that evicts a cached page which blocks it", async (t) => {
  const request = { error: new Error("closed") };
  globalThis.indexedDB = { open: () => request };
  const cachedPage = new BroadcastChannel("opening test");
  t.after(() => cachedPage.close());
  const reading = new BrowserStorage("test").get("key");
  await once(cachedPage, "message", { signal: AbortSignal.timeout(30_000) });
  request.onerror();
  await assert.rejects(reading, request.error);
});
