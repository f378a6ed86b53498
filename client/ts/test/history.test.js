import assert from "node:assert/strict";
import { test } from "node:test";
import { MemoryStorage } from "../dist/index.js";
import { client, fresh } from "./nodes.js";

const state = (history, wanted) =>
  new Promise((resolve) => {
    const look = setInterval(() => history.state === wanted && (clearInterval(look), resolve()), 5);
  });

test("a history is verified, and a forged one found out", async (t) => {
  const storage = new MemoryStorage();
  const user = fresh("vera");
  const chat = client(t, user, { storage });
  const { conv } = await chat.create({ kind: "channel", title: "T\u00f6pfe", policy: "all", members_max: 7 });
  await chat.members(conv, [{ user: "ben", role: "reader" }, { user: "cas", role: "admin" }]);
  await chat.alter(conv, { topic: "cups" });
  for (let i = 0; i < 40; i++) void chat.send({ conv, text: `\u{1f375} ${i}`, ...(i % 2 && { content_type: "text/markdown" }) });
  await chat.members(conv, [{ user: "ben", role: "none" }]);
  await chat.edit(conv, 10, "changed");
  await chat.react(conv, 10, "\u{1f44d}");
  await chat.erase(conv, 12); // whose hash is left

  chat.subscribe(conv, { entries: () => {} });
  const history = chat.verify(conv);
  await state(history, "verified");
  const { entries } = await chat.history(conv);
  assert.ok(entries.some((e) => e.type === "erased" && !e.text));
  await history.check(entries);
  await history.check(entries.slice(5, 17));
  await history.check([...entries.slice(1, 3), ...entries.slice(20, 30)]);

  // Live entries are hashed on, without a request.
  const ack = await chat.send({ conv, text: "live" });
  while (history.root.size < ack.seq) await chat.info(conv);
  assert.deepEqual(history.root, { size: ack.seq, root: ack.root });
  history.close();

  // The next visit ties the history to the root that was kept.
  const again = client(t, user, { storage });
  const next = again.verify(conv);
  await state(next, "verified");
  assert.equal(next.since, history.since);
  assert.equal(entries[9].text, "changed");
  await next.check([entries[9]]); // which reads the edit
  const witness = client(t, user, { storage: new MemoryStorage() }).verify(conv);
  await state(witness, "verified");
  await assert.rejects(witness.check([{ ...entries[9], text: "forged" }]), { code: "corrupt" });
  entries[7] = { ...entries[7], text: "forged", stored: entries[7] }; // only an opened private entry is judged by that field
  await assert.rejects(next.check(entries), { code: "corrupt" });
  assert.equal(next.state, "broken");
  await next.accept();
  assert.equal(next.state, "verified");
  next.close();

  const [key, known] = (await storage.list("history/"))[0];
  await storage.set(key, { ...known, root: known.root.replace(/^./, (d) => (d === "0" ? "1" : "0")) });
  const third = again.verify(conv);
  await state(third, "broken");
  assert.notEqual(third.expected.root, third.found.root);
});

test("a history that the client has seen is proven with as few requests as possible, and another root is still found out", async (t) => {
  const storage = new MemoryStorage();
  const user = fresh("vera");
  const writer = client(t, user);
  const { conv } = await writer.create({ kind: "group", title: "Pots" });
  const visit = async (chat, messages, wanted = "verified") => {
    for (let i = 0; i < messages; i++) await writer.send({ conv, text: "tea" });
    const { entries, head } = await chat.history(conv, { limit: 1 });
    const { root } = await chat.info(conv);
    while ((await chat.info(conv, { level: "stale" }).catch(() => ({}))).head !== head);
    const spies = [t.mock.method(chat, "history"), t.mock.method(chat, "proof")];
    const subscription = chat.subscribe(conv, { from: head + 1, entries() {} });
    const history = chat.verify(conv);
    history.take(entries);
    await state(history, wanted);
    if (wanted === "verified") assert.deepEqual(history.root, { size: head, root });
    history.close();
    subscription.close();
    t.mock.restoreAll();
    return spies.flatMap(({ mock }) => mock.calls.map((call) => call.arguments[1].level));
  };
  const chat = client(t, user, { storage });
  assert.deepEqual(await visit(chat, 1), ["stale"]);
  assert.deepEqual(await visit(chat, 0), []);
  for (let i = 0; i < 7; i++) assert.deepEqual(await visit(chat, 1), ["stale"]);
  assert.deepEqual(await visit(chat, 3), ["stale", "stale"]);
  assert.deepEqual(await visit(client(t, user, { storage }), 0), ["leader"]);

  const [key, known] = (await storage.list("history/"))[0];
  const other = known.root.replace(/^./, (d) => (d === "0" ? "1" : "0"));
  for (const [forged, messages] of [[{ root: other }, 0], [{ size: known.size + 1 }, 0], [{ root: other }, 1], [{ root: other }, 2]]) {
    await storage.set(key, { ...known, ...forged });
    await visit(chat, messages, "broken");
  }
});
