import type { Client } from "../client.js";
import type { ChatError } from "../errors.js";
import type { FeedRow } from "../protocol.js";
import { CachedPages } from "./cached-pages.js";
/** A snapshot of an {@link Inbox}. It never changes. */
export interface InboxState {
    /** `loading` until the list has been read from the server, then `live`. While it is loading, `rows` may come from the cache. */
    status: "loading" | "live" | "failed";
    /** The conversations: pinned ones first, then by their latest activity. A row keeps its object until it changes. */
    rows: readonly FeedRow[];
    /** The number of unread messages in all rows. */
    unread: number;
    /** Why the list cannot be read. The inbox tries again when the client reconnects. */
    error?: ChatError;
}
/** Returns whether a row belongs in the inbox. Blocking or muting someone creates an empty direct conversation, which does not. */
export declare const isListed: (row: FeedRow) => boolean;
/** Returns the inbox of a client. Every call returns the same object, which loads when it gets its first subscriber. */
export declare const inboxOf: (client: Client) => Inbox;
/** The user's live conversation list, with unread counts, last messages and custom data. Get it from {@link inboxOf}. */
export declare class Inbox {
    #private;
    private readonly client;
    /** Used by timelines: the cached messages, if the client has a cache. The inbox keeps them up to date. */
    readonly pages: CachedPages | undefined;
    constructor(client: Client);
    /** Returns the current state. The result is the same object until the inbox changes. */
    readonly getSnapshot: () => InboxState;
    /** Calls `listener` after every change, and returns a function that removes it. The inbox stops when its last listener is removed. */
    readonly subscribe: (listener: () => void) => (() => void);
    /** Returns the row of a conversation, even if it is hidden. */
    row(conv: string): FeedRow | undefined;
}
