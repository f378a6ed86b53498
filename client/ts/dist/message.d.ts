import { ChatError } from "./errors.js";
import type { Ack, Attachment, Entry, LinkPreview, Source } from "./protocol.js";
/** A text for a conversation, or for a user: then the first one makes the direct conversation. */
export interface Message {
    conv?: string;
    to?: string;
    text: string;
    content_type?: string;
    /** The seq of the message that this one answers. */
    target?: number;
    /** Users who are told of it. */
    mentions?: string[];
    /** Mentions all members, or those who are connected. This and `only` need the feature `notify`. */
    everyone?: "all" | "here";
    /** With `target`: the answer shows in its thread only. */
    only?: "thread";
    /** Files that belong to it, at most 10. With one the text may be empty. */
    attachments?: Attachment[];
    /** A message that the node copies, with its author; the text is then empty. Needs the feature `forward`. To the user's own id it is saved. */
    forward?: Source;
    /** A link in the text that gets a preview, such as `firstLink` finds. Needs the feature `previews`. */
    preview?: string;
    /** Makes repeated calls append once, also from another program. Drawn when absent. */
    id?: string;
    /** The id of an own message that has to be in the log before this one. */
    after?: string;
    /** Whose numbers `target` and `forward` are; by default the client's `cluster`. When another one answers, such a message fails with `conflict`. */
    cluster?: string;
}
/** A message on its way, as a page shows it. */
export interface Outgoing extends Message {
    id: string;
    /** When it was written, by the service's clock. */
    time: number;
    /** `waiting` until the service has it. A `failed` one stays until `retry` or `discard`. */
    state: "waiting" | "sent" | "failed";
    /** Why it failed, or why it still waits. */
    error?: ChatError;
    ack?: Ack;
}
/** Refuses what no node would take, before it gets a place in the outbox. */
export declare function checkMessage({ conv, to, text, attachments, forward }: Message): void;
/** What a message has besides its text. */
export interface Structure {
    mentions?: string[];
    attachments?: Attachment[];
    /** The message that began the thread, where the target only continues it. */
    thread?: number;
    everyone?: "all" | "here";
    /** Who wrote the text of a forward, and when. Where, only if the readers can read it there. */
    forward?: {
        sender: string;
        time: number;
        conv?: string;
        seq?: number;
        title?: string;
    };
    /** The `preview` of a note, or of a later edit, replaces it. */
    preview?: LinkPreview;
    /** Of an edit that changes only the preview of a message which was never edited. */
    as_sent?: boolean;
}
export declare function structureOf({ type, title }: Entry): Structure;
/** The message that began the thread which an entry answers in; 0 when it answers nothing. */
export declare function threadOf(entry: Entry): number;
/** The id of the conversation that user's message goes to. */
export declare function conversationOf({ conv, to }: Message, user: string): string;
/** Whether an id is that of a private conversation, which only its members can read. */
export declare const isPrivate: (conv: unknown) => boolean;
/** The id of the private conversation of two users. */
export declare const privateID: (a: string, b: string) => string;
/** The id of the direct conversation of two users. */
export declare function directID(a: string, b: string): string;
