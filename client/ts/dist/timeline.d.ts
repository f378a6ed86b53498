import type { Client } from "./client.js";
import { type Content } from "./content.js";
import { type ChatError } from "./errors.js";
import type { Attachment, Entry } from "./protocol.js";
/** A message in its current state. The object is replaced whenever the message changes, so it can be compared by identity. */
export interface TimelineMessage extends Content {
    /** The message's sequence number. */
    seq: number;
    /** The ID that the sender gave the message. It matches the `id` of a message in `Client.outbox`. */
    id?: string;
    /** The author's user ID. */
    sender: string;
    /** When the message was written, in Unix milliseconds. An imported message can be older than the one before it. */
    time: number;
    /** The sequence number of the message that this one replies to. */
    target?: number;
    /** The attached files. */
    attachments: Attachment[];
    /** The number of users who reacted with each emoji. */
    reactions: {
        text: string;
        count: number;
    }[];
    /** The reaction that `Client.react` would replace. */
    own?: string;
    /** All of the user's own reactions, oldest first. Timelines always set it. */
    ownReactions?: string[];
    /** The number of replies in the thread that this message started. */
    replies: number;
    /** The message is unfinished and has had no update for a minute. */
    interrupted: boolean;
    /** The message as it was sent, unless it was deleted. */
    entry?: Entry;
}
/** A snapshot of a {@link Timeline}. It never changes. */
export interface TimelineState {
    /** `loading` until the first page has arrived, then `live`. The timeline is `failed` if it has stopped with an error. */
    status: "loading" | "live" | "failed";
    /** The messages, oldest first. */
    messages: readonly TimelineMessage[];
    /** Whether {@link Timeline.loadOlder} may find more messages. */
    hasOlder: boolean;
    /** Whether {@link Timeline.loadOlder} is waiting for the server. */
    loadingOlder: boolean;
    /** Why the timeline has failed, such as `not_found` for a user who is not a member. */
    error?: ChatError;
}
/**
 * Returns the timeline of a conversation. Every call with the same client and conversation returns the same object, so any number of UI components can share
 * it. The call itself has no side effects: the timeline loads when it gets its first subscriber.
 *
 * @example
 * ```ts
 * function useTimeline(chat: Client, conv: string) {
 *   const timeline = timelineOf(chat, conv);
 *   return useSyncExternalStore(timeline.subscribe, timeline.getSnapshot);
 * }
 * ```
 */
export declare function timelineOf(client: Client, conv: string): Timeline;
/**
 * A live list of a conversation's messages, with edits, deletions and reactions applied. It omits thread-only replies and entries that are not messages. While
 * it has subscribers, it uses the client's one subscription to the conversation. Get one from {@link timelineOf}.
 */
export declare class Timeline {
    private readonly client;
    readonly conv: string;
    private readonly listeners;
    private state;
    private generation;
    private window;
    private subscription;
    private older;
    private kept;
    private readonly uncounted;
    private active;
    private interruption;
    constructor(client: Client, conv: string);
    /** Returns the current state. The result is the same object until the timeline changes. */
    readonly getSnapshot: () => TimelineState;
    /** Calls `listener` after every change, and returns a function that removes it. The timeline stops when its last listener is removed. */
    readonly subscribe: (listener: () => void) => (() => void);
    /** Adds a page of earlier messages. Concurrent calls share one request. If the request fails, the promise rejects and the timeline stays live. */
    readonly loadOlder: () => Promise<void>;
    /** Discards the messages and loads the latest ones again. Use it to recover from the status `failed`. */
    readonly reload: () => void;
    private reset;
    private load;
    private extend;
    /** Reads pages backward until it finds a message or the beginning of the history. */
    private read;
    private itemOf;
    private take;
    /** Applies an entry to the messages that it changes, unless they already reflect it. */
    private annotate;
    private publish;
    private notify;
}
