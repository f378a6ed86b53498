import type { Box, Entry, KeyLog } from "../protocol.js";
import { UserLog } from "./userlog.js";
/** Fetches logs with the `keys` request or the equivalent HTTP route. */
export type ReadKeys = (of: {
    conv: string;
    after: number;
}[]) => Promise<{
    logs: KeyLog[];
}>;
export declare const isLogged: ({ type }: Entry) => boolean;
/**
 * Returns a function that waits between retries, and throws `unavailable` after a minute. An unavailable log must not be
 * treated as invalid.
 */
export declare function patiently(what: string): () => Promise<void>;
/** The entries that the server has returned for one log, whether validated or not. */
export declare class Source {
    readonly conv: string;
    readonly entries: Entry[];
    readonly boxes: Map<number, Box[]>;
    /** The sequence number up to which no entry is missing; 0 if the log does not exist. */
    head: number;
    /** When the log was last read to its end, from performance.now; negative if never. */
    readAt: number;
    /** The number of entries that have been validated. */
    taken: number;
    readonly inTurn: <T>(work: () => Promise<T>) => Promise<T>;
    constructor(conv: string);
    get last(): number;
    /** Adds a response from the server, and returns whether it had new entries. */
    add({ entries, boxes, head, more }: KeyLog): boolean;
}
export interface DirectoryEvents {
    /** Called before and after statements are added to a user's key log. */
    growing?(log: UserLog): Promise<void>;
    grown?(log: UserLog): Promise<void>;
}
export declare class Directory {
    private readonly read;
    private readonly events;
    private readonly users;
    constructor(read: ReadKeys, events?: DirectoryEvents);
    /** Returns a user's key log as far as it has been read. */
    readonly log: (user: string) => UserLog;
    source(user: string): Source;
    /**
     * Updates the users' key logs, except those read in the last `within` ms. The logs in `along` are fetched in the same
     * request.
     */
    readUsers(users: string[], within?: number, along?: Source[]): Promise<void>;
    fetch(sources: Source[]): Promise<void>;
    private fetchBatch;
    private advance;
    private of;
}
