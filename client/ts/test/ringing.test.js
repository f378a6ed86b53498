// Which calls ring, against real nodes. The callers take seats without media.
import assert from "node:assert/strict";
import { test } from "node:test";
import { watchIncomingCalls } from "../dist/calls/ringing.js";
import { leaveSeat, takeSeat } from "../dist/calls/signaling.js";
import { directID } from "../dist/index.js";
import { client, fresh } from "./nodes.js";

const call = (from, conv) => takeSeat(from, conv, {}, () => true);

async function group(owner, member) {
  await owner.http("GET", "/v1/settings"); // the client then knows its user
  return (await owner.create({ kind: "group", members: [{ user: member, role: "writer" }] })).conv;
}

test("neither a blocked caller nor a group without notifications rings", async (t) => {
  const names = { ann: fresh("ann"), bob: fresh("bob"), troll: fresh("troll") };
  const [ann, bob, troll] = Object.values(names).map((name) => client(t, name));
  const [shared, silent, byDefault, wanted] = await Promise.all([troll, ann, ann, ann].map((owner) => group(owner, names.bob)));
  await troll.members(shared, [{ user: names.ann, role: "writer" }]); // in a group of two, the server would reject the call
  const pair = await group(troll, names.bob);
  await bob.http("PATCH", `/v1/feed/${directID(names.bob, names.troll)}`, { blocked: true });
  await assert.rejects(call(troll, pair), { reason: "blocked" });
  await bob.http("PUT", "/v1/settings/notify", "none");
  for (const [conv, notify] of [[shared, "all"], [silent, "none"], [wanted, "all"]]) await bob.http("PATCH", `/v1/feed/${conv}`, { notify });
  await Promise.all([call(troll, shared), call(ann, silent), call(ann, byDefault)]);

  const rung = new Set();
  let changed;
  t.after(watchIncomingCalls(bob, (calls) => {
    for (const { conv } of calls) rung.add(conv);
    changed();
  }));
  const rings = (conv) => new Promise((resolve) => (changed = () => rung.has(conv) && resolve()));
  await Promise.all([rings(wanted), call(ann, wanted)]);
  assert.deepEqual([...rung], [wanted]);

  await Promise.all([rings(shared), bob.http("PATCH", `/v1/feed/${directID(names.bob, names.troll)}`, { blocked: false })]);
  assert.deepEqual([...rung], [wanted, shared]);
});

test("a caller who redials too often is told at once", async (t) => {
  const ann = client(t, fresh("ann"));
  const conv = await group(ann, fresh("bob"));
  const redial = async () => {
    for (let calls = 0; calls < 50; calls++) await leaveSeat(ann, conv, await call(ann, conv));
  };
  await assert.rejects(redial, { code: "rate_limited" });
});
