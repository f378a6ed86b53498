// The server-side client, against real nodes.
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { test } from "node:test";
import { inspect } from "node:util";
import { Backend, newID, path, verifyWebhook } from "../dist/backend/index.js";
import { client, fresh, urls } from "./nodes.js";

const secret = process.env.CHATNODE_AUTH_SECRET;
const backend = new Backend(urls, { secret: `${secret}\n` });

test("tokens can be restricted", async (t) => {
  const user = fresh("buyer");
  const chat = client(t, user, { token: () => backend.token(user, { can: ["read", "send"] }) });
  assert.equal((await chat.ready()).user, user);
  await assert.rejects(chat.create({ kind: "group" }), { code: "forbidden" });
  await assert.rejects(backend.token(user, { can: ["write"] }), /list of these permissions/);
  for (const options of [{ confine: true }, { scopes: ["read"] }, ["read"]]) await assert.rejects(backend.token(user, options), /has no option/);
  await assert.rejects(backend.token("no spaces"), /user ID/);
  assert.ok(!inspect(backend, { depth: 9 }).includes(secret));
});

test("a test email reports why it was not sent", async () => {
  await assert.rejects(backend.sendTestEmail("ann"), { code: "invalid" });
  await assert.rejects(backend.sendTestEmail("ann@example.org"), { code: "conflict", message: /email is disabled/ });
});

test("an invitation reports why it was not sent", async () => {
  await assert.rejects(backend.users.inviteByEmail("ann@example.org", { ttl: 31 * 86400 }), { message: /30 days/ });
  await assert.rejects(backend.users.inviteByEmail("ann@example.org", { locale: "de" }), { message: /sends no email/ });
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

test("a conversation can be managed from its creation to its deletion", async () => {
  const [conv, buyer, seller] = ["order:17+a", "buyer", "seller"].map(fresh);
  const { conversations, messages, users } = backend;
  const order = { conv, kind: "group", title: "Teapot", members: [{ user: buyer, role: "writer" }], data: { id: 17 } };
  assert.equal((await conversations.create(order)).conv, conv);
  assert.equal((await conversations.create(order)).dup, true);
  await assert.rejects(conversations.create({ ...order, title: "Kettle" }), { code: "exists" });
  await conversations.update(conv, { topic: "Paid" });
  await conversations.changeMembers(conv, [{ user: seller, role: "admin" }]);
  const { title, topic, data } = await conversations.get(conv);
  assert.deepEqual({ title, topic, data }, { title: "Teapot", topic: "Paid", data: { id: 17 } });
  assert.deepEqual((await conversations.members(conv, { offset: 1 })).members.map(({ user }) => user), [buyer]);

  const notice = { conv, text: "Shipped", id: newID() };
  const { seq } = await messages.send(notice);
  assert.equal((await messages.send(notice)).dup, true);
  await messages.edit(conv, seq, { text: "Delivered" });
  const reply = await messages.sendAs(buyer, { conv, text: "Thanks", target: seq });
  await messages.send({ to: seller, text: "You have sold a teapot" });
  assert.equal((await users.conversations(seller)).total_unread, 3);

  const texts = async (options) => (await messages.history(conv, options)).entries.map((entry) => `${entry.sender}:${entry.text ?? ""}`);
  assert.deepEqual(await texts({ after: seq }), ["app:Delivered", `${buyer}:Thanks`]);
  assert.deepEqual(await texts({ view: "pinned" }), []);
  await messages.delete(conv, reply.seq);
  assert.deepEqual(await texts({ view: "thread", target: seq, limit: 1, after: seq - 1 }), ["app:Delivered"]);
  assert.deepEqual(await texts({ view: "messages", limit: 1 }), [`${buyer}:`]);
  await messages.deleteAll(conv, buyer);

  const listed = async () => {
    for await (const one of conversations.list()) if (one.conv === conv) return one.msg_no;
  };
  assert.equal(await listed(), 2);
  await conversations.delete(conv);
  assert.equal(await listed(), undefined);
});

test("a missing user ID does not make the application act instead", async () => {
  await assert.rejects(backend.messages.sendAs(undefined, { conv: "any", text: "Hi" }), /user ID/);
  await assert.rejects(backend.users.setProfile(undefined, { name: "Sam" }), /user ID/);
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
  const upperCase = Object.fromEntries(Object.entries(signed(now)).map(([name, value]) => [name.toUpperCase(), value]));
  assert.deepEqual(await verifyWebhook(body, upperCase, whsec), { text: "🍵" });
  await assert.rejects(verifyWebhook(`${body} `, signed(now), whsec), { code: "unauthenticated" });
  await assert.rejects(verifyWebhook(body, signed(now - 600), whsec), /5 minutes/);
  await assert.rejects(verifyWebhook(body, {}, whsec), { code: "unauthenticated" });
  await assert.rejects(verifyWebhook(JSON.parse(body), signed(now), whsec), /raw request body/);
  await assert.rejects(verifyWebhook(body, signed(now), undefined), { code: "invalid" });
});

test("a large channel can be created, paged and limited", async () => {
  const { conversations } = backend;
  const { conv } = await conversations.create({ kind: "channel", members_max: 100_000, members: ["m1", "m2"].map((user) => ({ user, role: "writer" })) });
  const { next } = await conversations.members(conv, { limit: 1 });
  assert.deepEqual((await conversations.members(conv, { page: next })).members.map(({ user }) => user), ["m2"]);
  await conversations.update(conv, { members_max: 20_000 });
  assert.equal((await conversations.get(conv)).members_max, 20_000);
});
