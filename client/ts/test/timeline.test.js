// Custom data, streamed messages and the timeline, against real nodes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ChatError, resumeStream, stream, timelineOf } from "../dist/index.js";
import { client, fresh } from "./nodes.js";
import { followReactionVectors } from "./reaction-vectors.js";

async function room(t) {
  const [ann, bob, conv] = [client(t, "ann"), client(t, "bob"), fresh("timeline")];
  await ann.create({ conv, kind: "group", members: [{ user: "bob", role: "writer" }] });
  const timeline = timelineOf(bob, conv);
  /** Subscribes to the timeline until the end of the test, and resolves with the first snapshot that satisfies `ready`. */
  const until = (ready) =>
    new Promise((resolve) => {
      const check = () => ready(timeline.getSnapshot()) && resolve(timeline.getSnapshot());
      t.after(timeline.subscribe(check));
      check();
    });
  return { ann, bob, conv, timeline, until };
}

test("a timeline applies changes, loads older messages and is shared", async (t) => {
  const { ann, bob, conv, timeline, until } = await room(t);
  const acks = await Promise.all(Array.from({ length: 60 }, (_, i) => ann.send({ conv, text: `m${i}`, data: { i } })));
  const [first, last] = [acks[0].seq, acks.at(-1).seq];
  await ann.react(conv, first, "👍");
  const loaded = await until(({ status }) => status === "live");
  assert.equal(timelineOf(bob, conv), timeline);
  assert.equal(timeline.getSnapshot(), loaded);
  assert.deepEqual([loaded.messages.length, loaded.hasOlder], [50, true]);

  await Promise.all([bob.react(conv, first, "👍"), timeline.loadOlder(), timeline.loadOlder()]);
  await ann.editMessage(conv, last, { text: "*new*", content_type: "text/markdown", data: { paid: true } });
  await ann.edit(conv, last, "*newer*");
  const reply = await ann.send({ conv, text: "in the thread", target: first, only: "thread" });
  await until(({ messages }) => messages[0]?.replies === 1);
  await ann.erase(conv, reply.seq);
  await ann.erase(conv, first + 1);
  const { messages, hasOlder } = await until(({ messages }) => messages[1]?.deleted);
  assert.deepEqual([messages.length, hasOlder], [60, false]);
  assert.deepEqual([messages[0].reactions, messages[0].own, messages[0].replies], [[{ text: "👍", count: 2 }], "👍", 0]);
  assert.deepEqual([messages[1].text, messages[1].data, messages[1].entry], ["", undefined, undefined]);
  const { text, content_type, data, edited } = messages.at(-1);
  assert.deepEqual({ text, content_type, data, edited }, { text: "*newer*", content_type: "text/markdown", data: { paid: true }, edited: true });
  assert.equal(messages[20], loaded.messages[10], "an unchanged message keeps its identity");

  timeline.reload();
  const reloaded = (await until(({ status }) => status === "live")).messages.at(-1);
  assert.equal(reloaded.entry.text, "*newer*", "the server no longer returns the text that was sent");
  assert.deepEqual({ ...reloaded, entry: messages.at(-1).entry }, messages.at(-1));
  await ann.members(conv, [{ user: "bob", role: "none" }]);
  const removed = await until(({ status }) => status === "failed");
  assert.deepEqual([removed.error.code, removed.messages], ["not_found", []]);
});

test("a timeline survives an immediate resubscription, and releases its subscription at the end", async (t) => {
  const { bob, conv, timeline } = await room(t);
  let unsubscribe;
  await new Promise((resolve) => (unsubscribe = timeline.subscribe(() => timeline.getSnapshot().status === "live" && resolve())));
  unsubscribe();
  unsubscribe = timeline.subscribe(() => {});
  await Promise.resolve();
  assert.equal(timeline.getSnapshot().status, "live");
  unsubscribe();
  await Promise.resolve();
  bob.subscribe(conv).close();
});

test("a stream grows, is left unfinished by a failing source, and can be resumed", async (t) => {
  const { ann, conv, until } = await room(t);
  async function* tokens() {
    yield "Tea \ud83c";
    await until(({ messages }) => messages[0]?.text === "Tea " && messages[0].more);
    yield "\udf75 is";
    throw new Error("the model has failed");
  }
  await assert.rejects(stream(ann, { conv }, tokens()), /the model has failed/);
  const [{ seq, text, more }] = (await until(({ messages }) => messages[0].text === "Tea 🍵 is")).messages;
  assert.equal(more, true);
  await resumeStream(ann, { conv, seq, text }, [" ready", "."]);
  const [finished] = (await until(({ messages }) => !messages[0].more)).messages;
  assert.deepEqual([finished.text, finished.edited, finished.interrupted], ["Tea 🍵 is ready.", false, false]);
  await assert.rejects(stream(ann, { conv }, []), { code: "invalid" });
  await assert.rejects(stream(ann, { conv }, ["late"], { signal: AbortSignal.abort() }), { code: "canceled" });
});

test("oversized data is an error", async (t) => {
  const { ann, conv } = await room(t);
  await assert.rejects(ann.send({ conv, text: "hi", data: { a: "x".repeat(4096) } }), { code: "too_large", message: /limit is 4096 bytes/ });
});

test("a user has several reactions", async (t) => {
  const { ann, bob, conv } = await room(t);
  await followReactionVectors(ann, bob, conv);
});

/** Returns the reads that a client makes, and lets `answer` replace the responses to those that are not linearizable. */
function spyOnReads(chat, answer = (_, response) => response) {
  const reads = [];
  const request = chat.request.bind(chat);
  chat.request = async (frame) => {
    if (["history", "info", "proof"].includes(frame.type)) reads.push(`${frame.type} ${frame.level ?? "linearizable"}`);
    const response = await request(frame);
    return frame.level ? answer(frame, response) : response;
  };
  return reads;
}

test("opening and verifying a conversation needs no linearizable read except the subscription", async (t) => {
  const { ann, bob, conv, until } = await room(t);
  await ann.send({ conv, text: "hello" });
  await bob.info(conv); // the leader has applied the message
  const reads = spyOnReads(bob);
  await until(({ status, info }) => status === "live" && info);
  await new Promise((resolve) => {
    const history = bob.verify(conv, () => history.state === "verified" && resolve(history.close()));
  });
  // A replica that is behind refers the client to the leader.
  assert.deepEqual(reads.filter((read) => read.endsWith("linearizable")), []);
  assert.ok(reads.includes("info stale") && reads.includes("proof stale"), reads.join());
});

const outdatedLeaders = {
  "does not know the conversation": () => Promise.reject(new ChatError("not_found", "no such conversation")),
  "lacks the latest message": ({ type }, response) =>
    type === "history" ? { ...response, entries: response.entries.slice(0, 1), to: 1, head: 1 } : { ...response, title: "old", head: 0 },
};
for (const [fault, answer] of Object.entries(outdatedLeaders)) {
  test(`a timeline is complete although the leader ${fault}`, async (t) => {
    const { ann, bob, conv, until } = await room(t);
    await ann.send({ conv, text: "hello" });
    spyOnReads(bob, answer);
    const { messages, info } = await until((state) => state.status === "failed" || (state.messages.length && state.info));
    assert.deepEqual([messages.map(({ text }) => text), info.title], [["hello"], undefined]);
  });
}

test("verification covers the delivered entries although the leader lacks them", async (t) => {
  const { ann, bob, conv, until } = await room(t);
  const { seq } = await ann.send({ conv, text: "hello" });
  await until(({ messages }) => messages.length);
  const [first] = (await bob.history(conv)).entries;
  spyOnReads(bob, ({ type }, response) => (type === "history" ? { ...response, entries: [first], head: 1 } : response));
  const history = await new Promise((resolve) => {
    const started = bob.verify(conv, () => started.state === "verified" && resolve(started));
  });
  assert.equal(history.root.size, seq);
  history.close();
});
