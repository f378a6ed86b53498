import type { Client } from "./client.js";
import { LiveTimeline } from "./state/live-timeline.js";
import { type TimelineMessage, type TimelineState } from "./state/snapshot.js";
export type { TimelineMessage, TimelineState };
/** The snapshot of a timeline that has no subscribers. */
export declare const idleTimeline: TimelineState;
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
/** Like {@link timelineOf}, but returns the thread that the message `root` started: that message, followed by its replies. */
export declare function repliesOf(client: Client, conv: string, root: number): Timeline;
/**
 * A live list of the messages of a conversation or thread, with edits, deletions and reactions applied. A conversation's timeline omits thread-only replies.
 * Get one from {@link timelineOf} or {@link repliesOf}.
 */
export declare class Timeline {
    #private;
    private readonly client;
    readonly conv: string;
    constructor(client: Client, conv: string, root?: number);
    /** Returns the current state. The result is the same object until the timeline changes. */
    readonly getSnapshot: () => TimelineState;
    /** Calls `listener` after every change, and returns a function that removes it. The timeline stops when its last listener is removed. */
    readonly subscribe: (listener: () => void) => (() => void);
    /** Adds a page of earlier messages. Concurrent calls share one request. If the request fails, the promise rejects and the timeline stays live. */
    readonly loadOlder: () => Promise<void>;
    /** Adds a page of later messages after {@link jumpTo}. */
    readonly loadNewer: () => Promise<void>;
    /** Shows the messages around `seq`, or the latest ones if it is omitted. If the timeline is still loading, it waits for that. */
    readonly jumpTo: (seq?: number) => Promise<void>;
    /** @internal Like `jumpTo`, for the position at which the unread messages begin. */
    jumpToUnread(seq: number): Promise<void>;
    /** @internal Whether `jumpTo` was called since the timeline started. That takes precedence over opening at the unread messages. */
    get navigated(): boolean;
    /** @internal Passes the mutable state to `follow`, and keeps the timeline running until the returned function is called. */
    attach(follow: (live: LiveTimeline) => () => void): () => void;
    /** Keeps the messages around `seq` loaded, however many new ones arrive, until the returned function is called or the timeline reloads. */
    keep(seq: number): () => void;
    /** Adds a message to the snapshot's `quotes`, and reads it if it is not loaded. */
    readonly quote: (seq: number) => void;
    /** Marks the conversation or thread as read up to a message. It has no effect while the timeline has no subscribers. */
    readonly markRead: (seq: number) => void;
    /** Discards the messages and loads the latest ones again. A failed timeline also does that when the cause of the failure ends. */
    readonly reload: () => void;
}
