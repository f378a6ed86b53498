import assert from "node:assert/strict";
import { test } from "node:test";
import { MessageLog } from "../static/sdk/state/log.js";

const message = (seq, more) => ({ seq, msg_no: seq, type: "message", sender: "bob", ...more });

function logOf(entries) {
  const log = new MessageLog(null, "ann");
  log.begin({ entries, head: entries.length });
  return log;
}

for (const reading of [null, { seq: 1 }, { seq: 1000 }]) {
  test(`a log stays small and keeps the reader's place at ${reading?.seq ?? "the newest"}`, () => {
    const log = logOf([message(1)]);
    log.reading = reading;
    for (let seq = 2; seq <= 10_000; seq++) log.append([message(seq)]);
    assert.ok(log.entries.length <= 1200 && log.newest.entries.length <= 1200);
    assert.ok(log.entries.some(({ seq }) => seq === (reading?.seq ?? 10_000)));
    assert.equal(log.countAfter(message(1)), 9999);
  });
}

test("a deleted answer counts neither as new nor in its thread", () => {
  const log = logOf([message(1), message(2, { target: 1, time: 5 }), message(3, { target: 1, sender: "cas", time: 5 })]);
  log.append([{ seq: 4, type: "redact", target: 3 }]);
  assert.deepEqual(log.find(1).note, { seq: 1, replies: 1, replied: 5, repliers: ["bob"] });
  assert.equal(log.countAfter(message(1)), 1);
});

test("a page for a run that is not shown any more still tells, so that the new run gets its own", async () => {
  let answer;
  const log = new MessageLog(() => new Promise((done) => (answer = done)), "ann");
  log.begin({ entries: [message(5)], head: 5, more: true });
  const loading = log.loadOlder();
  log.begin({ entries: [message(9)], head: 9, more: true });
  const { version } = log;
  answer({ entries: [message(4)], more: true });
  await loading;
  assert.deepEqual(log.entries, [message(9)]);
  assert.ok(log.version > version);
});

test("a page is requested and added once, in whichever microtask it is requested again", async () => {
  for (let microtasks = 0; microtasks < 10; microtasks++) {
    const requested = [];
    const log = new MessageLog(async ({ before }) => {
      requested.push(before);
      return { entries: [message(before - 1)], more: true };
    }, "ann");
    log.begin({ entries: [message(5)], head: 5, more: true });
    const first = log.loadOlder();
    for (let i = 0; i < microtasks; i++) await Promise.resolve();
    await Promise.all([first, log.loadOlder()]);
    assert.deepEqual(log.entries.map(({ seq }) => seq), requested.length === 1 ? [4, 5] : [3, 4, 5]);
  }
});

test("an older page leaves no gap if live entries have pushed out the start of the log meanwhile", async () => {
  const log = new MessageLog(async ({ before }) => ({ entries: [message(before - 1)], more: true }), "ann");
  log.begin({ entries: [message(5)], head: 5, more: true });
  const loading = log.loadOlder();
  log.append(Array.from({ length: 400 }, (_, i) => message(6 + i)));
  await loading;
  await log.loadOlder();
  assert.deepEqual(log.entries.map(({ seq }) => seq), Array.from({ length: 301 }, (_, i) => 105 + i));
});

test("thread-only answers are counted and not kept, also when they come erased", () => {
  const log = new MessageLog(null, "ann", ({ only }) => !only);
  const answer = { type: "message", sender: "bob", target: 1, only: "thread" };
  const deletion = { type: "redact", title: '{"thread":1}' };
  log.begin({ entries: [{ seq: 1, type: "message", sender: "ann" }], head: 1 });
  log.append([{ ...answer, seq: 2 }, { ...answer, seq: 3 }, { ...deletion, seq: 4, target: 3 }]);
  log.append([{ ...answer, seq: 5, type: "erased", was: "message" }, { ...deletion, seq: 6, target: 5 }]);
  assert.deepEqual(log.entries.map(({ seq }) => seq), [1, 4, 6]);
  assert.equal(log.find(1).note.replies, 1);
});

test("a page that was asked for early is shown only if it has the entry and is not outdated", async () => {
  const page = (text, from, head) => ({ entries: [message(from, { text })], from, to: from, head });
  const locked = { ...page("", 3, 90), entries: [message(3, { text: "", unreadable: "locked" })] };
  const unusable = [page("early", 3, 89), page("early", 4, 90), locked, undefined];
  for (const [early, want] of [[page("early", 3, 90), "early"], ...unusable.map((one) => [one, "anew"])]) {
    const log = new MessageLog(async () => page("anew", 3, 90), "ann");
    log.begin({ entries: [message(90)], head: 90, more: true });
    await log.show(3, Promise.resolve(early));
    assert.equal(log.entries[0].text, want);
  }
});

test("a log that follows the newest messages has a constant size, and reactions do not push its messages out", () => {
  const log = logOf([message(1)]);
  for (let seq = 2; seq <= 2600; seq++) {
    log.append([message(seq)]);
    assert.equal(log.entries.length, Math.min(seq, 300));
  }
  for (let seq = 2601; seq <= 3000; seq++) log.append([{ seq, type: "react", target: 2600, text: "👍" }]);
  assert.equal(log.entries[0].seq, 2301);
});

test("after a skip, a log is replaced without losing the reader's place", async () => {
  const log = logOf([message(1)]);
  log.append([{ type: "skip", seq: 8 }, message(9), { type: "skip", seq: 100 }]);
  for (const own of [message(5), message(9)]) log.insert(own);
  assert.deepEqual([log.entries.map(({ seq }) => seq), log.high], [[1, 5, 9], 100]);

  log.reading = { seq: 9 };
  log.read = async ({ around }) => ({ entries: [message(around - 1), message(around)], notes: [{ seq: around, erased: true }] });
  log.begin({ entries: [message(100)], head: 100, more: true });
  assert.ok(log.shown.partial && !log.newest.partial);
  await log.show(9);
  assert.ok(!log.shown.partial && log.find(8) && log.find(9).note.erased);
});

test("a reaction counts once, whether an older page is ahead of the live entries or behind them", async () => {
  const reaction = { seq: 6, type: "react", target: 4, text: "👍" };
  const counted = [{ text: "👍", count: 1 }];
  for (const head of [5, 6]) {
    for (const early of [true, false]) {
      const notes = head === 6 ? [{ seq: 4, reactions: counted }] : [];
      const log = new MessageLog(async () => ({ entries: [message(4)], notes, head, from: 4 }), "ann");
      log.begin({ entries: [message(5)], head: 5, more: true });
      const loading = log.loadOlder();
      if (early) log.append([reaction]);
      await loading;
      log.append([reaction]);
      assert.deepEqual(log.find(4).note.reactions, counted);
    }
  }
});

test("a stored page has nothing of a deleted message", () => {
  const log = logOf([message(1), message(2, { text: "secret", title: '{"attachments":[{"name":"secret.jpg"}]}' })]);
  log.append([{ seq: 3, type: "edit", target: 2, text: "secret too" }, { seq: 4, type: "redact", target: 2 }]);
  assert.doesNotMatch(JSON.stringify(log.page()), /secret/);
});
