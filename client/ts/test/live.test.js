import assert from "node:assert/strict";
import { test } from "node:test";
import { WebSocket } from "ws";
import { client } from "./nodes.js";

async function until(done) {
  while (!done()) await new Promise((resolve) => setTimeout(resolve, 5));
}

test("entries and skips of a live subscription cover every seq once", async (t) => {
  const host = client(t, "hal");
  const viewer = client(t, "vera");
  const { conv } = await host.create({ kind: "channel" });
  await host.alter(conv, { open: true });
  await host.send({ conv, text: "before anybody watches, so no node has it at hand" });

  const covered = [];
  let skips = 0;
  const subscription = viewer.subscribe(conv, {
    from: 1,
    live: true,
    entries: (entries) => covered.push(...entries.map((e) => e.seq)),
    skipped: (from, to) => {
      skips++;
      for (let seq = from; seq <= to; seq++) covered.push(seq);
    },
  });
  await until(() => subscription.current);
  assert.ok(skips > 0);

  const acks = await Promise.all(Array.from({ length: 100 }, (_, i) => host.send({ conv, text: `message ${i}` })));
  const last = acks.at(-1).seq;
  await until(() => subscription.next > last);
  assert.deepEqual(covered, Array.from({ length: last }, (_, i) => i + 1));
});

// The connection to a real node receives every batch of entries twice. The application must still get each entry once.
test("repeated entries are delivered once", async (t) => {
  class Repeating extends WebSocket {
    emit(event, ...args) {
      const handled = super.emit(event, ...args);
      if (event !== "message") return handled;
      const entries = [JSON.parse(String(args[0]))].flat().filter(({ type }) => type === "entries");
      if (entries.length > 0) super.emit(event, Buffer.from(JSON.stringify(entries)), false);
      return handled;
    }
  }
  const chat = client(t, "hal", { WebSocket: Repeating });
  const { conv } = await chat.create({ kind: "group" });
  const seqs = [];
  for await (const { seq } of chat.subscribe(conv, { from: 1 })) {
    seqs.push(seq);
    if (seqs.length === 4) break;
    await chat.send({ conv, text: `after ${seq}` });
  }
  assert.deepEqual(seqs, [1, 2, 3, 4]);
});
