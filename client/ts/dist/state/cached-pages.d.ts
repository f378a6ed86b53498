import type { Client } from "../client.js";
import type { FeedRow } from "../protocol.js";
import type { Cache } from "./cache.js";
import { type NotedPage } from "./entries.js";
/** The newest messages of a conversation, as the cache stores them. */
export interface CachedPage extends NotedPage {
    /** A lower bound for the number of the conversation's entries up to `head` that are not messages. */
    changes: number;
    /** The conversation's retention period in milliseconds, or 0. */
    retention: number;
    /** When the user last had the conversation open. */
    used: number;
}
/** Returns whether the user still belongs to a conversation. */
export declare const isMember: (row: FeedRow | undefined) => row is FeedRow;
/**
 * The cached messages of the most recently opened conversations. The conversation list shows when a page is outdated: every deletion, edit
 * and change of settings is an entry that is not a message. Such a page is deleted and then read again.
 */
export declare class CachedPages {
    #private;
    private readonly client;
    private readonly cache;
    private readonly rowOf;
    /** The conversations whose timeline is live and stores its own page. */
    readonly live: Set<string>;
    constructor(client: Client, cache: Cache, rowOf: (conv: string) => FeedRow | undefined);
    /** Returns a conversation's page without its expired messages. */
    get(conv: string): Promise<CachedPage | undefined>;
    /** Stores a page, unless the conversation is encrypted or the user does not belong to it. Returns whether it did. */
    save(conv: string, page: NotedPage, retention: number, used?: number): boolean;
    /** Checks all pages. Call it when the conversation list has been read completely. */
    checkAll(): Promise<void>;
    /** Checks the page of a conversation whose row has changed. The checks run one after another. */
    check(conv: string): void;
}
