import type { Entry, Note } from "./protocol.js";
type Counts = NonNullable<Note["reactions"]>;
/** Returns whether two emoji are equal when variation selectors, which only some keyboards add, are ignored. */
export declare const sameReaction: (a?: string, b?: string) => boolean;
/** Returns all of the user's reactions to a message, oldest first. */
export declare const ownReactions: ({ own, own_others }?: Partial<Note>) => string[];
/** Returns a message's note after a `react` entry, which removes the sender's emoji `title` and then adds `text`. */
export declare function applyReaction(note: Note, { sender, title, text }: Entry, self: string): Note;
/** Returns the counts after adding `change` to that of an emoji. */
export declare function countReaction(counts: Counts, emoji: string | undefined, change: number): Counts;
export {};
