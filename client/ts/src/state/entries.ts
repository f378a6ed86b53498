// Messages together with their notes, which summarize later edits, reactions, replies and the deletion.
import { applyToNote, latestRepliers } from "../content.js";
import { structureOf, threadOf } from "../message.js";
import type { Entry, FeedRow, Note, Page } from "../protocol.js";

/** An entry with its note, if it has one. */
export interface Noted extends Entry {
  note?: Note;
  /** Why an encrypted entry has no text. */
  unreadable?: string;
}

/** A page whose entries may already have their notes. */
export type NotedPage = Omit<Page, "conv" | "entries"> & { entries: Noted[] };

export const isMessage = ({ type, was }: Entry): boolean => type === "message" || (type === "erased" && was === "message");
export const isErased = ({ type, note }: Noted): boolean => type === "erased" || !!note?.erased;
export const isLiving = (entry: Noted): boolean => isMessage(entry) && !isErased(entry);

/** Returns whether an entry changes the note of an earlier message. An edit of entry 1 changes the conversation's settings instead. */
export const changesMessage = ({ type, target = 0 }: Entry): boolean =>
  target > 0 && (type === "react" || type === "redact" || type === "message" || (type === "edit" && target > 1));

/** Returns the message that an entry changes. A reply changes the first message of its thread. */
export const subjectOf = (entry: Entry): number => threadOf(entry) || entry.target!;

/** Returns the entries of a page with their notes. */
export function withNotes({ entries, notes = [] }: NotedPage): Noted[] {
  const of = new Map(notes.map((note) => [note.seq, note]));
  return entries.map((entry) => (of.has(entry.seq) ? { ...entry, note: of.get(entry.seq) } : entry));
}

/** Returns a message after the later entry `by`. */
export function noted(message: Noted, by: Entry, self: string): Noted {
  const erased = by.type === "redact" && { text: "", title: JSON.stringify({ ...structureOf(message), preview: null }) };
  return { ...message, ...erased, note: applyToNote(message.note ?? { seq: message.seq }, by, self) };
}

/** Returns the first message of a thread after a reply was deleted. `left` are the remaining replies that are loaded. */
export function withoutReply(root: Noted, left: Entry[]): Noted {
  const replies = Math.max(0, (root.note?.replies ?? 0) - 1);
  const repliers = left.length >= replies && { repliers: latestRepliers(left.map(({ sender }) => sender)) };
  return { ...root, note: { seq: root.seq, ...root.note, replies, ...repliers } };
}

/** Returns the conversation's latest entry if the row has all of it. */
export function entryOf({ last, msg_no }: FeedRow): Noted | undefined {
  if (!last?.salt) return undefined;
  const { expires: _, ...fields } = last;
  return { ...fields, salt: last.salt, msg_no, type: "message" };
}
