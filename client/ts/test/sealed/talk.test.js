// Private conversations against real nodes, among honest people.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Files, MemoryStorage, privateID, structureOf, whoReacted } from "../../dist/index.js";
import { saveDraft } from "../../dist/drafts.js";
import { downloadSealed, newFileKey, openNotice, uploadSealed } from "../../dist/sealed/index.js";
import { client, urls } from "../nodes.js";
import { followReactionVectors } from "../reaction-vectors.js";
import { device, follow, fresh, group, people, texts, until } from "./people.js";

test("two people write first at the same time, and the service gets no word of it", async (t) => {
  const [ann, bob] = await people(t, "ann", "bob");
  const conv = privateID(ann.user, bob.user);
  const [first] = await Promise.all([ann.chat.send({ conv, text: "canary 1", mentions: ["canary"] }), bob.chat.send({ conv, text: "canary 2" })]);
  assert.deepEqual((await texts(bob, conv)).sort(), ["canary 1", "canary 2"]);

  const next = follow(bob, conv, 5);
  const { seq } = await ann.chat.send({ conv, text: "canary \ufeff\u0000 🫖", content_type: "text/canary", target: first.seq, mentions: [bob.user] });
  const answer = await next();
  assert.deepEqual([answer.text, answer.content_type, structureOf(answer)], ["canary \ufeff\u0000 🫖", "text/canary", { mentions: [bob.user] }]);
  await ann.chat.edit(conv, seq, "canary, edited");
  assert.deepEqual(await next().then(({ type, text }) => [type, text]), ["edit", "canary, edited"]);
  await bob.chat.react(conv, seq, "👍");
  await bob.chat.react(conv, seq, "❤️");
  await next();
  assert.deepEqual(await next().then(({ text, title }) => [text, title]), ["❤️", "👍"]);
  await ann.chat.react(conv, seq, "❤");
  await ann.chat.erase(conv, first.seq);

  let history;
  await new Promise((checked) => (history = bob.chat.verify(conv, checked)));
  const page = await bob.chat.history(conv, { view: "messages" });
  const { text, reactions, own } = page.notes.find((note) => note.seq === seq);
  assert.deepEqual([text, reactions.map(({ count }) => count), own], ["canary, edited", [2], reactions[0].text]);
  assert.equal(page.entries.find((entry) => entry.seq === first.seq).type, "erased");
  assert.equal((await whoReacted(bob.chat, conv, seq, { text: "❤️" })).who.length, 2);
  await history.check(page.entries);

  await assert.rejects(saveDraft(ann.chat, { conv, text: "canary" }), { code: "forbidden" });
  assert.equal((await ann.chat.search("canary edit", { conv, prefix: true })).hits[0].seq, seq);
  assert.equal((await bob.chat.mentions({ conv })).hits[0].seq, seq);
  assert.doesNotMatch(JSON.stringify([ann.liar.sent, bob.liar.sent]), /canary|👍|❤/);
});

test("a client without the option writes nothing there, and bad input is refused", async (t) => {
  const [ann] = await people(t, "ann");
  const conv = await group(ann, []);
  const plain = client(t, ann.user);
  await assert.rejects(plain.send({ conv, text: "clear" }), { code: "invalid" });
  await assert.rejects(plain.edit(conv, 3, "clear"), { code: "invalid" });
  await assert.rejects(plain.subscribe(conv, { from: 1 })[Symbol.asyncIterator]().next(), { code: "invalid" });
  assert.deepEqual((await plain.feed()).rows, []);

  const cy = fresh("cy");
  await assert.rejects(ann.chat.send({ conv: privateID(ann.user, cy), text: "hello" }), { code: "no_keys", users: [cy] });
  await assert.rejects(ann.chat.send({ conv: "d~~nowhere", text: "hello" }), { code: "not_found" });
  await assert.rejects(ann.chat.send({ conv, text: "🫖".repeat(80_000) }), { code: "too_large" });
  await assert.rejects(ann.chat.send({ conv, text: "", attachments: [{ name: "a", url: "https://example.org/a" }] }), { code: "invalid" });
  await assert.rejects(ann.chat.send({ conv, text: "", forward: { conv: "tea", seq: 3 } }), { code: "invalid" });
  await assert.rejects(ann.chat.members(conv, [{ user: "a/b", role: "writer" }]), { code: "invalid" });
  await ann.chat.send({ conv, text: "🫖".repeat(74_000) });
  assert.deepEqual(await texts(ann, conv), ["🫖".repeat(74_000)]);
});

test("who comes reads by the policy, who goes reads nothing, and writers notice neither", async (t) => {
  const [ann, bob, cy] = await people(t, "ann", "bob", "cy");
  for (const [policy, before] of [["all", ["one"]], ["from_join", []]]) {
    const conv = await group(ann, [bob], { policy });
    await bob.chat.send({ conv, text: "one" });
    await assert.rejects(bob.chat.members(conv, [{ user: cy.user, role: "writer" }]), { code: "forbidden" });
    await ann.chat.members(conv, [{ user: cy.user, role: "writer" }]);
    bob.chat.on("outbox", ({ error }) => assert.equal(error, undefined));
    await Promise.all(["two", "three", "four"].map((text) => bob.chat.send({ conv, text })));
    await bob.chat.members(conv, [{ user: bob.user, role: "none" }]);
    await cy.chat.send({ conv, text: "five" });
    await ann.chat.alter(conv, { title: "Coffee" });
    assert.deepEqual(await texts(cy, conv), [...before, "two", "three", "four", "five"]);
    assert.deepEqual(await texts(bob, conv), []);
    assert.equal((await cy.chat.info(conv)).title, "Coffee");
    await ann.chat.members(conv, [{ user: bob.user, role: "reader" }]);
    await ann.chat.send({ conv, text: "six" });
    assert.deepEqual(await texts(bob, conv, { view: "timeline" }), ["one", "two", "three", "four", ...(before.length ? ["five"] : []), "six"]);
  }
});

test("a message whose answer is lost is appended once, though the next page seals it again", async (t) => {
  const [ann] = await people(t, "ann");
  const conv = await group(ann, []);
  const storage = new MemoryStorage();
  const tab = await device(t, ann.user, { store: ann.store, storage, storeDecrypted: true });
  await new Promise((acknowledged) => {
    tab.liar.frame = (frame, { type }) => (type === "send" ? (acknowledged(), null) : frame);
    void tab.chat.send({ conv, text: "once" }).catch(() => {});
  });
  tab.chat.close();
  const next = await device(t, ann.user, { store: ann.store, storage, storeDecrypted: true });
  await until(next.chat, "outbox", () => next.liar.sent.some(({ type }) => type === "send") && !next.chat.outbox().length);
  assert.deepEqual(await texts(ann, conv), ["once"]);
});

test("after a restore a waiting message is sealed again, since the seq of its key may be another key's", async (t) => {
  const [ann] = await people(t, "ann");
  const conv = await group(ann, []);
  ann.liar.frame = (frame) => void (frame.type === "welcome" && (frame.cluster = "other-r"));
  ann.liar.request = ({ type }) => {
    if (type !== "send") return undefined;
    ann.liar.request = undefined;
    ann.liar.socket.close();
    return { type: "error", code: "unavailable" };
  };
  await ann.chat.send({ conv, text: "once" });
  const sent = ann.liar.sent.filter(({ type }) => type === "send");
  assert.notEqual(sent[0].text, sent.at(-1).text);
  assert.deepEqual(await texts(ann, conv), ["once"]);
});

test("files, and notices", async (t) => {
  const [ann, bob] = await people(t, "ann", "bob");
  const conv = await group(ann, [bob]);
  const [up, down] = [ann, bob].map(({ token }) => new Files(urls, { token }));
  const [photo, key] = [new Blob(["canary ".repeat(20_000)]), newFileKey()];
  await assert.rejects(up.upload(conv, photo), { code: "invalid" });
  const uploaded = await uploadSealed(up, conv, photo, { key, preview: new Blob(["small"]) });
  assert.equal((await uploadSealed(up, conv, photo, { key, file: uploaded.file })).sha256, uploaded.sha256);
  assert.notEqual((await uploadSealed(up, conv, new Blob(["other"]), { key })).key, uploaded.key);
  const { seq } = await ann.chat.send({ conv, text: "look", attachments: [{ ...uploaded, name: "canary.txt", type: "text/plain" }] });

  const [entry] = (await bob.chat.history(conv, { view: "files" })).entries;
  const [attachment] = structureOf(entry).attachments;
  assert.deepEqual(attachment, { ...uploaded, name: "canary.txt", type: "text/plain" });
  assert.equal(await (await downloadSealed(down, conv, attachment)).text(), await photo.text());
  assert.equal(await (await downloadSealed(down, conv, attachment.sealed_preview)).text(), "small");
  assert.doesNotMatch(JSON.stringify(entry.stored) + (await (await down.download(conv, { file: attachment.file })).text()), /canary/);
  await assert.rejects(downloadSealed(down, conv, { ...attachment, file: attachment.sealed_preview.file }), { code: "corrupt" });

  const notice = { user: bob.user, conv, seq, sealed: { text: entry.stored.text, sender: ann.user, type: "message" } };
  assert.equal(await openNotice(bob.store, notice, bob.session), "look");
  assert.equal(await openNotice(bob.store, notice), "look");
  assert.equal(await openNotice(bob.store, { ...notice, sealed: { ...notice.sealed, sender: bob.user } }, bob.session), undefined);
  assert.equal(await openNotice(new MemoryStorage(), notice, bob.session), undefined);

  await texts(ann, conv); // so that her edit says that she has seen the message
  await ann.chat.edit(conv, seq, "look again");
  const edit = (await bob.chat.history(conv)).entries.at(-1);
  const sealed = { text: edit.stored.text, sender: ann.user, type: "edit", target: seq, seq: edit.seq };
  assert.equal(await openNotice(bob.store, { ...notice, sealed }, bob.session), "look again");
});

test("entries open that have expired on their way, so that the service refuses their own proofs", async (t) => {
  const [ann] = await people(t, "ann");
  const conv = await group(ann, []);
  for (const text of ["3", "4", "5", "6", "7"]) await ann.chat.send({ conv, text });
  const request = ({ type, seq }) => type === "proof" && !!seq && { type: "error", code: "invalid", retry: false };
  const tab = await device(t, ann.user, { store: ann.store, liar: { request } });
  for (const after of [6, 4, 3, 0]) assert.equal((await texts(tab, conv, { after })).at(-1), "7");
  assert.deepEqual(tab.liar.sent.filter(request), []); // asking for one would cost a round trip
});

test("a user has several reactions, also across keys", async (t) => {
  const [ann, bob] = await people(t, "ann", "bob");
  const conv = await group(ann, [bob]);
  const seq = await followReactionVectors(ann.chat, bob.chat, conv);
  await bob.chat.addReaction(conv, seq, "🚀");
  await ann.chat.alter(conv, { title: "A new key" });
  assert.equal((await bob.chat.addReaction(conv, seq, "🚀")).dup, true);
  await bob.chat.addReaction(conv, seq, "🎉");
  const reacted = async () => (await whoReacted(ann.chat, conv, seq, { limit: 2 })).who.map(({ text }) => text);
  assert.deepEqual(await reacted(), ["👍", "🚀", "🎉"]);
  await bob.chat.removeReaction(conv, seq, "🚀");
  assert.deepEqual(await reacted(), ["👍", "🎉"]);
});
