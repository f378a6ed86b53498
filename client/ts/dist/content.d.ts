import type { Data, Entry, LinkPreview, Note } from "./protocol.js";
/** The current content of a message, after its latest edit. */
export interface Content {
    /** The latest text. It is empty if the message was deleted. */
    text: string;
    /** The media type of `text`. The default is text/plain. */
    content_type?: string;
    /** The application's custom data. */
    data?: Data;
    /** The link preview. */
    preview?: LinkPreview;
    /** The time of the message or of its latest edit, in Unix milliseconds. */
    updated: number;
    /** The author changed the message after finishing it. The updates of a streamed message do not count. */
    edited: boolean;
    /** The message is being streamed, and its author has not finished it. */
    more: boolean;
    /** The message was deleted. */
    deleted: boolean;
}
/** Returns the current content of a message. `note` is the message's note from a page of history, if it has one. */
export declare function contentOf(message: Entry, note?: Note): Content;
/** Returns the last three different users among the senders of a thread's replies. */
export declare const latestRepliers: (senders: string[]) => string[];
/** Returns a message's note after a later entry: an edit of the message, its deletion, a reaction to it, or a reply in its thread. */
export declare function applyToNote(note: Note, entry: Entry, self: string): Note;
