import { ChatError } from "./errors.js";
import { type Message, type Outgoing } from "./message.js";
import type { Ack } from "./protocol.js";
import type { Sealer } from "./sealer.js";
import type { Write } from "./socket.js";
import type { Storage } from "./storage.js";
export interface Item {
    key: string;
    message: Outgoing;
    drawn: boolean;
    stored: boolean;
    write?: object;
    unsaved?: boolean;
    untried?: boolean;
    sealed?: {
        id?: string;
    };
    sealing?: boolean;
    wired: boolean;
    doubt: boolean;
    until: number;
    resolve(ack: Ack): void;
    reject(error: ChatError): void;
}
/** The stored form of an outbox item. */
export interface Row {
    owner: string;
    user: string;
    message: Outgoing;
    /** The message has never been transmitted, so the user can still discard it after a restart. */
    untried?: boolean;
}
export declare const prefix = "outbox/";
/**
 * Sends messages in the order of the calls. A message keeps its ID across retries, so it is stored only once, and its
 * `after` field references the previous unacknowledged message. After a temporary error, a conversation waits for all
 * outstanding responses and then resumes at the first failed message.
 *
 * If there is a storage, each message is saved before it is sent, and stays there until it is acknowledged or discarded.
 * The next page load takes over the messages that a closed page left behind.
 */
export declare class Outbox {
    private readonly write;
    protected readonly changed: (message: Outgoing) => void;
    protected readonly storage: Storage | undefined;
    protected readonly within: number;
    private readonly sealer;
    private readonly cluster;
    protected readonly discarded: (message: Outgoing) => void;
    private readonly storeDecrypted?;
    protected readonly uploads: boolean;
    private lanes;
    protected failed: Item[];
    protected online: boolean;
    protected loaded: boolean;
    private user;
    protected readonly owner: string;
    protected release: (() => void) | undefined;
    private error;
    private deadline;
    constructor(write: Write, changed: (message: Outgoing) => void, storage: Storage | undefined, within: number, // send timeout in ms
    sealer: () => Promise<Sealer>, cluster: () => string | undefined, discarded: (message: Outgoing) => void, storeDecrypted?: boolean | undefined);
    /** Claims the stored messages of this outbox, so that no other tab takes them over. */
    start(): void;
    /** Called when the client is stopped. */
    pause(): void;
    /** Returns the unsent and failed messages in the order of the calls. */
    list(conv?: string): Outgoing[];
    /** Whether messages outlast a permanent connection error. */
    get durable(): boolean;
    /** Whether any message is waiting to be acknowledged. */
    get sending(): boolean;
    send(message: Message): Promise<Ack>;
    /** Resends a failed message, after all messages that are already waiting. */
    retry(id: string): void;
    /** Removes a message that has failed or has not been transmitted yet. Returns whether it did. */
    discard(id: string): boolean;
    /** Assigns the outbox to a user, and takes over that user's stored messages from closed tabs. */
    load(user: string): Promise<void>;
    protected adopt(key: string, { message, untried }: Row): void;
    /** Discards the encrypted frames after a restore, because they refer to keys by sequence number. */
    restored(): void;
    connected(): void;
    disconnected(): void;
    /** Handles a permanent connection error. It fails all messages, unless a storage keeps them for a later attempt. */
    stop(error: ChatError): void;
    close(): void;
    protected waiting(): Item[];
    private item;
    protected lane(message: Message): string;
    protected push(item: Item): void;
    private regroup;
    protected store(item: Item): void;
    /** Returns whether a restart would lose any part of a message. */
    protected isVolatile(item: Item): boolean;
    protected reportVolatile(item: Item): void;
    protected unstore(item: Item): void;
    private fillAll;
    protected fill(name: string): void;
    private storeAsTried;
    /** Returns the message to transmit, or undefined if it is not ready. */
    protected prepared(item: Item): Outgoing | undefined;
    /** Encrypts a message. The ciphertext is not stored, because the server recognizes a retry by its ID alone. */
    private seal;
    private answered;
    private refused;
    private resume;
    /** Fails the messages that are past their deadline. While the client is offline, it repeats at the next deadline. */
    private expire;
    protected fail(item: Item, error: ChatError): void;
    protected remove(item: Item): void;
    protected takeFailed(id: string): Item | undefined;
}
