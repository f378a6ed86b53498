// A device on which another user signs in.
import assert from "node:assert/strict";
import { test } from "node:test";
import { filesOf, MemoryStorage, Session, signOut } from "../dist/index.js";
import { registerPush } from "../dist/native/index.js";
import { fresh, tokenOf, urls } from "./nodes.js";
import { app, offline } from "./stores.js";

const register = (storage) => Session.register(urls[0], { user: fresh("who"), password: "correct horse" }, storage);
const otherUser = { code: "invalid", message: /the token belongs to/ };

test("a client refuses another user's token", async (t) => {
  const [amy, ben] = [await register(), await register()];
  for (const issue of [({ user }) => tokenOf(user), (session) => session.token()]) {
    for (const user of [amy.user, undefined]) {
      let signedIn = amy;
      const chat = app(t, user, { device: null, token: () => issue(signedIn) });
      await chat.http("GET", "/v1/me");
      signedIn = ben;
      await assert.rejects(chat.token(true), otherUser);
      await assert.rejects(chat.http("PUT", "/v1/profile", { name: "Amy" }), otherUser);
      await assert.rejects(filesOf(chat).setPicture(null), otherUser);
      chat.start();
      await assert.rejects(chat.ready(), otherUser);
      signedIn = amy;
      assert.equal((await chat.http("GET", "/v1/me")).user, amy.user);
    }
  }
});

test("a session leaves the next user's session in the storage", async () => {
  const storage = new MemoryStorage();
  const amy = await register(storage);
  const first = await storage.get("session");
  const ben = await register(storage);
  storage.get = async () => delete storage.get && first; // ben signs in during the renewal
  await assert.rejects(amy.token(true), { code: "unauthenticated" });
  await amy.signOut();
  assert.equal((await Session.saved(urls[0], storage)).user, ben.user);
});

test("a push token stops at sign-out, or when the next user registers it", async (t) => {
  const [amy, ben, device, token] = [fresh("amy"), fresh("ben"), "phone", { kind: "fcm", token: fresh("token") }];
  const kindOf = async (user) => (await app(t, user).http("GET", `/v1/devices/${device}/push`)).kind;
  await registerPush(app(t, amy), device, token);
  await signOut(offline(t, amy, { device }));
  assert.equal(await kindOf(amy), "fcm");
  await registerPush(app(t, ben), device, token);
  await signOut(app(t, amy, { device, token: () => tokenOf(ben) }));
  assert.deepEqual([await kindOf(amy), await kindOf(ben)], [undefined, "fcm"]);
  await signOut(app(t, ben, { device }));
  assert.equal(await kindOf(ben), undefined);
  await Promise.all([amy, ben].map((user) => registerPush(app(t, user), device, { ...token, shared: true })));
  assert.deepEqual([await kindOf(amy), await kindOf(ben)], ["fcm", "fcm"]);
});
