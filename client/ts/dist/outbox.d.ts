import { ChatError } from "./errors.js";
import { type Message, type Outgoing } from "./message.js";
import type { Ack, Attachment } from "./protocol.js";
import type { Sealer } from "./sealer.js";
import type { Write } from "./socket.js";
import type { Storage } from "./storage.js";
/** Uploads the files of a message. `progress` is called with a share from 0 to 1. */
export type Upload = (message: Outgoing, signal: AbortSignal, progress: (share: number) => void) => Promise<Attachment[]>;
/** The stored form of an outbox item. */
export interface Row {
    owner: string;
    user: string;
    message: Outgoing;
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
    private readonly changed;
    private readonly storage;
    private readonly within;
    private readonly sealer;
    private readonly cluster;
    private readonly discarded;
    private readonly upload?;
    private lanes;
    private failed;
    private online;
    private loaded;
    private user;
    private readonly owner;
    private release;
    private error;
    private deadline;
    constructor(write: Write, changed: (message: Outgoing) => void, storage: Storage | undefined, within: number, // send timeout in ms
    sealer: () => Promise<Sealer>, cluster: () => string | undefined, discarded: (message: Outgoing) => void, upload?: Upload | undefined);
    /** Claims the stored messages of this outbox, or lets other tabs take them over. */
    claim(on: boolean): void;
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
    private adopt;
    /** Discards the encrypted frames after a restore, because they refer to keys by sequence number. */
    restored(): void;
    connected(): void;
    disconnected(): void;
    /** Handles a permanent connection error. It fails all messages, unless a storage keeps them for a later attempt. */
    stop(error: ChatError): void;
    close(): void;
    private waiting;
    private item;
    private lane;
    private push;
    private regroup;
    private store;
    private unstore;
    private fillAll;
    private fill;
    private uploadFiles;
    /** Encrypts a message. The ciphertext is not stored, because the server recognizes a retry by its ID alone. */
    private seal;
    private answered;
    private refused;
    private resume;
    /** Fails the messages that are past their deadline. While the client is offline, it repeats at the next deadline. */
    private expire;
    private fail;
    private remove;
    private takeFailed;
}
