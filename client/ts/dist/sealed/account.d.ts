import type { Client } from "../client.js";
import type { Storage } from "../storage.js";
import { Refusal } from "./bytes.js";
import { type Card, type Device } from "./device.js";
import { Directory } from "./directory.js";
import { type Memory } from "./store.js";
import { UserSecrets, type UserLog } from "./userlog.js";
/**
 * The encryption state of this device.
 *
 *   - `starting`: the user's key log has not been read yet.
 *   - `none`: the user has no keys, and the server does not allow creating them.
 *   - `ready`: this device can use private conversations.
 *   - `locked`: this device must be approved by another device or with a recovery code.
 *   - `removed`: another device removed this one.
 *   - `replaced`: a key reset replaced this device.
 */
export type DeviceState = "starting" | "none" | "ready" | "locked" | "removed" | "replaced";
/** One of the user's devices or recovery codes. */
export interface Listed {
    /** The device's ID. It changes whenever the device renews its keys. */
    id: string;
    /** Whether this is a device or a recovery code. */
    kind: "device" | "recovery";
    /** The display name. It is encrypted, so it is empty when read on an unapproved device. */
    name: string;
    /** When the device was approved, in Unix milliseconds. */
    time: number;
    /** The ID of the device that approved it. Absent for the first device. */
    by?: string;
    /** Whether this is the current device. */
    own: boolean;
}
/** A security event to show to the user once. Respond with `Sealed.dismiss` or `Sealed.disown`. */
export interface News {
    /** `let_in` if another device approved a new device, or `anew` if the user's keys were reset. */
    kind: "let_in" | "anew";
    /** The new device. */
    device: Listed;
    /** The device that approved it. */
    by?: Listed;
    /** When the event happened, in Unix milliseconds. */
    time: number;
}
export declare const triesMax = 10;
export declare function notLetIn(): Refusal;
export declare class Account {
    private readonly client;
    readonly user: string;
    private readonly store;
    readonly memory: Memory;
    private readonly name;
    private readonly changed;
    state: DeviceState;
    listed: Listed[];
    news: News[];
    /** The key pairs stored on this device. */
    devices: Device[];
    readonly directory: Directory;
    readonly log: UserLog;
    readonly secrets: UserSecrets;
    private readonly inTurn;
    private readonly describing;
    private renewTried;
    constructor(client: Client, user: string, store: Storage, memory: Memory, name: string, changed: (log: UserLog) => Promise<void>);
    /** The stored key pair that is active in the key log. */
    get device(): Device | undefined;
    read(): Promise<void>;
    /** Reads the user's key log, and creates the first statement if the log is empty. */
    start(): Promise<void>;
    /**
     * Creates a key pair. It keeps a year of old pairs, because a server that is restored from a backup knows this device
     * only by one of them.
     */
    newDevice(): Promise<Device>;
    cardOf(device: Device): Promise<Card>;
    /** Replaces the key pair once it is 30 days old, so that a stolen copy eventually stops working. */
    renew(): Promise<void>;
    /** Approves the device on a card that the user has confirmed. */
    letIn(card: Card): Promise<string>;
    makeRecoveryCode(): Promise<string>;
    /**
     * Approves this device with a recovery code. The code's card is bound to a state of the real key log, so it is invalid
     * in a forged one.
     */
    recover(code: string): Promise<void>;
    /** Removes devices, even if they have renewed their IDs. With `guests`, it also removes all devices that they approved. */
    remove(ids: string[], guests?: boolean): Promise<void>;
    startAnew(): Promise<void>;
    deny(): Promise<void>;
    dismiss({ device }: News): Promise<void>;
    signer(): Device;
    /** Appends the statement that `plan` builds from the latest log, and retries if another device appends first. */
    private say;
    private compose;
    /** Updates `state`, `listed` and `news` from the key log. */
    private describe;
    private stateNow;
}
