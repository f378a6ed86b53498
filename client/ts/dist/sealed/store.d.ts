import { BrowserStorage, type Storage } from "../storage.js";
import { Device } from "./device.js";
/**
 * Stores a device's encryption keys in IndexedDB, shared by all tabs and the service worker of the site. Where the browser
 * can store them that way, the private keys are not extractable: scripts can use them but not read them.
 */
export declare class BrowserDeviceStore extends BrowserStorage {
    /** @param name The name of the IndexedDB database. */
    constructor(name?: string);
}
declare const rowKinds: readonly ["device", "states", "notice", "told", "rekey"];
export declare const rowOf: (kind: (typeof rowKinds)[number], user: string, name?: string) => string;
export declare function forget(store: Storage, user: string): Promise<void>;
/**
 * Returns all key pairs that this device has created, newest first. The key log determines which one is active. Tabs need
 * no lock, because each stores a pair before sending it to the server.
 */
export declare function loadDevices(store: Storage, user: string): Promise<Device[]>;
/** Generates and stores a key pair. It deletes the oldest pairs beyond the limit, unless they are `needed`. */
export declare function newDevice(store: Storage, user: string, made: number, needed: (id: string) => boolean): Promise<Device>;
interface Log {
    conv: string;
    number: number;
    state(number?: number): string;
}
/** Remembers the latest state that this device has seen of each log. */
export declare class Memory {
    private readonly store;
    private readonly key;
    private readonly states;
    private dirty;
    private saved;
    private constructor();
    static load(store: Storage, user: string): Promise<Memory>;
    /** Returns whether a fully read log is missing a state that this device saw earlier. */
    differs(log: Log): boolean;
    /** Throws `rolled_back` if the log differs, because a removed device or member could be active in it again. */
    check(log: Log): void;
    note(log: Log): void;
    /** Waits for pending writes to the storage. */
    settled(): Promise<void>;
    private save;
}
export {};
