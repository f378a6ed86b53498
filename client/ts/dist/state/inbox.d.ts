import type { Client } from "../client.js";
import type { ChatError } from "../errors.js";
import type { FeedOptions } from "../feed.js";
import type { FeedRow, Mark, Page } from "../protocol.js";
import { type CachedPages } from "./cached-pages.js";
import { type InboxFilter } from "./inbox-filter.js";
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
/** The user's own settings for a conversation. */
export type RowSettings = Pick<FeedRow, "pinned" | "archived" | "hidden" | "blocked" | "marked_unread" | "muted_until" | "notify">;
/** Returns whether a row belongs in the inbox. Blocking or muting someone creates an empty direct conversation, which does not. */
export declare const isListed: (row: FeedRow) => boolean;
/**
 * Returns the inbox of a client, or the part of it that matches a filter. Equal filters give the same object, which loads when it gets its
 * first subscriber. With up to eight filters, only the matching rows are downloaded.
 *
 * @example
 * ```ts
 * const tickets = inboxOf(chat, { data: { status: "open" } });
 * ```
 */
export declare const inboxOf: (client: Client, filter?: InboxFilter) => Inbox;
/** Returns an inbox that has the row of a conversation. It is the whole inbox only if that is already in use. */
export declare const inboxWith: (client: Client, conv: string) => Inbox;
/** The user's live conversation list, with unread counts, last messages and custom data. Get it from {@link inboxOf}. */
export declare class Inbox {
    #private;
    private readonly client;
    /** Used by timelines: the cached messages, if the client has a cache. The inbox keeps them up to date. */
    readonly pages: CachedPages | undefined;
    /** @internal The entries to request together with the list, for {@link watchAll}. */
    prefetch: Pick<FeedOptions, "first" | "entries">;
    constructor(client: Client, filter?: InboxFilter);
    /** @internal Whether the inbox has subscribers. */
    get running(): boolean;
    /** Returns the current state. The result is the same object until the inbox changes. */
    readonly getSnapshot: () => InboxState;
    /** Calls `listener` after every change, and returns a function that removes it. The inbox stops when its last listener is removed. */
    readonly subscribe: (listener: () => void) => (() => void);
    /** Returns the row of a conversation, even if it is hidden. */
    row(conv: string): FeedRow | undefined;
    /** Changes the user's settings for a conversation, for example to pin, mute or archive it. */
    update(conv: string, settings: RowSettings): Promise<void>;
    /** @internal Like `subscribe`, but names the conversations whose rows have changed. The first call follows the reading of the cache. */
    watchAll(watcher: (convs: string[], pages: Page[]) => void): () => void;
    /** @internal Shows a read position before the server has it, also after a restart. `counted` messages are known not to be unread. */
    noteRead(mark: Mark, counted?: number): void;
}
