import type { Client, HistoryOptions } from "../client.js";
import type { Entry, Page } from "../protocol.js";
import type { Conversation } from "./conversation.js";
export declare class Audit {
    private readonly client;
    private readonly of;
    private tree;
    private readonly peaks;
    constructor(client: Client, of: Conversation);
    /** What a writer says that he has seen. */
    get shown(): {
        seen: number;
        root: string;
    };
    /** Reads the entries from one seq to another, as the service has them. */
    read(from: number, to: number): Promise<Entry[]>;
    /** Checks the answer to a request. Gives its entries with those between them that a view leaves out. Throws `corrupt`. */
    page({ view, before, after, around, time }: HistoryOptions, { entries, head, more, ...page }: Page): Promise<Entry[]>;
    /** Checks the entries of a subscription, which should begin at a seq. Throws `corrupt`. */
    live(entries: Entry[], from: number): Promise<Entry[]>;
    /** Whether a root is that of the first entries of the history that this device was shown. */
    has(size: number, root: string): Promise<boolean>;
    /** Reads what stands from one seq to another and is not among some entries. */
    private omitted;
    /** Entries may be missing where the user was no member, and at the beginning of what is kept. */
    private complete;
    /** Whether an entry removes the user. No retention hides it from him. */
    private endsStay;
    /** A service may say that all before a seq is gone. Right behind an entry that it has just shown, only a retention explains that. */
    private hasExpired;
    private runs;
    private run;
    /** The leaf of an entry. Keys and members have to be the same here as in the answers to `keys`. */
    private leaf;
    /** The peaks of the tree before an entry, the smallest first. The entry's own proof has them too, but is refused once it has expired. */
    private peaksBefore;
    private proof;
    private lie;
}
