// The reasons and arguments of errors, against real nodes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ChatError, MemoryStorage, Session } from "../dist/index.js";
import { client, fresh, until, urls } from "./nodes.js";

test("an error frame provides the reason and its arguments", async (t) => {
  const ann = client(t, fresh("ann"));
  const { conv } = await ann.create({ kind: "group", members_max: 2, members: [{ user: fresh("bob"), role: "writer" }] });
  const full = { code: "member_limit", reason: "conversation_full", args: { limit: 2 } };
  await assert.rejects(ann.members(conv, [{ user: fresh("cy"), role: "writer" }]), full);
  await assert.rejects(ann.send({ conv: fresh("missing"), text: "hello" }), (error) => error.code === "not_found" && !("reason" in error));
});

test("a problem document provides the reason and its arguments", async () => {
  const tooShort = { code: "invalid", reason: "password_too_short", args: { limit: 8 } };
  await assert.rejects(Session.register(urls[0], { user: fresh("dev"), password: "short" }, new MemoryStorage()), tooShort);
});

test("a rejected message keeps its reason after a reload", async (t) => {
  const [bob, storage] = [fresh("bob"), new MemoryStorage()];
  const { conv } = await client(t, fresh("ann")).create({ kind: "group", members: [{ user: bob, role: "reader" }] });
  const before = client(t, bob, { storage });
  await assert.rejects(before.send({ conv, text: "hello" }), { code: "forbidden", reason: "read_only" });
  before.close();

  const after = client(t, bob, { storage });
  await until(after, "outbox", () => after.outbox(conv).length > 0);
  const [{ error }] = after.outbox(conv);
  assert.ok(error instanceof ChatError);
  assert.equal(error.reason, "read_only");
});
