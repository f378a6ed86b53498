/**
 * A key-value store for data that must survive a restart: unsent messages, sessions and the Merkle roots of verified
 * histories. Values are plain JSON data.
 */
export interface Storage {
    /** Set if values may also contain a Blob or an ArrayBuffer. Otherwise, unsent files are stored in Base64. */
    readonly binary?: boolean;
    /** The BroadcastChannel on which the tabs that share this storage announce their drafts. @internal */
    readonly channel?: string;
    /** Returns the value for a key, or undefined if there is none. */
    get(key: string): Promise<unknown>;
    /** Stores a value, replacing any earlier one. */
    set(key: string, value: unknown): Promise<void>;
    /** Deletes a key. It is not an error if the key does not exist. */
    delete(key: string): Promise<void>;
    /** Returns all key-value pairs whose key starts with `prefix`, sorted by key. */
    list(prefix: string): Promise<[key: string, value: unknown][]>;
    /** Deletes all keys, for example after the user signs out. */
    clear(): Promise<void>;
}
/** The prefix of the keys of the offline cache. */
export declare const cachePrefix = "cache/";
/** The key that names the cache's user. Nothing is written to a cache without it. */
export declare const cacheOwner = "cache/owner";
/** Deletes the offline cache. */
export declare function clearCache(storage: Storage): Promise<void>;
/** A {@link Storage} that keeps its data in memory until the program exits. */
export declare class MemoryStorage implements Storage {
    private readonly rows;
    get(key: string): Promise<unknown>;
    set(key: string, value: unknown): Promise<void>;
    delete(key: string): Promise<void>;
    list(prefix: string): Promise<[string, unknown][]>;
    clear(): Promise<void>;
}
/** A {@link Storage} that keeps its data in IndexedDB, shared by all tabs of the site. */
export declare class BrowserStorage implements Storage {
    private readonly name;
    private readonly durability?;
    readonly binary = true;
    private opened;
    private turn;
    constructor(name?: string, durability?: IDBTransactionDurability | undefined);
    private run;
    private open;
    get(key: string): Promise<unknown>;
    set(key: string, value: unknown): Promise<void>;
    delete(key: string): Promise<void>;
    list(prefix: string): Promise<[string, unknown][]>;
    clear(): Promise<void>;
}
