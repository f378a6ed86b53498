import type { Box, Entry } from "../protocol.js";
import { type Bytes } from "./bytes.js";
import { type Card, type Device } from "./device.js";
import { Secrets, type Place, type Secret } from "./secret.js";
import { type Fault, type Statement, type UserBody } from "./statement.js";
export declare const codesMax = 2;
export interface UserKey extends Place {
    public: Bytes;
    links: Bytes[];
    life: number;
}
/**
 * A valid statement. A generation ("life") is the part of the log from a `begin` or `anew` statement up to the next key
 * reset.
 */
interface Step extends Place {
    state: string;
    /** The number of the statement that started this generation. */
    life: number;
    /** The user's current key. */
    key: UserKey;
    /** The number of the latest statement that removed a device. */
    removal: number;
    boxes: Box[];
}
/** A card that was added to the key log. */
export interface Held extends Card {
    id: string;
    by: string;
    time: number;
    came: number;
    went?: number;
    /** The device's original ID, before any renewal. */
    first: string;
}
export declare class UserLog {
    readonly user: string;
    readonly conv: string;
    readonly steps: Step[];
    readonly keys: UserKey[];
    readonly cards: Map<string, Held>;
    /** Whether a device from before the latest key reset has disputed that reset. */
    denied: boolean;
    constructor(user: string);
    /** The number of valid statements. Statements are numbered from 1. */
    get number(): number;
    state(number?: number): string;
    at(number?: number): Step;
    /** Returns the number of the last statement in the same generation as the given statement. */
    endOfLife(number: number): number;
    /** Returns a device's card if the device was active at the given statement or was added later in the same generation. */
    since(number: number, id: string): Held | undefined;
    isIn(id: string): boolean;
    /** Returns whether a device was active until a key reset replaced it. */
    isReplaced(id: string): boolean;
    /** The active devices and recovery codes. */
    get present(): Held[];
    /** Processes the next statement. Calls must not overlap. An invalid statement is skipped, and the reason is returned. */
    add({ sender, text, time }: Entry, boxes?: Box[]): Promise<Fault | undefined>;
    judge(sender: string, text: string): Promise<Fault | (Statement<UserBody> & {
        ids: string[];
    })>;
    private signer;
    private judgeCards;
}
/** The secrets of the user's own key log that the given devices can decrypt. */
export declare class UserSecrets extends Secrets<UserKey> {
    readonly log: UserLog;
    private readonly devices;
    constructor(log: UserLog, devices: () => Device[]);
    protected unbox(key: UserKey): Promise<(Bytes | undefined)[]>;
    protected links(key: UserKey): [Bytes, UserKey[]][];
    protected fits(key: UserKey, secret: Secret): Promise<boolean>;
}
export {};
