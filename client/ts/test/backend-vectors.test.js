// Tokens and webhook signatures, with the test vectors that the Go and Python SDKs share.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Backend, verifyWebhook } from "../dist/backend/index.js";

const { now, tokens, webhooks } = JSON.parse(readFileSync(new URL("../../testdata/backend.json", import.meta.url), "utf8"));

test("tokens match the vectors", async (t) => {
  t.mock.timers.enable({ apis: ["Date"], now: now * 1000 });
  const backend = new Backend("http://127.0.0.1:7400", { secret: "s".repeat(32) });
  for (const { user, options, header, claims } of tokens) {
    if (!claims) {
      await assert.rejects(backend.token(user, options), { code: "invalid" }, user);
      continue;
    }
    const parts = (await backend.token(user, options)).split(".", 2);
    assert.deepEqual(parts.map((part) => JSON.parse(Buffer.from(part, "base64url").toString())), [header, claims]);
  }
});

test("a confined token has the permissions of release 0.8.0 by default", async () => {
  const token = await new Backend("http://127.0.0.1:7400", { secret: "s".repeat(32) }).token("ann", { confined: true });
  const claims = JSON.parse(Buffer.from(token.split(".")[1], "base64url").toString());
  assert.deepEqual(claims.chatnode_can.confined, ["read", "send", "manage", "direct", "profile", "push"]);
});

test("webhook signatures match the vectors", async (t) => {
  t.mock.timers.enable({ apis: ["Date"], now: now * 1000 });
  for (const { name, secrets, timestamp, signature, body, code } of webhooks) {
    const headers = { "webhook-id": "msg_1", "webhook-timestamp": timestamp, "webhook-signature": signature };
    assert.equal(await verifyWebhook(body, headers, secrets).then(() => "", (error) => error.code), code, name);
  }
});
