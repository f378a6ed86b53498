import type { HistoryOptions } from "../client.js";
import type { Entry, Page } from "../protocol.js";
import type { Audit } from "./audit.js";
import type { Conversation } from "./conversation.js";
import type { Reactions } from "./reactions.js";
import { Recent } from "./recent.js";
import { type Stored, type Text } from "./text.js";
/**
 * The reason why an entry could not be decrypted.
 *
 *   - `locked`: this device is not approved.
 *   - `no_key`: this device does not have the entry's key, possibly only for now.
 *   - `invalid`: the entry failed verification.
 */
export type Unreadable = "locked" | "no_key" | "invalid";
/** A decrypted entry of a private conversation. An edit that cannot be decrypted has the type `ignored`. */
export interface OpenedEntry extends Entry {
    /** The encrypted entry, as the server stores it. */
    stored?: Entry;
    /** Set if the entry could not be decrypted or verified. */
    unreadable?: Unreadable;
    /**
     * The number of preceding entries that the sender had not seen. It is set only if there are at least 20, or the first of
     * them is at least an hour older than this entry.
     */
    late?: number;
}
export interface ReaderOptions {
    /** Whether pages are returned before their Merkle proofs are verified. */
    eager: boolean;
    isLetIn(): boolean;
    /** Called when entries that were already returned may now decrypt differently. */
    reread(): void;
    /** Called when a message that was returned before verification turns out to be invalid. */
    withdraw(): void;
    /** A cache of decrypted messages for all conversations. Search as you type reads the same messages on every keystroke. */
    opened: Recent<string, {
        stored: Stored;
        text: Text;
    }>;
}
export declare class Reader {
    private readonly of;
    private readonly audit;
    private readonly reactions;
    private readonly options;
    private misses;
    private told;
    private arrivals;
    private readonly met;
    private readonly firsts;
    private readonly rejected;
    constructor(of: Conversation, audit: Audit, reactions: Reactions, options: ReaderOptions);
    /** Decrypts a history page. Without `request`, as in a search, it skips Merkle proofs and reactions. */
    page(page: Page, request?: HistoryOptions): Promise<Page>;
    /** Decrypts the next entries of a subscription, which should start at `from`. */
    live(entries: Entry[], from: number): Promise<OpenedEntry[]>;
    /** Handles new keys, with which previously unreadable messages may now be decrypted. */
    tryAgain(): void;
    /**
     * Returns a function to pass the result through. If keys arrived during decryption, it schedules `reread` for after the
     * caller has the result.
     */
    private watchKeys;
    private readAll;
    private read;
    private meet;
    private counts;
    /** Waits for the entries' proofs, and then checks each message's signed root and that it is not a replay. */
    private check;
    /**
     * Fetches the entries between each message and the last entry that its sender had seen. The original of a replay would
     * be among them.
     */
    private meetBefore;
    private shape;
    /**
     * Builds the decrypted entry. Content comes only from what the sender signed, never from fields that the server
     * supplies.
     */
    private entry;
    private note;
}
