import { ChatError } from "./errors.js";
import type { Tree } from "./merkle.js";
import type { Entry, Level, Page, Proof } from "./protocol.js";
import type { Storage } from "./storage.js";
/** A Merkle root. Two devices have the same root for a given size only if they have the same history. */
export interface Root {
    /** The number of entries that the root covers, counted from the start of the conversation. */
    size: number;
    /** The root hash, in hexadecimal. */
    root: string;
}
export interface HistorySource {
    history(conv: string, options: {
        limit: number;
        after?: number;
        level?: Level;
    }): Promise<Page>;
    proof(conv: string, of: {
        seq?: number;
        from_size?: number;
        size?: number;
        level?: Level;
    }): Promise<Proof>;
    now(): number;
}
/**
 * Verifies a conversation's history against the Merkle root that this device stored earlier. Any modified, removed or
 * inserted entry changes the root and is detected. Create one with `Client.verify`.
 */
export declare class History {
    readonly conv: string;
    private readonly source;
    private readonly storage;
    private readonly key;
    private readonly changed;
    private readonly left;
    private readonly delivered?;
    private readonly proven;
    /**
     * The verification state. `broken` means that the history differs from what this device saw earlier. `unchecked` means
     * that verification could not be completed; see `error`.
     */
    state: "checking" | "verified" | "broken" | "unchecked";
    /** The reason for the state `broken` or `unchecked`. */
    error: ChatError | undefined;
    /** When this device first verified the conversation, in Unix milliseconds on the server's clock. */
    since: number;
    /** In the state `broken`, the root that this device expected. */
    expected: Root | undefined;
    /** In the state `broken`, the root that the server's data has, if it is known. */
    found: Root | undefined;
    private tree;
    private starting;
    private early;
    private readonly roots;
    private readonly claims;
    private timer;
    private again;
    constructor(conv: string, source: HistorySource, storage: Storage, key: () => string, // a function, because the user may be unknown until the first connection
    changed: (() => void) | undefined, left: () => void, delivered?: (() => number) | undefined, // the subscriptions deliver only later entries
    proven?: Map<string, Tree>);
    /** The root of all entries that have been verified. */
    get root(): Root | undefined;
    /**
     * Verifies that entries returned by `Client.history` belong to the verified history. Throws `corrupt` if they do not. If an edit has
     * replaced the content of an entry, its text is verified against that edit, and its metadata is not verified.
     */
    check(entries: Entry[]): Promise<void>;
    /** Discards the stored root and trusts the server's current history, for example after a confirmed restore from backup. */
    accept(): Promise<void>;
    /** Stops verifying, and saves the latest verified root. */
    close(): void;
    /** Verifies that the current history extends the stored root. The client calls this automatically. */
    start(): Promise<void>;
    /** Used by the client to add new entries from a subscription. While a check is starting, the latest entry saves it a request. */
    take(entries: Entry[]): void;
    /** Compares a root from an acknowledgment or from `Client.info` with the locally computed root of the same size. */
    claim({ size, root }: Root): void;
    /**
     * Returns the tree of at least `least` entries with as few requests as possible, or undefined if anything is amiss. It never raises an alarm,
     * because it may ask a replica that is behind.
     */
    private confirm;
    /** Returns the tree of the leader's whole history, or enters the state `broken` if that does not extend the known root. */
    private establish;
    private remember;
    /** A proof for a given size never changes. */
    private prove;
    private keep;
    private checkRun;
    private broke;
    private reset;
    private save;
    private enter;
}
