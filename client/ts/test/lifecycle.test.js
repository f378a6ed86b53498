// The life of a client and of its tokens, against real nodes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { WebSocket } from "ws";
import { Backend } from "../dist/backend/index.js";
import { MemoryStorage, privateID, timelineOf } from "../dist/index.js";
import { client, control, fresh, tokenOf, until, urls } from "./nodes.js";
import { app, group, offline, shows, textsOf, WatchedStorage } from "./stores.js";

test("creating a client has no side effect, and it can be stopped and started again", async (t) => {
  const { owner, user, conv } = await group(t);
  const storage = new Proxy({}, { get: (_, name) => assert.fail(`the storage's ${name} was used`) });
  timelineOf(app(t, user, { storage, token: () => assert.fail("a token was requested") }), conv);

  const token = t.mock.fn(() => tokenOf(user));
  let sockets = 0;
  const Counted = new Proxy(WebSocket, { construct: (Class, args) => ++sockets && new Class(...args) });
  const chat = app(t, user, { token, WebSocket: Counted });
  chat.start();
  chat.stop();
  chat.start();
  await shows(t, timelineOf(chat, conv), ({ status }) => status === "live");
  assert.equal(sockets, 1);
  const requested = token.mock.callCount();
  chat.stop();
  await owner.send({ conv, text: "while stopped" });
  const sent = chat.send({ conv, text: "queued" });
  chat.start();
  await Promise.all([sent, chat.http("GET", "/v1/me")]);
  assert.deepEqual(textsOf(await shows(t, timelineOf(chat, conv), ({ messages }) => messages[1])), ["while stopped", "queued"]);
  assert.equal(token.mock.callCount(), requested, "the token is reused");
});

test("a token is renewed without a disconnection", async (t) => {
  const backend = new Backend(urls, { secret: process.env.CHATNODE_AUTH_SECRET });
  const user = fresh("brief");
  let renewed;
  const second = new Promise((done) => (renewed = done));
  const Spy = class extends WebSocket {
    send(data) {
      if (data.includes('"hello"') && this.greeted) this.on("message", (frame) => String(frame).includes('"welcome"') && renewed());
      this.greeted = true;
      super.send(data);
    }
  };
  const chat = client(t, user, { token: () => backend.token(user, { ttl: 4 }), WebSocket: Spy });
  const { session, expires } = await chat.ready();
  await second;
  assert.deepEqual([chat.state.phase, chat.welcome.session, chat.welcome.expires > expires], ["online", session, true]);
});

test("a token function that hangs or returns nothing does not stop the client", async (t) => {
  let calls = 0;
  const hanging = client(t, "ann", { token: () => (calls++ ? tokenOf("ann") : new Promise(() => {})) });
  hanging.reconnect();
  await hanging.ready();
  const answers = [undefined, "", { error: "try again later" }];
  const empty = client(t, "ann", { token: () => (answers.length ? answers.shift() : tokenOf("ann")) });
  empty.on("state", ({ phase, error }) => phase === "connecting" && error && queueMicrotask(() => empty.reconnect()));
  await empty.ready();
});

test("the wait for a token times out, and a late token is still used", async (t) => {
  const token = await tokenOf("ann");
  let deliver;
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const chat = client(t, "ann", { token: () => new Promise((done) => (deliver ??= done)) });
  t.mock.timers.tick(15_000);
  assert.equal(chat.state.error.code, "timeout");
  t.mock.timers.reset();
  deliver(token);
  await chat.ready();
});

test("a timeline recovers with the client after its token was rejected", async (t) => {
  const { user, conv } = await group(t);
  let path = `/token/${user}?ended`;
  const chat = client(t, user, { token: () => control("GET", path) });
  await shows(t, timelineOf(chat, conv), ({ status }) => status === "failed");
  await assert.rejects(chat.send({ conv, text: "cannot wait without a storage" }), { code: "unauthenticated" });
  path = `/token/${user}`;
  chat.reconnect();
  await shows(t, timelineOf(chat, conv), ({ status }) => status === "live");
});

test("every send settles, and a discarded message is reported", async (t) => {
  const { user, conv } = await group(t);
  const chat = app(t, user, { storage: new MemoryStorage(), sendWithin: 1 });
  await assert.rejects(chat.send({ conv, text: "never started" }), { code: "timeout" });
  const discarded = until(chat, "discarded", () => chat.outbox().length === 0);
  chat.discard(chat.outbox()[0].id);
  await discarded;
  chat.close();
  await assert.rejects(chat.send({ conv, text: "closed" }), { code: "canceled" });
});

test("a stopped client does not send a message that another client has taken over and discarded", async (t) => {
  const { user, conv } = await group(t);
  const storage = new WatchedStorage();
  const first = app(t, user, { storage });
  first.start();
  await first.send({ conv, text: "connected" });
  first.stop();
  first.send({ conv: privateID(user, "ann"), text: "plaintext" }).catch(() => {});
  const regretted = first.send({ conv, text: "regretted", files: [new Blob(["x"])] });
  await storage.until("files/", (rows) => rows.includes("regretted"));
  assert.doesNotMatch(await storage.dump(), /plaintext/);

  const second = offline(t, user, { storage });
  await until(second, "outbox", () => second.outbox().length === 1);
  assert.ok(second.discard(second.outbox()[0].id));
  await storage.until("files/", (rows) => rows === "[]");
  first.start();
  await assert.rejects(regretted, /taken over/);
});

test("a rejected message is pending once, although it is retried with another ID", async (t) => {
  const { user, conv } = await group(t);
  const chat = app(t, user);
  const timeline = timelineOf(chat, conv);
  chat.start();
  await shows(t, timeline, ({ status }) => status === "live");
  const counts = new Set();
  t.after(timeline.subscribe(() => counts.add(timeline.getSnapshot().pending.length)));
  await assert.rejects(chat.send({ conv, text: "x", attachments: [{ name: "" }] }), { code: "invalid" });
  assert.deepEqual([...counts], [1]);
});
