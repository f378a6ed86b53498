// Sends the requests in client/testdata/reactions.json, which the Go SDK's tests send too.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { ownReactions, timelineOf } from "../dist/index.js";

const { steps } = JSON.parse(readFileSync(process.env.CHATNODE_REACTION_VECTORS ?? new URL("../../testdata/reactions.json", import.meta.url), "utf8"));
const methods = { add: "addReaction", remove: "removeReaction", "": "react" };

/**
 * Checks bob's live timeline and a new page after each request, and returns the message's sequence number.
 * @param {import("../dist/index.js").Client} ann @param {import("../dist/index.js").Client} bob @param {string} conv
 */
export async function followReactionVectors(ann, bob, conv) {
  const { seq } = await ann.send({ conv, text: "vote" });
  await ann.react(conv, seq, "👍");
  const timeline = timelineOf(bob, conv);
  let changed;
  const stop = timeline.subscribe(() => changed?.());
  for (const step of steps) {
    await bob[methods[step.action]](conv, seq, step.text);
    const next = await ann.send({ conv, text: "next" });
    while (timeline.getSnapshot().messages.at(-1)?.seq !== next.seq) await new Promise((resolve) => (changed = resolve));
    const [live] = timeline.getSnapshot().messages;
    const [note] = (await bob.history(conv, { view: "messages" })).notes;
    assert.deepEqual({ ...step, own: ownReactions(note).join(" "), counts: note.reactions.map(({ text, count }) => `${text} ${count}`).join(" ") }, step);
    assert.deepEqual([live.reactions, live.own, live.ownReactions], [note.reactions, note.own, ownReactions(note)]);
  }
  stop();
  return seq;
}
