import type { Client, HistoryOptions } from "../client.js";
import type { Entry, Page } from "../protocol.js";
import type { Conversation } from "./conversation.js";
export declare class Audit {
    private readonly client;
    private readonly of;
    private tree;
    private readonly peaks;
    constructor(client: Client, of: Conversation);
    /** The size and root of the history that this device has seen, which it signs into its messages. */
    get shown(): {
        seen: number;
        root: string;
    };
    /** Fetches the entries in an inclusive range, without decrypting them. */
    read(from: number, to: number): Promise<Entry[]>;
    /**
     * Verifies a history page, and returns its entries together with those that the view omitted. Throws `corrupt` on
     * failure.
     */
    page({ view, before, after, around, time }: HistoryOptions, { entries, head, more, ...page }: Page): Promise<Entry[]>;
    /** Verifies the entries of a subscription, which should start at `from`. Throws `corrupt` on failure. */
    live(entries: Entry[], from: number): Promise<Entry[]>;
    /** Returns whether a root is consistent with the history that this device has seen. */
    has(size: number, root: string): Promise<boolean>;
    /** Fetches the entries in an inclusive range that are not in `entries`. */
    private omitted;
    /** Checks for omitted entries. Gaps are allowed only where the user was not a member, or where entries have expired. */
    private complete;
    /** Returns whether an entry removed the user. Retention never hides such an entry from that user. */
    private endsStay;
    /**
     * Returns whether the entries before `before` have plausibly expired. If the server has just returned the preceding
     * entry, only a retention setting can explain the gap.
     */
    private hasExpired;
    private runs;
    private run;
    /** Returns the leaf hash of an entry. Key and membership entries must match those in the responses to `keys`. */
    private leaf;
    /**
     * Returns the peaks of the tree before an entry, smallest first. The entry's inclusion proof also has them, but is
     * unavailable after it expires.
     */
    private peaksBefore;
    private proof;
    private lie;
}
