import type { Client, HistoryOptions } from "../client.js";
import type { Entry, FeedRow, Info } from "../protocol.js";
import type { OfflinePage } from "./cached-pages.js";
import { type Receipts } from "./delivery.js";
import { type Noted, type NotedPage } from "./entries.js";
import { type Inbox } from "./inbox.js";
import { MessageLog } from "./log.js";
import { Observable } from "./observable.js";
import { Quotes } from "./quotes.js";
/**
 * What a device has of a conversation or thread, and how it gets there from the server's history and from the offline cache. `LiveTimeline`
 * keeps it up to date.
 */
export declare abstract class StoredTimeline extends Observable {
    #private;
    protected readonly client: Client;
    readonly id: string;
    readonly log: MessageLog;
    readonly quotes: Quotes;
    /** The conversation's row in the inbox. Its `head` is 0 while there is none. */
    row: FeedRow;
    /** The settings and members, from the server or the cache. */
    info: Info | undefined;
    receipts: Receipts;
    /** Whether the log comes from the cache, and has not been compared with the server since. */
    cached: boolean;
    protected readonly inbox: Inbox;
    protected pageSize: number;
    constructor(client: Client, id: string);
    get me(): string;
    /** Whether the conversation is end-to-end encrypted. */
    get private(): boolean;
    /** The other user of a direct conversation, or "". */
    get other(): string;
    get direct(): boolean;
    /** The number of members, or Infinity if it is unknown. */
    get size(): number;
    get crowded(): boolean;
    /** The number of entries that the server has beyond the log. */
    get behind(): number;
    /** Returns a quoted message, null if it is gone, or undefined while it is being read. */
    quote(seq: number): Noted | null | undefined;
    /** Reads the settings and members. After a failure, the known ones remain. `opening` says that a new subscription delivers later changes. */
    loadInfo(opening?: boolean): Promise<void>;
    /** Fills in from the cache what the server has not provided yet. */
    restore(): Promise<void>;
    /** The key of the cached page. */
    protected get key(): string;
    /** Whether the log is being kept up to date, so that the cache can rely on it. */
    protected abstract get current(): boolean;
    /** Returns whether the log keeps an entry. Edits and reactions are applied even if it does not. */
    protected keeps(entry: Entry): boolean;
    /** Called with the entries of each page, as the server sent them. */
    protected check(_entries: Entry[]): void;
    protected readCache(): Promise<OfflinePage | undefined>;
    /** Reads a page for the log. In a crowded conversation, it skips long runs of joins and departures. */
    protected read(first: HistoryOptions): Promise<NotedPage>;
    protected readPage(query: HistoryOptions): Promise<NotedPage>;
    /** Starts the log from a page of the newest entries, unless it has newer ones. */
    protected begin(page: NotedPage & Pick<OfflinePage, "quotes">, cached?: boolean): void;
    /** Discards the messages, also those in the cache. */
    protected clear(): void;
    /** Removes expired messages, and updates the cache soon. Call it after every change. */
    protected maintain(): void;
    /** Updates the cached page, or deletes it if the log cannot be stored. */
    protected save(): void;
}
