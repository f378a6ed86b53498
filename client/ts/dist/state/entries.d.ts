import type { Entry, FeedRow, Note, Page } from "../protocol.js";
/** An entry with its note, if it has one. */
export interface Noted extends Entry {
    note?: Note;
    /** Why an encrypted entry has no text. */
    unreadable?: string;
}
/** A page whose entries may already have their notes. */
export type NotedPage = Omit<Page, "conv" | "entries"> & {
    entries: Noted[];
};
export declare const isMessage: ({ type, was }: Entry) => boolean;
export declare const isErased: ({ type, note }: Noted) => boolean;
export declare const isLiving: (entry: Noted) => boolean;
/** Returns whether an entry changes the note of an earlier message. An edit of entry 1 changes the conversation's settings instead. */
export declare const changesMessage: ({ type, target }: Entry) => boolean;
/** Returns the message that an entry changes. A reply changes the first message of its thread. */
export declare const subjectOf: (entry: Entry) => number;
/** Returns the entries of a page with their notes. */
export declare function withNotes({ entries, notes }: NotedPage): Noted[];
/** Returns a message after the later entry `by`. */
export declare function noted(message: Noted, by: Entry, self: string): Noted;
/** Returns the first message of a thread after a reply was deleted. `left` are the remaining replies that are loaded. */
export declare function withoutReply(root: Noted, left: Entry[]): Noted;
/** Returns the conversation's latest entry if the row has all of it. */
export declare function entryOf({ last, msg_no }: FeedRow): Noted | undefined;
