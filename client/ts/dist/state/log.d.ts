import type { Entry } from "../protocol.js";
import { type Noted, type NotedPage } from "./entries.js";
import { Observable } from "./observable.js";
/** Consecutive entries: all that the user may read from `low` to `high`. */
export interface Run {
    entries: Noted[];
    low: number;
    high: number;
    /** The user can read nothing before it. */
    first: boolean;
    /** The server has skipped entries, which may have edited or deleted these. */
    partial?: boolean;
}
/** Reads a page of history. */
export type Read = (query: {
    before?: number;
    after?: number;
    around?: number;
    limit?: number;
}) => Promise<NotedPage>;
/**
 * The loaded part of a conversation or thread, with later changes applied to its messages. It has two runs: the one that the reader looks at,
 * and the newest entries. They are the same run unless the reader is far back.
 */
export declare class MessageLog extends Observable {
    #private;
    read: Read;
    self: string;
    /** The run that the reader looks at. It is null until the first page has arrived. */
    shown: Run | null;
    newest: Run | null;
    /** The reader's position, which keeps the entries around it. It is null while the reader follows the newest messages. */
    reading: {
        seq: number;
        y: number;
    } | null;
    /** The latest jump, until the reader returns to the newest messages. */
    target: {
        seq: number;
    } | null;
    /** Grows with every change. */
    version: number;
    /** The maximum number of entries in a run. */
    entriesMax: number;
    /** The number of messages that are kept while the reader follows the newest ones. */
    followedMax: number;
    /** Entries for which `shows` returns false are not kept, but are still applied to the messages that they change. */
    constructor(read: Read, self: string, shows?: (entry: Entry) => boolean);
    /** The entries of the shown run. */
    get entries(): Noted[];
    /** The sequence number of the newest entry that the log reflects. */
    get high(): number;
    get atNewest(): boolean;
    /**
     * Starts from a page of the newest entries, unless the log has newer ones. A reader who is further back keeps the shown run, which may
     * have missed changes, until {@link refresh} replaces it.
     */
    begin(page: NotedPage): void;
    /** Reads the entries around the reader again if they may have missed changes. */
    refresh(): Promise<void>;
    /** Discards all entries. */
    clear(): void;
    /** Adds live entries, in order. The type "skip" stands for the omitted entries up to its sequence number. */
    append(entries: Entry[]): void;
    /** Adds a message that the server has skipped. */
    insert(message: Entry): void;
    /** Reads a loaded message again, because the server has skipped changes to it. `read` returns a page that has the message. */
    reread(seq: number, read: () => Promise<NotedPage>): Promise<void>;
    /** Applies a change for which no entry will arrive. */
    amend(change: Entry): void;
    /** Returns the number of messages after a read position, without those that are known to be deleted or the user's own. */
    countAfter({ seq, msg_no }: {
        seq: number;
        msg_no: number;
    }): number;
    /** Returns the message count at an entry, if it is known. The newest entry may be one that is not kept. */
    messagesUpTo(seq: number): number | undefined;
    find(seq: number): Noted | undefined;
    loadOlder(): Promise<void>;
    loadNewer(): Promise<void>;
    /** Shows the run around an entry. `early` may resolve to a page that was requested in advance. */
    show(seq: number, early?: Promise<NotedPage | undefined>): Promise<void>;
    showNewest(): void;
    /** Keeps only what a conversation needs while it is not displayed. */
    shrink(): void;
    /** Removes the entries up to a time. */
    expire(time: number): void;
    /** Returns the newest entries as a page that can be stored. Like a page from the server, it contains nothing of deleted messages. */
    page(limit?: number): NotedPage | null;
}
/** Returns the index of the first entry whose sequence number is at least `seq`. */
export declare function indexOf(entries: readonly {
    seq: number;
}[], seq: number): number;
