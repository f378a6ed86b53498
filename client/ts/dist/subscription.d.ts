import { ChatError } from "./errors.js";
import type { Entry, Frame, Receipt } from "./protocol.js";
import type { Sealer } from "./sealer.js";
import type { Write } from "./socket.js";
/** The options of `Client.subscribe`. */
export interface SubscribeOptions {
    /** The sequence number of the first entry to deliver. By default, only new entries are delivered. */
    from?: number;
    /**
     * Called with each batch of entries, in order and without duplicates. Without this callback, iterate over the
     * subscription.
     */
    entries?(entries: Entry[]): void;
    /**
     * Favors the latest entries over completeness. If entries arrive faster than the client receives them, the server skips
     * some.
     */
    live?: boolean;
    /**
     * Called with each inclusive range that a live subscription skips, in order with `entries`. Use `Client.history` to
     * fetch them.
     */
    skipped?(from: number, to: number): void;
    /** Called with the read and delivery receipts of other members: first all of them, then only the changes. */
    marks?(marks: Receipt[]): void;
    /**
     * Called if the subscription ends without `close`: with `not_found` if the user was removed, or with `Rewound` after a
     * restore.
     */
    ended?(error: ChatError): void;
    /** Lets this subscription coexist with others of the same conversation. They share one subscription on the server. */
    shared?: boolean;
}
/**
 * Delivers a conversation's entries without gaps, duplicates or reordering, and resumes automatically after a reconnect.
 * Create one with `Client.subscribe`. Read it with `for await (const entry of subscription)`, which applies backpressure,
 * or with the `entries` callback.
 */
export declare class Subscription implements AsyncIterable<Entry> {
    readonly conv: string;
    /** The options that the subscription was created with. */
    readonly options: SubscribeOptions;
    private readonly write;
    private readonly changed;
    private readonly left;
    private readonly sealer;
    /** The latest sequence number that the server has reported. */
    head: number;
    /**
     * The next sequence number that the subscription expects. Without `from`, it is 0 until the server confirms the
     * subscription.
     */
    next: number;
    /** Why the subscription ended; undefined while it is active. */
    error: ChatError | undefined;
    /**
     * Used by the client after a restore: the last delivered entry, or only a time by which all entries before `next`
     * existed.
     */
    seen: {
        seq?: number;
        time: number;
    } | undefined;
    /** Used by the client: the number of restores for which the history comparison is pending. */
    doubts: number;
    private state;
    private opening;
    private started;
    private refusals;
    private behind;
    private paused;
    private queue;
    private wake;
    private timer;
    private turn;
    private unopened;
    constructor(conv: string, 
    /** The options that the subscription was created with. */
    options: SubscribeOptions, write: Write, changed: (gap: boolean) => void, left: () => void, sealer: () => Promise<Sealer>);
    /** Whether all entries that the server has reported have been delivered. */
    get current(): boolean;
    /** Used by the client: whether the subscription expects entries from the server. */
    get listening(): boolean;
    /** Ends the subscription. */
    close(): void;
    /**
     * Yields the entries. It returns when the subscription is closed, and throws if it ends with an error. Leaving the loop
     * closes it.
     */
    [Symbol.asyncIterator](): AsyncGenerator<Entry, void, undefined>;
    /** Used by the client to subscribe on the server, starting at `next`. */
    open(): void;
    /** Used by the client to resume or end the subscription after a restore. `common` is the last unchanged entry. */
    settle(common: number): void;
    /** Used by the client when the connection is lost. */
    disconnected(): void;
    /** Used by the client to deliver entries that the server pushed. */
    take(entries: Entry[], head: number): void;
    /**
     * Used by the client when the server skips entries. Like an entry, the range must directly follow what was already
     * delivered.
     */
    skip(from: number, to: number): void;
    /** Used by the client to deliver read receipts. */
    takeMarks(marks: Receipt[]): void;
    /** Used by the client when the server ends the subscription. */
    unsubscribed(frame: Frame): void;
    private opened;
    /** Fetches the entry that removed the user, which a subscription that was open at the time would have delivered. */
    private readRest;
    private refused;
    private hand;
    /**
     * Runs `work` in order with earlier deliveries. In a private conversation, it waits until the earlier entries are
     * decrypted.
     */
    private inTurn;
    private deliver;
    /** Ends the subscription after all received entries have been delivered. */
    private end;
    private stop;
    private leave;
}
