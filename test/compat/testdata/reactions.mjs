// Does the same as reactions/main.go with the TypeScript SDK of a release, and finally verifies the history.
// Usage: reactions.mjs SDK ADDRESS TOKEN
import assert from "node:assert/strict";
import { createInterface } from "node:readline";

const [sdk, address, token] = process.argv.slice(2);
const { connect, timelineOf } = await import(sdk);
const chat = connect(address, { token });
const timeline = timelineOf(chat, "votes");
let changed;
timeline.subscribe(() => changed?.());
for await (const line of createInterface({ input: process.stdin })) {
  if (line !== "-") await chat.react("votes", 2, line);
  const next = await chat.send({ conv: "votes", text: "next" });
  while (timeline.getSnapshot().messages.at(-1)?.seq !== next.seq) await new Promise((resolve) => (changed = resolve));
  const [live] = timeline.getSnapshot().messages;
  const [read] = (await chat.history("votes", { view: "messages" })).notes;
  assert.deepEqual([live.reactions, live.own], [read.reactions, read.own]);
  process.stdout.write(`own=${live.own ?? ""}\n`);
}
const history = chat.verify("votes");
while (history.state !== "verified") await chat.info("votes");
await history.check((await chat.history("votes", { limit: 200 })).entries);
history.close();
chat.close();
