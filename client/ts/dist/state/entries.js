// Messages together with their notes, which summarize later edits, reactions, replies and the deletion.
import { applyToNote, latestRepliers } from "../content.js";
import { structureOf, threadOf } from "../message.js";
export const isMessage = ({ type, was }) => type === "message" || (type === "erased" && was === "message");
export const isErased = ({ type, note }) => type === "erased" || !!note?.erased;
export const isLiving = (entry) => isMessage(entry) && !isErased(entry);
/** Returns whether an entry changes the note of an earlier message. An edit of entry 1 changes the conversation's settings instead. */
export const changesMessage = ({ type, target = 0 }) => target > 0 && (type === "react" || type === "redact" || type === "message" || (type === "edit" && target > 1));
/** Returns the message that an entry changes. A reply changes the first message of its thread. */
export const subjectOf = (entry) => threadOf(entry) || entry.target;
/** Returns the entries of a page with their notes. */
export function withNotes({ entries, notes = [] }) {
    const of = new Map(notes.map((note) => [note.seq, note]));
    return entries.map((entry) => (of.has(entry.seq) ? { ...entry, note: of.get(entry.seq) } : entry));
}
/** Returns a message after the later entry `by`. */
export function noted(message, by, self) {
    const erased = by.type === "redact" && { text: "", title: JSON.stringify({ ...structureOf(message), preview: null }) };
    return { ...message, ...erased, note: applyToNote(message.note ?? { seq: message.seq }, by, self) };
}
/** Returns the first message of a thread after a reply was deleted. `left` are the remaining replies that are loaded. */
export function withoutReply(root, left) {
    const replies = Math.max(0, (root.note?.replies ?? 0) - 1);
    const repliers = left.length >= replies && { repliers: latestRepliers(left.map(({ sender }) => sender)) };
    return { ...root, note: { seq: root.seq, ...root.note, replies, ...repliers } };
}
/** Returns the conversation's latest entry if the row has all of it. */
export function entryOf({ last, msg_no }) {
    if (!last?.salt)
        return undefined;
    const { expires: _, ...fields } = last;
    return { ...fields, salt: last.salt, msg_no, type: "message" };
}
