import { ChatError } from "./errors.js";
import type { Ack, Attachment, Button, CallSummary, Data, Entry, LinkPreview, NewPoll, Source } from "./protocol.js";
import type { FileSource } from "./blob.js";
import type { UploadRecord } from "./media/file-upload.js";
/** A message to send with `Client.send`. Set exactly one of `conv` and `to`. */
export interface Message {
    /** The conversation to send to. */
    conv?: string;
    /** The recipient of a direct message. The first message creates the conversation. */
    to?: string;
    /** The message text. */
    text: string;
    /** The media type of `text`. The default is text/plain. */
    content_type?: string;
    /** The sequence number of the message to reply to. */
    target?: number;
    /** The users to notify, at most 50. See `mentionedUsers`. */
    mentions?: string[];
    /** Mentions all members (`all`) or the connected members (`here`). */
    everyone?: "all" | "here";
    /** Shows a reply only in its thread, not in the main timeline. Requires `target`. */
    only?: "thread";
    /** Up to 10 attached files. `text` may be empty if there is an attachment. */
    attachments?: Attachment[];
    /**
     * Files to upload and attach. They wait in the outbox, and later messages wait behind them. Photos and videos lose their GPS location, and
     * get a thumbnail in browsers. If a location cannot be removed, the message fails with the reason `file_location`. Requires a client from
     * `createClient`.
     */
    files?: FileSource[];
    /** The uploads of a message from `Tray.send`, which sets this. Display them with `attachmentsOf`. */
    uploads?: readonly UploadRecord[];
    /** Whether later messages overtake this one until its `uploads` have finished. `Tray.send` sets this. */
    background?: boolean;
    /**
     * A message to forward. The server copies it and records its author, and `text` must be empty. Forwarding to the user's
     * own ID saves the message.
     */
    forward?: Source;
    /**
     * A link in `text` for which the server should create a link preview; see `firstLink`. Requires the server feature
     * `previews`.
     */
    preview?: string;
    /** Custom data: a JSON object of up to 4,096 bytes. It is not available in private conversations. */
    data?: Data;
    /** Marks the message as unfinished until an edit without `more`. `stream` manages this flag. */
    more?: boolean;
    /** Up to 10 choices that the message offers. It is not available in private conversations. */
    buttons?: Button[];
    /** The value of a button of the message `target`. `clickButton` sets this. */
    click?: string;
    /** Shows a click in the conversation too, as an ordinary reply. */
    inline?: boolean;
    /** Makes the message a poll, with `text` as its question. It is not available in private conversations. */
    poll?: NewPoll;
    /** @deprecated It has no effect, because sending never marks anything as read. */
    keep_unread?: boolean;
    /**
     * The idempotency key, a UUID. Messages with the same ID are stored only once, even from different processes. Generated
     * by default.
     */
    id?: string;
    /** The ID of an earlier message from the same user that must be stored before this one. */
    after?: string;
    /**
     * The ID of the cluster that the sequence numbers in `target` and `forward` belong to. The default is `Client.cluster`.
     * If the server has been restored from a backup since then, the message fails with `conflict`.
     */
    cluster?: string;
}
/** The new content of a message, for `Client.editMessage`. */
export interface Revision {
    /** The new text. */
    text: string;
    /** The new mentions. By default, the message keeps its mentions. */
    mentions?: string[];
    /** A link in `text` for which the server should create a link preview. Private conversations ignore it. */
    preview?: string;
    /**
     * The new media type of `text`. By default, the message keeps its current type; in a private conversation, it returns to the type that it was sent with.
     */
    content_type?: string;
    /** The new custom data. By default, the message keeps its data. */
    data?: Data;
    /** Keeps a streamed message unfinished. */
    more?: boolean;
    /** The new buttons. An empty list removes them. By default, the message keeps its buttons. */
    buttons?: Button[];
}
/** A message in the outbox, with its delivery state. */
export interface Outgoing extends Message {
    /** The message's idempotency key. */
    id: string;
    /** When the message was queued, in Unix milliseconds on the server's clock. */
    time: number;
    /**
     * The delivery state. If the client has a storage, a `failed` message stays in the outbox until `Client.retry` or
     * `Client.discard`.
     */
    state: "waiting" | "sent" | "failed";
    /** Why the message failed, or why it is still waiting. */
    error?: ChatError;
    /** The server's acknowledgment, once the state is `sent`. */
    ack?: Ack;
    /** The share of `files` that has been uploaded, from 0 to 1. */
    progress?: number;
    /** The attachments that `files` became. */
    uploaded?: Attachment[];
    /** Set if the device could not store the message or its files, so that they are lost if the application closes before they are sent. */
    volatile?: boolean;
}
export declare const textRunes = 99999;
/** Throws for a message that any node would reject, before it is added to the outbox. */
export declare function checkMessage({ conv, to, text, attachments, files, uploads, forward, data, more }: Message): void;
/** The metadata of a message, as returned by {@link structureOf}. */
export interface Structure {
    /** The mentioned users. */
    mentions?: string[];
    /** The attached files. */
    attachments?: Attachment[];
    /** The thread's first message, if the entry's `target` is a later reply. */
    thread?: number;
    /** Set if the message mentions all members or the connected members. */
    everyone?: "all" | "here";
    /** The author and time of a forwarded message. Its location is included only if all readers can also read the original. */
    forward?: {
        sender: string;
        time: number;
        conv?: string;
        seq?: number;
        title?: string;
    };
    /** The link preview. The `preview` of a note or of a later edit replaces it. */
    preview?: LinkPreview;
    /** Set on an edit that changes only the link preview of a message that was never edited, or closes a poll. */
    as_sent?: boolean;
    /** The application's custom data. In an edit, it replaces the message's data. */
    data?: Data;
    /** Set while the message is being streamed, so that further edits will follow. */
    more?: boolean;
    /** Set on an edit that continues or finishes a streamed message. Do not label the message as edited. */
    streamed?: boolean;
    /** Set if the before-send webhook replaced the author's text. */
    rewritten?: boolean;
    /** The choices that the message offers. In an edit, they replace the message's buttons. */
    buttons?: Button[];
    /** The value of the button that this reply has clicked. */
    click?: string;
    /** Set if the message is a poll, whose `count` options are the last lines of its text. Read it with `pollOf`. */
    poll?: {
        count: number;
        multiple?: boolean;
    };
    /** Set on the edits of a poll from the one that has closed it. */
    poll_closed?: boolean;
    /** Set if the message records a call. The edit that ends the call adds its outcome, which the message's note then has too. */
    call?: CallSummary;
    /** The incoming webhook that posted the message. The request chooses `username` freely, so show it only next to `name`. */
    webhook?: {
        name: string;
        username?: string;
    };
    /** When the message was written, if an import appended it after newer entries. Read it with {@link writtenAt}. */
    original_time?: number;
    /**
     * Set if the server has put the content of the later entry `edit` in place of this entry's own. `body_hash` is the hash of what was sent,
     * from which the Merkle leaf is computed.
     */
    replaced?: {
        edit: number;
        body_hash: string;
    };
}
/** Parses the metadata of a message or edit from its `title` field. Returns an empty object for other entries. */
export declare function structureOf({ type, title }: Entry): Structure;
/** Returns whether an entry was imported from another chat system. It is history even if it arrives live: do not notify or reply. */
export declare const isImported: (entry: Entry) => boolean;
/** Returns the time to display for a message. It is the entry's `time`, unless an import appended the message after newer entries. */
export declare const writtenAt: (entry: Entry) => number;
/** Returns the first message of the thread that an entry replies in, or 0 if the entry is not a reply. */
export declare function threadOf(entry: Entry): number;
/** Returns the ID of the conversation that a message from `user` goes to. */
export declare function conversationOf({ conv, to }: Message, user: string): string;
/** Returns whether `conv` is the ID of a private (end-to-end encrypted) conversation. */
export declare const isPrivate: (conv: unknown) => boolean;
/** Returns the ID of the private (end-to-end encrypted) direct conversation between two users, given in either order. */
export declare const privateID: (a: string, b: string) => string;
/** Returns the ID of the unencrypted direct conversation between two users, given in either order. */
export declare function directID(a: string, b: string): string;
/** Returns whether an unsent message appears outside its thread. A failed one does, because the user may never open the thread again. */
export declare const showsOutside: ({ only, state }: Outgoing) => boolean;
