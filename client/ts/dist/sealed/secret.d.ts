import { type Bytes } from "./bytes.js";
import { type KeyPair } from "./primitives.js";
/** The position of a statement: its log and the preceding state. */
export interface Place {
    conv: string;
    before: string;
}
export declare const label: (use: string, { conv, before }: Place) => Bytes;
/** A secret, bound to the position of the statement that created it. */
export declare class Secret {
    readonly bytes: Bytes;
    readonly place: Place;
    private readonly prk;
    private readonly keys;
    private boxPair;
    constructor(bytes: Bytes, place: Place);
    /** Derives a key with HKDF-Expand. A single block of output is enough. */
    derive(use: string): Promise<Bytes>;
    key(use: "text" | "tag" | "link" | "name"): Promise<CryptoKey>;
    /** For a user's secret, returns the key pair for which conversation secrets are wrapped. */
    pair(): Promise<KeyPair>;
    link(older: Secret): Promise<Bytes>;
    follow(link: Bytes): Promise<Bytes | undefined>;
}
/** Returns a function that wraps a secret for a recipient's public key, bound to the statement at the given position. */
export declare function boxer(at: Place, secret: Secret): (to: Bytes) => Promise<string>;
export declare function unbox(at: Place, box: string | undefined, own: KeyPair): Promise<Bytes | undefined>;
/** Returns a function that runs asynchronous tasks one at a time, in the order of the calls. */
export declare function queue(): <T>(work: () => Promise<T>) => Promise<T>;
/** The secrets of a log's keys that this device can decrypt. Each key is decrypted on first use. */
export declare abstract class Secrets<Key extends Place> {
    protected readonly keys: readonly Key[];
    private readonly known;
    private readonly reaches;
    private readonly tried;
    private readonly inTurn;
    /** @param keys The log's keys, oldest first. The array grows as the log grows. */
    constructor(keys: readonly Key[]);
    /** Returns the candidate secrets for a key, from the wrapped keys that this device can decrypt. */
    protected abstract unbox(key: Key): Promise<(Bytes | undefined)[]>;
    /** Returns each link of a key, with the older keys that it may lead to. */
    protected abstract links(key: Key): [link: Bytes, to: Key[]][];
    /** Returns whether a secret is the one that the statement signed. Decrypting a wrapped key or link does not prove that. */
    protected abstract fits(key: Key, secret: Secret): Promise<boolean>;
    /** Returns the secret of a key, from its wrapped key or through the links of later keys. */
    of(wanted: Key): Promise<Secret | undefined>;
    /** Forgets failed attempts, after the device got new keys or new wrapped keys. */
    tryAgain(): Promise<void>;
    /**
     * Returns the known keys that a new key must link to, so that all of `keys` are reachable. Keys reachable from `from`
     * are omitted.
     */
    unreached(keys: readonly Key[], from?: Key[]): Promise<[Key, Secret][]>;
    private tryBox;
    private open;
    private learn;
}
