// What the user interfaces share about buttons and polls.
import type { Client } from "../client.js";
import { clickButton, type Poll, type PollOption } from "../controls.js";
import type { Button, NewPoll } from "../protocol.js";
import { perClient } from "../state/store.js";

export { hasPolls } from "./has-polls.js";

export const pollOptionsMax = 10;
export const pollOptionLengthMax = 200;
const repeatAfter = 2000; // ms

const recentOf = /* @__PURE__ */ perClient(() => new Set<string>());

/**
 * Clicks a button, unless a click on that message is still unsent or has only just been sent. Resolves to whether the click was stored. The
 * outbox reports a failure.
 */
export async function pressButton(client: Client, conv: string, seq: number, button: Button): Promise<boolean> {
  const recent = recentOf(client);
  const key = `${conv} ${seq} ${button.value}`;
  if (recent.has(key) || client.outbox().some((one) => one.click && one.state === "waiting" && one.conv === conv && one.target === seq)) return false;
  recent.add(key);
  setTimeout(() => recent.delete(key), repeatAfter);
  return clickButton(client, conv, seq, button).then(() => true, () => false);
}

/** Votes for an option, or withdraws the user's vote for it. */
export const toggleVote = (client: Client, conv: string, seq: number, { reaction, own }: PollOption): Promise<unknown> =>
  own ? client.removeReaction(conv, seq, reaction) : client.addReaction(conv, seq, reaction);

export const totalVotes = ({ options }: Poll): number => options.reduce((sum, { votes }) => sum + votes, 0);

/** Returns the fields that a form shows: those that the user has filled, and an empty one for the next option. */
export function optionFields(typed: readonly string[]): string[] {
  const last = typed.reduce((found, text, i) => (text ? i : found), 0);
  return Array.from({ length: Math.min(last + 2, pollOptionsMax) }, (_, i) => typed[i] ?? "");
}

/** Returns the message for a filled form, or undefined if that lacks the question or a second option. Repeated options count once. */
export function pollMessage(question: string, typed: readonly string[], multiple: boolean): { text: string; poll: NewPoll } | undefined {
  const lines = typed.map((text) => text.replace(/\p{Bidi_C}/gu, "").replace(/[\s\p{Cc}]+/gu, " ").trim());
  const options = [...new Set(lines)].filter(Boolean);
  return question.trim() && options.length > 1 ? { text: question.trim(), poll: { options, multiple } } : undefined;
}
