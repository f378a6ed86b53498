import assert from "node:assert/strict";
import { test } from "node:test";
import { Backend } from "../dist/backend/index.js";
import { client, fresh, urls } from "./nodes.js";

const secret = "0123456789abcdef0123456789abcdef"; // of every test cluster

test("the change stream resumes from a cursor on any node, and ends when it is aborted", async (t) => {
  const backend = new Backend(urls, { secret });
  await backend.changes.enable();
  t.after(() => backend.changes.disable());
  const { cursor } = await backend.changes.read();
  const [chat, conv, stop] = [client(t, "ann"), fresh("changes"), new AbortController()];
  await chat.create({ conv, kind: "group" });
  await chat.send({ conv, text: "1" });
  const texts = [];
  for await (const page of new Backend(urls.toReversed(), { secret }).changes.follow({ cursor, types: ["message"], signal: stop.signal })) {
    const entries = page.changes.find((change) => change.conv === conv)?.entries ?? [];
    texts.push(...entries.map((entry) => entry.text));
    if (texts.length === 3) stop.abort();
    else if (entries.length > 0) await chat.send({ conv, text: String(texts.length + 1) });
  }
  assert.deepEqual(texts, ["1", "2", "3"]);
  await assert.rejects(backend.changes.follow({ cursor: cursor.slice(8) }).next(), { code: "invalid" });

  // Nothing is sent, because no entry follows.
  const url = `http://${urls[0].replace(/^\w+:\/\//, "")}/unused`;
  assert.match(await backend.webhooks.put("test", { url, max_batch: 10 }), /^whsec_/);
  assert.match(await backend.webhooks.rotateSecret("test", { overlap: 60_000 }), /^whsec_/);
  await backend.webhooks.resume("test", { skipBacklog: true });
  assert.deepEqual((await backend.webhooks.list()).map((w) => [w.name, w.max_batch]), [["test", 10]]);
  await backend.webhooks.delete("test");
  assert.deepEqual(await backend.webhooks.list(), []);
});
