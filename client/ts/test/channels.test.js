import assert from "node:assert/strict";
import { test } from "node:test";
import { findChannels, findMembers, joinChannel, Session } from "../dist/index.js";
import { client, fresh, urls } from "./nodes.js";

test("a user finds, previews and joins a public channel", async (t) => {
  const [conv, user] = [fresh("public"), fresh("finder")];
  const session = await Session.register(urls[0], { user, password: "correct horse" });
  const [ann, finder] = [client(t, "ann"), client(t, user)];
  await ann.create({ conv, kind: "channel", title: conv, listed: true, invite: "members", data: { team: 7 } });
  assert.deepEqual(await findChannels(session, conv), { channels: [{ conv, title: conv, member_count: 1 }] });
  const { non_member, invite, data } = await finder.info(conv);
  assert.deepEqual({ non_member, invite, data }, { non_member: true, invite: "members", data: { team: 7 } });
  await joinChannel(finder, conv);
  await assert.rejects(joinChannel(finder, conv), { code: "already_member" });
  await ann.alter(conv, { listed: false });
  assert.deepEqual((await findChannels(session, conv)).channels, []);
});

test("a member limit can be raised, and a cursor survives a departure", async (t) => {
  const user = fresh("host");
  const session = await Session.register(urls[0], { user, password: "correct horse" });
  const host = client(t, user);
  const { conv } = await host.create({ kind: "channel", members_max: 2 });
  const writers = ["m1", "m2", "m3"].map((user) => ({ user, role: "writer" }));
  await assert.rejects(host.members(conv, writers), { reason: "conversation_full", args: { limit: 2 } });
  await host.alter(conv, { members_max: 100_000 });
  await host.members(conv, writers);
  assert.equal((await host.info(conv)).members_max, 100_000);
  await assert.rejects(host.alter(conv, { members_max: 3 }), { code: "invalid" });

  const first = await findMembers(session, conv, "", { limit: 2 });
  await host.members(conv, [{ user: "m1", role: "none" }]);
  const second = await findMembers(session, conv, "", { page: first.next });
  assert.deepEqual([...first.members, ...second.members].map(({ user }) => user), [user, "m1", "m2", "m3"]);
  assert.equal(second.next, undefined);
});

test("an archived channel is read-only, and is listed on request", async (t) => {
  const [conv, user] = [fresh("old"), fresh("keeper")];
  const session = await Session.register(urls[0], { user, password: "correct horse" });
  const keeper = client(t, user);
  await keeper.create({ conv, kind: "channel", title: conv, listed: true });
  await keeper.alter(conv, { archived: true });
  await assert.rejects(keeper.alter(conv, { topic: "New" }), { code: "forbidden", reason: "channel_archived" });
  const { hidden, channel_archived, archived } = (await keeper.feed()).rows.find((row) => row.conv === conv);
  assert.deepEqual([hidden, channel_archived, archived], [true, true, undefined]);
  assert.deepEqual((await findChannels(session, conv)).channels, []);
  assert.equal((await findChannels(session, conv, { archived: true })).channels[0].archived, true);
});
