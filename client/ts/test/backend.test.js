// The server-side client, against real nodes.
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { test } from "node:test";
import { inspect } from "node:util";
import { Backend, path, verifyWebhook } from "../dist/backend/index.js";
import { client, fresh, urls } from "./nodes.js";

const secret = process.env.CHATNODE_AUTH_SECRET;
const backend = new Backend(urls, { secret: `${secret}\n` });

test("tokens can be restricted", async (t) => {
  const user = fresh("buyer");
  const chat = client(t, user, { token: () => backend.token(user, { can: ["read", "send"] }) });
  assert.equal((await chat.ready()).user, user);
  await assert.rejects(chat.create({ kind: "group" }), { code: "forbidden" });
  await assert.rejects(backend.token(user, { can: ["write"] }), /list of these permissions/);
  await assert.rejects(backend.token("no spaces"), /user ID/);
  assert.ok(!inspect(backend, { depth: 9 }).includes(secret));
});

test("users and their profiles can be managed", async () => {
  const user = fresh("seller");
  assert.equal(await backend.users.get(user), undefined);
  await backend.users.create(user, "correct horse battery");
  await backend.users.setProfileData(user, { rating: 5 });
  await backend.users.setProfile(user, { name: "Sam" });
  assert.deepEqual(await backend.users.profile(user), { user, name: "Sam", data: { rating: 5 } });
  await backend.users.disable(user);
  assert.equal((await backend.users.get(user)).disabled, true);
  await backend.users.delete(user, { erase: true });
  assert.equal((await backend.users.get(user)).deleted, true);
  assert.throws(() => path`/v1/users/${".."}`, { code: "invalid" });
});

test("webhook signatures are verified", async () => {
  const [key, body, now] = [Buffer.from(secret), '{"text":"🍵"}', Math.floor(Date.now() / 1000)];
  const whsec = `whsec_${key.toString("base64")}`;
  const signed = (time) => {
    const signature = createHmac("sha256", key).update(`msg_1.${time}.${body}`).digest("base64");
    return { "webhook-id": "msg_1", "webhook-timestamp": String(time), "webhook-signature": `v1,!!! v1,${signature}` };
  };
  assert.deepEqual(await verifyWebhook(body, signed(now), ["whsec_b3RoZXI=", whsec]), { text: "🍵" });
  assert.deepEqual(await verifyWebhook(Buffer.from(body), new Headers(signed(now)), whsec), { text: "🍵" });
  await assert.rejects(verifyWebhook(`${body} `, signed(now), whsec), { code: "unauthenticated" });
  await assert.rejects(verifyWebhook(body, signed(now - 600), whsec), /5 minutes/);
  await assert.rejects(verifyWebhook(body, {}, whsec), { code: "unauthenticated" });
  await assert.rejects(verifyWebhook(JSON.parse(body), signed(now), whsec), /raw request body/);
  await assert.rejects(verifyWebhook(body, signed(now), undefined), { code: "invalid" });
});
