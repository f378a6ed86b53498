import { structureOf } from "../message.js";
import { perClient } from "../state/store.js";
import { requireConnection } from "./connected.js";
export const pollOptionsMax = 10;
export const pollOptionLengthMax = 200;
const repeatAfter = 2000; // ms
const repliesSearched = 200; // the most that one page can have
const recentOf = /* @__PURE__ */ perClient(() => new Set());
/** Returns the value of the user's click on a message, while that click is in the outbox. */
export const unsentClick = (client, conv, seq) => client.outbox(conv).find(({ click, state, target }) => click && state === "waiting" && target === seq)?.click;
/** Returns the value of the user's last click among the latest replies to a message. */
export async function readOwnClick(client, conv, seq) {
    const { entries, notes = [] } = await client.history(conv, { view: "thread", target: seq, limit: repliesSearched });
    const deleted = new Set(notes.filter(({ erased }) => erased).map((note) => note.seq));
    const own = entries.filter((entry) => entry.sender === client.user && entry.target === seq && !deleted.has(entry.seq));
    return own.map((entry) => structureOf(entry).click).filter(Boolean).at(-1);
}
/**
 * Clicks a button, unless a click on that message is still unsent or has only just been sent. Resolves to whether the click was stored. The
 * outbox reports a failure. With `inline`, the click also appears in the conversation, if the server can do that.
 */
export async function pressButton(client, conv, seq, button, inline = false) {
    const recent = recentOf(client);
    const key = `${conv} ${seq} ${button.value}`;
    if (recent.has(key) || unsentClick(client, conv, seq))
        return false;
    recent.add(key);
    setTimeout(() => recent.delete(key), repeatAfter);
    const click = { conv, target: seq, text: button.label, click: button.value };
    return client.send(inline ? { ...click, inline } : { ...click, only: "thread" }).then(() => true, () => false);
}
/** Votes for an option, or withdraws the user's vote for it. */
export async function toggleVote(client, conv, seq, { reaction, own }) {
    await requireConnection(client);
    await (own ? client.removeReaction(conv, seq, reaction) : client.addReaction(conv, seq, reaction));
}
/** Returns whether the user may close a poll. `moderates` says whether they may delete other users' messages. */
export const mayClosePoll = (client, author, moderates) => author === client.user || moderates;
export const totalVotes = ({ options }) => options.reduce((sum, { votes }) => sum + votes, 0);
/** Returns the fields that a form shows: those that the user has filled, and an empty one for the next option. */
export function optionFields(typed) {
    const last = typed.reduce((found, text, i) => (text ? i : found), 0);
    return Array.from({ length: Math.min(last + 2, pollOptionsMax) }, (_, i) => typed[i] ?? "");
}
/** Returns the message for a filled form, or undefined if that lacks the question or a second option. Repeated options count once. */
export function pollMessage(question, typed, multiple) {
    const lines = typed.map((text) => text.replace(/\p{Bidi_C}/gu, "").replace(/[\s\p{Cc}]+/gu, " ").trim());
    const options = [...new Set(lines)].filter(Boolean);
    return question.trim() && options.length > 1 ? { text: question.trim(), poll: { options, multiple } } : undefined;
}
