// A service that lies, played between a client and its node, and members who do.
import assert from "node:assert/strict";
import { test } from "node:test";
import { structureOf } from "../../dist/index.js";
import { leafOf } from "../../dist/leaf.js";
import { Tree } from "../../dist/merkle.js";
import { encode, random } from "../../dist/sealed/bytes.js";
import { another, device, follow, group, people, texts } from "./people.js";

const stored = async ({ chat }, conv) => (await chat.ask({ type: "history", conv })).entries;

/** Another tab of a device, which has read nothing yet, and whose pages `change` makes. */
function lied(t, { user, store }, change, options) {
  const frame = (one, request) => void (one.type === "page" && (one.entries = change(one.entries, request)));
  return device(t, user, { store, liar: { frame }, ...options });
}

/** A tab that is shown some entries as the whole history, with proofs that fit them. */
function forked(t, { user, store }, conv, entries, options) {
  const leaves = entries.map((entry) => leafOf(conv, entry));
  const root = (from, to) => leaves.slice(from, to).reduce((tree, leaf) => (tree.append(leaf), tree), new Tree()).root();
  const split = (from, to) => from + 2 ** Math.floor(Math.log2(to - from - 1));
  const growth = (old, from, to) => {
    if (old === to) return from ? [root(from, to)] : [];
    const middle = split(from, to);
    return old <= middle ? [...growth(old, from, middle), root(middle, to)] : [...growth(old, middle, to), root(from, middle)];
  };
  const request = ({ type, after = entries.length - 1, limit, from_size, size }) => {
    if (type === "proof") return { type, conv, size, root: root(0, size), from_root: root(0, from_size), path: growth(from_size, 0, size) };
    return type === "history" && { type: "page", conv, head: entries.length, more: !!limit, entries: limit ? entries.slice(after, after + limit) : entries };
  };
  const frame = (one) => void (one.logs && one.logs[0].conv === conv && (one.logs[0].head = entries.length));
  return device(t, user, { store, liar: { request, frame }, ...options });
}

test("a service cannot change, move, repeat or leave out a message unnoticed", async (t) => {
  const [ann, bob] = await people(t, "ann", "bob");
  const conv = await group(ann, [bob]);
  for (const text of ["yes", "no", "perhaps"]) await ann.chat.send({ conv, text, target: text === "perhaps" ? 3 : 0 }); // 3, 4, 5
  await texts(ann, conv);
  await ann.chat.send({ conv, text: "last" }); // 6
  const truth = await stored(bob, conv);
  const with_ = (seq, fields) => truth.map((entry) => (entry.seq === seq ? { ...entry, ...fields } : entry));
  assert.deepEqual(await texts(await forked(t, bob, conv, truth), conv), ["yes", "no", "perhaps", "last"]);

  await t.test("in one answer", async (t) => {
    const without = (seq) => (entries) => entries.filter((entry) => entry.seq !== seq);
    for (const [change, options] of [
      [without(4), {}], [without(6), {}], [without(4), { after: 3 }], [without(4), { view: "timeline" }],
      [(entries, { view }) => entries.filter(({ seq }) => seq !== 4 || !view), { view: "timeline" }],
      [(entries) => entries.map((entry) => ({ ...entry, time: entry.time + (entry.seq === 4) })), {}],
      [(entries) => entries.map((entry) => (entry.seq === 4 ? { ...entry, type: "react", text: "", stored: entry } : entry)), {}],
    ]) {
      const tab = await lied(t, bob, change);
      await tab.chat.history(conv, { before: 4 });
      await assert.rejects(tab.chat.history(conv, options), { code: "corrupt" });
      await assert.rejects(tab.chat.send({ conv, text: "as if nothing was" }), { code: "corrupt" });
    }
  });

  await t.test("at the beginning of a subscription", async (t) => {
    const tab = await device(t, bob.user, { store: bob.store, liar: { request: (request) => void (request.conv === conv && request.from++) } });
    await assert.rejects(follow(tab, conv, 4)(), { code: "corrupt" });
  });

  await t.test("in a history of its own", async (t) => {
    for (const [entries, want] of [
      [with_(4, { text: "send money" }), ["yes", "(invalid)", "perhaps"]],
      [with_(4, { sender: bob.user }), ["yes", "(invalid)", "perhaps"]],
      [with_(4, { text: truth[2].text }), ["yes", "(invalid)", "perhaps"]],
      [with_(5, { target: 4 }), ["yes", "no", "(invalid)"]],
      [with_(5, { type: "edit" }), ["yes", "no"]],
      [with_(4, { type: "edit", target: 1, text: "{}" }), ["yes", "perhaps"]],
    ]) {
      const tab = await forked(t, bob, conv, entries);
      assert.deepEqual(await texts(tab, conv), [...want, "(invalid)"]);
      assert.equal(tab.sealed.status(conv).split.user, ann.user);
    }
    const repeated = await forked(t, bob, conv, [...truth, { ...truth[2], seq: 7 }]);
    assert.deepEqual(await texts(repeated, conv, { limit: 1 }), ["(invalid)"]);
    const title = JSON.stringify({ mentions: [bob.user], forward: { sender: "cy" }, attachments: [{ name: "a", url: "https://example.org" }] });
    assert.deepEqual(structureOf((await (await forked(t, bob, conv, with_(6, { title }))).chat.history(conv)).entries[5]), {});
  });

  await t.test("where pages are shown before their proofs", async (t) => {
    const tab = await forked(t, bob, conv, with_(4, { time: 1 }), { eager: true });
    const repeated = await forked(t, bob, conv, [...truth, { ...truth[2], seq: 7 }], { eager: true });
    for (const [one, options, first, then] of [
      [tab, {}, ["yes", "no", "perhaps", "last"], ["yes", "no", "perhaps", "(invalid)"]],
      [repeated, { limit: 1 }, ["yes"], ["(invalid)"]],
    ]) {
      const withdrawn = new Promise((resolve) => one.sealed.on("withdrawn", resolve));
      assert.deepEqual(await texts(one, conv, options), first);
      await withdrawn;
      assert.deepEqual(await texts(one, conv, options), then);
    }
  });
});

test("a service cannot put clear text into a private conversation, or fake a removal", async (t) => {
  const [ann, bob] = await people(t, "ann", "bob");
  const conv = await group(ann, [bob]);
  const { seq } = await ann.chat.send({ conv, text: "true" });
  const forged = { conv, seq, sender: ann.user, type: "message", text: "forged" };

  await t.test("in fields that no leaf covers", async (t) => {
    const tab = await lied(t, bob, (entries) => entries.map((entry) => ({ ...entry, note: forged, attachments: [{ name: "forged" }] })));
    const { stored: _, ...shown } = (await tab.chat.history(conv)).entries.at(-1);
    assert.equal(shown.text, "true");
    assert.doesNotMatch(JSON.stringify(shown), /forged/);
  });

  await t.test("as a hit", async () => {
    bob.liar.request = ({ type }) => type === "search" && { type: "found", hits: [forged, { ...forged, conv: "open" }] };
    for (const { hits } of [await bob.chat.search("forged"), await bob.chat.mentions()]) assert.deepEqual(hits.map((hit) => hit.conv), ["open"]);
  });

  await t.test("as a page of the list", () => {
    const given = [];
    const feed = bob.chat.follow({ changed: (_, pages) => given.push(...pages.map((page) => page.conv)) });
    bob.liar.socket.give({ type: "feed", rows: [], pages: [{ conv, entries: [forged] }, { conv: "open", entries: [] }] });
    feed.close();
    assert.deepEqual(given, ["open"]);
  });

  await t.test("by acknowledging it", async () => {
    ann.liar.request = ({ type }) => (type === "key" || type === "members") && { type: "ack", seq: seq + 1 };
    await assert.rejects(ann.chat.members(conv, [{ user: bob.user, role: "none" }]), { code: "corrupt" });
  });
});

test("a service cannot add a member, keep one in, or bring a device back", async (t) => {
  const [ann, bob, eve] = await people(t, "ann", "bob", "eve");
  const conv = await group(ann, [bob]);
  const [created, key] = await stored(ann, conv);
  const logOf = (frame, name) => frame.logs?.find((log) => log.conv === name);

  const ghost = { ...created, changes: [...created.changes, { user: eve.user, role: "owner" }] };
  const haunt = (frame) => void Object.assign(logOf(frame, conv) ?? {}, { entries: [ghost, key] });
  const haunted = await device(t, ann.user, { store: ann.store, liar: { frame: haunt } });
  await assert.rejects(haunted.chat.alter(conv, { title: "Coffee" }), { code: "invalid" }); // the true node does not know her
  assert.deepEqual(haunted.sealed.status(conv).ghosts, [eve.user]);
  assert.deepEqual(haunted.liar.sent.find(({ type }) => type === "key").boxes.map(({ box }) => !!box), [true, true, false]);

  const ignored = await device(t, ann.user, { store: ann.store, liar: { request: ({ type }) => type === "key" && { type: "ack", seq: 4 } } });
  await assert.rejects(ignored.sealed.letIn(conv, bob.user), { code: "corrupt" });
  await assert.rejects(ignored.chat.send({ conv, text: "bob is out" }), { code: "corrupt" });

  const phone = await another(t, bob);
  await bob.sealed.remove([phone.sealed.devices.find(({ own }) => own).id]);
  await ann.sealed.codeOf(bob.user);
  const older = (one) => void logOf(one, `d~${bob.user}`)?.entries.pop();
  const fooled = await device(t, ann.user, { store: ann.store, liar: { frame: older } });
  await assert.rejects(group(fooled, [bob]), { code: "rolled_back" });
  fooled.liar.frame = undefined;
  await fooled.sealed.acceptRestore();
  await group(fooled, [bob]);
});

test("a service cannot put its own card in place of a new device's", async (t) => {
  const [ann] = await people(t, "ann");
  const phone = await device(t, ann.user);
  const thief = await device(t, ann.user);
  let own; // what the phone takes the setting for
  phone.session.http = async (method, _, body) => {
    if (method === "PUT") own = body;
    return { settings: { pair: { old: encode(random(32)), ...own } } };
  };
  const stop = new AbortController();
  const code = new Promise((shown) => phone.sealed.askToBeLetIn({ code: shown, signal: stop.signal }).catch(() => {}));
  const asked = assert.rejects(thief.sealed.askToBeLetIn({ code() {} }), { code: "conflict" });
  const guest = await ann.sealed.awaitDevice();
  await assert.rejects(guest.letIn(await code), { code: "wrong_code" });
  stop.abort();
  await asked;
  assert.equal(ann.sealed.devices.length, 1);
});

test("a member who puts rubbish into boxes and statements shuts nobody out", async (t) => {
  const [ann, bob, mal] = await people(t, "ann", "bob", "mal");
  const conv = await group(mal, [ann, bob]);
  await ann.chat.send({ conv, text: "one" });
  mal.liar.request = ({ boxes }) => void (boxes && (boxes.find((box) => box.for === bob.user).box = encode(random(80))));
  await mal.chat.alter(conv, { title: "without bob" });
  await ann.chat.send({ conv, text: "two" });
  mal.chat.close();
  assert.deepEqual(await texts(bob, conv), ["one", "(no_key)"]);

  // Unasked, Bob makes a key that he can open, and Ann links the one that he lacks.
  const mended = new Promise((resolve) => bob.sealed.on("reread", async () => (await texts(bob, conv)).includes("two") && resolve()));
  for (const { chat } of [ann, bob]) chat.subscribe(conv, { from: 1, entries() {} });
  await mended;

  const { logs: [{ entries }] } = await bob.chat.ask({ type: "keys", of: [{ conv, after: 0 }] });
  const boxes = [ann, bob, mal].map(({ user }) => ({ for: user }));
  await bob.chat.ask({ type: "key", conv, id: crypto.randomUUID(), seen: entries.at(-1).seq, text: entries.at(-1).text, boxes });
  await ann.chat.send({ conv, text: "three" });
  assert.equal((await texts(bob, conv)).at(-1), "three");
});

test("a member who makes keys faster than an admin is removed all the same", async (t) => {
  const [ann, mal] = await people(t, "ann", "mal");
  const conv = await group(ann, [mal]);
  let out = false;
  ann.liar.request = ({ type }) => {
    out ||= type === "members";
    return type === "key" && !out && { type: "error", code: "stale_key", retry: true };
  };
  await ann.chat.members(conv, [{ user: mal.user, role: "none" }]);
  assert.deepEqual((await stored(ann, conv)).map(({ type }) => type), ["created", "key", "member_removed", "key"]);
});

test("a removal that the service shows too late for a key does not pass as done", async (t) => {
  const [ann, mal] = await people(t, "ann", "mal");
  const conv = await group(ann, [mal]);
  let hidden = false;
  ann.liar.frame = ({ logs = [] }) => {
    const log = logs.find((one) => one.conv === conv && one.entries?.some(({ type }) => type === "member_removed"));
    if (!log || hidden) return;
    hidden = true;
    Object.assign(log, { entries: [], head: log.head - 1 });
  };
  await assert.rejects(ann.chat.members(conv, [{ user: mal.user, role: "none" }]), { code: "corrupt" });
});
