import type { Note } from "../protocol.js";
import type { Conversation } from "./conversation.js";
/** Returns all emoji that members can react with. */
export type EmojiTable = () => Promise<string[]>;
export declare class Reactions {
    private readonly of;
    private readonly table;
    private readonly known;
    constructor(of: Conversation, table: EmojiTable | undefined);
    /** Returns whether other clients can recover this emoji from its tag. */
    isKnown(emoji: string): Promise<boolean>;
    learn(target: number, tag: string, emoji: string): void;
    /** Forgets failed lookups after new keys have become available. */
    tryAgain(): void;
    /** Returns the emoji for each reaction tag of a message, or "" if none matches. */
    emojiOf(target: number, tags: (string | undefined)[]): Promise<string[]>;
    /** Decrypts the reactions of a note. It merges the counts, because an emoji has a different tag under each key. */
    ofNote({ seq, reactions, own, own_others }: Note): Promise<Pick<Note, "reactions" | "own" | "own_others">>;
    /** Returns the tags under which the user has an emoji, given the note as the server sent it. `Client.react` can cause more than one. */
    ownTags(note: Note, emoji: string): Promise<string[]>;
    /** Returns the keys under which members may have reacted to a message. */
    private keysFor;
}
