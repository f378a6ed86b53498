import type { Client } from "../client.js";
import type { FeedRow, Info, Receipt } from "../protocol.js";
import type { Cache } from "./cache.js";
import { type Noted, type NotedPage } from "./entries.js";
/** What a timeline shows after an offline start. */
export interface OfflinePage extends NotedPage {
    info?: Info;
    receipts?: Receipt[];
    /** The older messages that `entries` quote. */
    quotes?: Noted[];
    /** The conversation's retention period in milliseconds, or 0. */
    retention: number;
}
/** The newest messages of a conversation or thread, as the cache stores them. */
export interface CachedPage extends OfflinePage {
    /** A lower bound for the number of the conversation's entries up to `head` that are not messages. */
    changes: number;
    /** When a timeline last stored the page. */
    used: number;
}
/** Returns whether the user still belongs to a conversation. */
export declare const isMember: (row: FeedRow | undefined) => row is FeedRow;
/**
 * The cached messages of the most recently opened conversations and threads, under the keys CONV and CONV/ROOT. The conversation list shows
 * when a page is outdated: every deletion, edit and change of settings is an entry that is not a message. Such a page is emptied and then
 * read again. One that only lacks new messages takes the next one from the row if it can, and otherwise remains until it has been read again.
 */
export declare class CachedPages {
    #private;
    private readonly client;
    private readonly cache;
    private readonly rowOf;
    /** The pages that a timeline keeps up to date. */
    readonly live: Set<string>;
    constructor(client: Client, cache: Cache, rowOf: (conv: string) => FeedRow | undefined);
    /** The conversations that are known to have a page. */
    get conversations(): string[];
    /** Keeps pages of these conversations even if they have never been opened. It replaces the previous list. */
    want(convs: string[]): void;
    /** Returns a page without its expired messages. */
    get(key: string): Promise<CachedPage | undefined>;
    /** Returns the page of the thread that contains a message. */
    threadWith(conv: string, seq: number): Promise<CachedPage | undefined>;
    /** Stores a page if the user belongs to its conversation, and the storage may hold its text. Returns whether it did. */
    save(key: string, page: OfflinePage, used?: number): boolean;
    delete(key: string): Promise<void>;
    /** Checks all pages. `complete` says that the conversation list has been read completely, so that a page without a row is obsolete. */
    checkAll(complete: boolean): Promise<void>;
    /** Checks the pages of a conversation whose row has changed. */
    check(conv: string): void;
}
