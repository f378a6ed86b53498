import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "@chatnode/client";

/** Tests the support desk's recipe for anonymous visitors. */
export async function checkVisitors({ visit, addAgent, openTickets, cleanUp }, backend) {
  const cy = { name: "Cy", saveTicket: (ticket) => Object.assign(cy, { ticket }) };
  const withCustomer = (request) => Object.assign(request, { customer: request.headers["signed-in"] && cy });
  const server = createServer((request, response) => visit(withCustomer(request), response)).listen(0, "127.0.0.1");
  await once(server, "listening");
  const arrive = async (headers) => {
    const response = await fetch(`http://127.0.0.1:${server.address().port}/chat/visit`, { method: "POST", headers });
    return { status: response.status, cookie: response.headers.get("set-cookie")?.split(";")[0], ...(response.ok && (await response.json())) };
  };
  const get = ({ token }, path) => fetch(`${process.env.NODE}/v1/${path}`, { headers: { Authorization: `Bearer ${token}` } });

  const { cursor } = await backend.changes.read();
  const [amy, ben] = [await arrive(), await arrive()];
  const chat = connect(process.env.NODE, { token: amy.token });
  await chat.send({ conv: amy.conv, text: "Where is my parcel?" });
  assert.equal(chat.welcome.guest, true);
  chat.close();
  const tickets = async (filter) => {
    const all = [];
    for await (const { conv, data } of backend.conversations.list(filter)) all.push([conv, data]);
    return all;
  };
  const isOpen = { data: { status: "open" } };
  await assert.rejects(openTickets(cursor, async () => assert.equal((await tickets(isOpen)).length, 0, "opened")), /opened/);
  assert.deepEqual(await tickets(isOpen), [[amy.conv, isOpen.data]]); // ben has not written
  const { rows } = await backend.users.conversations("sam", { filter: isOpen });
  assert.deepEqual(rows.map(({ conv, title, unread }) => [conv, title, unread]), [[amy.conv, undefined, 1]]);
  assert.match((await backend.users.profile(amy.conv)).name, /^Visitor \w{4}$/);
  const returned = await arrive({ cookie: `theme=dark; ${amy.cookie}` });
  for (const reader of [returned, { token: await backend.token("sam") }]) {
    assert.match(await (await get(reader, `conversations/${amy.conv}/messages`)).text(), /Where is my parcel/);
  }

  await addAgent(amy.conv, "kim");
  const sam = connect(process.env.NODE, { token: await backend.token("sam") });
  await sam.members(amy.conv, [{ user: "sam", role: "none" }]);
  sam.close();
  assert.deepEqual((await backend.users.conversations("kim", { filter: isOpen })).rows.map(({ role, unread }) => [role, unread]), [["admin", 1]]);

  await backend.conversations.create({ conv: "staff", kind: "channel", listed: true, members: [{ user: "sam", role: "owner" }] });
  for (const conv of ["staff", amy.conv]) assert.equal((await get(ben, `conversations/${conv}/messages`)).status, 404);
  const invented = `visitor=${randomUUID()}`;
  assert.notEqual((await arrive({ cookie: invented })).cookie, invented);
  assert.equal((await arrive({ "sec-fetch-site": "cross-site" })).status, 403);
  await backend.users.disable(ben.conv);
  assert.equal((await get(await arrive({ cookie: ben.cookie }), "me")).status, 401);

  await cleanUp();
  assert.equal((await arrive({ cookie: amy.cookie })).conv, amy.conv);
  await cleanUp(Infinity);
  assert.equal((await get(amy, "me")).status, 401);
  for await (const { conv } of backend.conversations.list()) assert.doesNotMatch(conv, /^visitor-/);
  await backend.conversations.get("staff");
  const anew = await arrive({ cookie: amy.cookie });
  assert.equal((await get(anew, `conversations/${anew.conv}`)).status, 200);

  // A visitor signs in, opens the chat on another device, and signs out of the first.
  const anonymous = await arrive();
  for (const device of [{ cookie: anonymous.cookie }, {}]) assert.equal((await arrive({ ...device, "signed-in": "yes" })).conv, anonymous.conv);
  assert.equal((await backend.users.profile(anonymous.conv)).name, "Cy");
  assert.notEqual((await arrive({ cookie: anonymous.cookie })).conv, anonymous.conv);

  const flood = await Promise.all(Array.from({ length: 12 }, () => arrive()));
  assert.equal(flood.filter(({ status }) => status === 200).length, 4); // six came before
  assert.equal((await arrive({ cookie: anew.cookie })).conv, anew.conv);
  await cleanUp(Infinity);
  assert.equal((await get(await arrive({ "signed-in": "yes" }), `conversations/${anonymous.conv}`)).status, 200);
  server.close();
}
