import type { Client, HistoryOptions } from "../client.js";
import { type ChatError } from "../errors.js";
import { type Outgoing } from "../message.js";
import type { Entry, FeedRow, Info } from "../protocol.js";
import type { Subscription } from "../subscription.js";
import { type OfflinePage } from "./cached-pages.js";
import { type Receipts } from "./delivery.js";
import { type Noted, type NotedPage } from "./entries.js";
import { type Inbox, type RowSettings } from "./inbox.js";
import { MessageLog } from "./log.js";
import { Observable } from "./observable.js";
import { Quotes } from "./quotes.js";
import { ReadState } from "./read-state.js";
/**
 * The mutable state of a conversation's timeline. It follows the server while it is open. While it is closed, it keeps its messages only
 * until the inbox shows a newer entry. `Timeline` turns it into snapshots, and the web client renders it directly.
 */
export declare class LiveTimeline extends Observable {
    #private;
    readonly client: Client;
    readonly id: string;
    readonly log: MessageLog;
    readonly reads: ReadState;
    readonly quotes: Quotes;
    readonly inbox: Inbox;
    opened: boolean;
    /** The conversation's row in the inbox. Its `head` is 0 while there is none. */
    row: FeedRow;
    /** The settings and members, from the server or the cache. */
    info: Info | undefined;
    receipts: Receipts;
    /** The retention period in milliseconds, or 0. */
    retention: number;
    /** Whether the log comes from the cache, and has not been compared with the server since. */
    cached: boolean;
    status: "loading" | "live" | "failed";
    /** Why the timeline has failed. It remains during the next attempt. */
    error: ChatError | undefined;
    /** The user's messages that the log does not have yet. */
    unsent: readonly Outgoing[];
    typing: string[];
    /** Whether the server may skip entries. */
    sampling: boolean;
    /** Grows whenever the timeline discards its messages and loads them again. */
    turn: number;
    /** Functions that get all new entries. */
    readonly live: Set<(entries: Entry[]) => void>;
    protected pageSize: number;
    protected subscription: Subscription | undefined;
    constructor(client: Client, id: string);
    get me(): string;
    /** The key of the cached page. */
    get key(): string;
    /** Whether the conversation is end-to-end encrypted. */
    get private(): boolean;
    /** The other user of a direct conversation, or "". */
    get other(): string;
    get direct(): boolean;
    /** The number of members, or Infinity if it is unknown. */
    get size(): number;
    get crowded(): boolean;
    /** Whether the inbox knows of a message that the log lacks. Without a connection, that lasts. */
    get incomplete(): boolean;
    /** Returns a quoted message, null if it is gone, or undefined while it is being read. */
    quote(seq: number): Noted | null | undefined;
    /** Connects the timeline to the client's events, until the returned function is called. Call it before anything else. */
    attach(): () => void;
    /** Starts following the conversation. Resolves when there are messages to show, which may come from the cache, or after a failure. */
    open(): Promise<void>;
    /** Stops following the conversation, and keeps its newest messages. */
    close(): void;
    /** Fills in from the cache what the server has not provided yet. */
    restore(): Promise<void>;
    /** Takes the newest entries, unless the timeline reads them itself. */
    preload(page: NotedPage): void;
    /** Reads the settings and members. After a failure, the known ones remain. */
    loadInfo(): Promise<void>;
    /** Discards the messages, and loads the latest ones again if the timeline is open. */
    reload(): void;
    /** Resolves when `ready` returns true after a change, or when the timeline is closed. */
    until(ready: () => boolean): Promise<void>;
    /** Switches to a subscription that may skip entries, or back. */
    sample(on: boolean): Promise<void>;
    /** Changes the user's own settings for the conversation. */
    set(settings: RowSettings): Promise<void>;
    /** Returns whether an entry is a join or departure in a crowded conversation, unless the user has just caused it. */
    isNoise(entry: Entry): boolean;
    /** Returns whether the log keeps an entry. Edits and reactions are applied even if it does not. */
    protected keeps(entry: Entry): boolean;
    /** Called with the entries of each page, as the server sent them. */
    protected check(_entries: Entry[]): void;
    protected readCache(): Promise<OfflinePage | undefined>;
    /** Reads a page for the log. */
    protected read(query: HistoryOptions): Promise<NotedPage>;
    /** Starts the log from a page of the newest entries, unless it has newer ones. */
    protected begin(page: NotedPage & Pick<OfflinePage, "quotes">, cached?: boolean): void;
    /** Discards the messages, also those in the cache. */
    protected clear(): void;
    /** Returns whether an unsent message belongs in this timeline. */
    protected awaits(message: Outgoing): boolean;
    protected takeInfo(info: Info): void;
    protected takeRow(row: FeedRow): void;
    /** Reads the newest page. It covers the messages on the screen, and waits briefly for the user's read position. */
    protected readNewest(limit?: number): Promise<NotedPage>;
    protected subscribe(): void;
    protected unsubscribe(): void;
}
