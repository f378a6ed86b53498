import { ChatError } from "./errors.js";
import { type Message, type Outgoing } from "./message.js";
import type { Ack } from "./protocol.js";
import type { Sealer } from "./sealer.js";
import type { Write } from "./socket.js";
import type { Storage } from "./storage.js";
/**
 * Sends messages in the order of the calls. Each keeps its id over all attempts, so that it
 * is appended once, and names in `after` the one before it that has no answer. After a refusal
 * for now a conversation waits for all its answers, and goes on from the first that failed.
 *
 * With a storage, a message is in there before it is sent, and stays until the service has it
 * or it is discarded. The next page takes over what a closed one has left.
 */
export declare class Outbox {
    private readonly write;
    private readonly changed;
    private readonly storage;
    private readonly within;
    private readonly sealer;
    private readonly cluster;
    private lanes;
    private failed;
    private online;
    private loaded;
    private user;
    private readonly owner;
    private readonly release;
    constructor(write: Write, changed: (message: Outgoing) => void, storage: Storage | undefined, within: number, // ms, after which a message counts as not sent
    sealer: () => Promise<Sealer>, cluster: () => string | undefined);
    /** Everything that the service does not have, in the order of the calls. */
    list(conv?: string): Outgoing[];
    /** Whether a message waits for its answer. */
    get sending(): boolean;
    send(message: Message): Promise<Ack>;
    /** Sends a failed message again, behind all others. */
    retry(id: string): void;
    /** Forgets a message that failed, or that was not tried yet. Reports whether it did. */
    discard(id: string): boolean;
    /** Takes over what is stored of the user, whose outbox this is from now on. */
    load(user: string): Promise<void>;
    private adopt;
    /** After a restore, the seq of a key may be another key's. */
    restored(): void;
    connected(): void;
    disconnected(): void;
    /** Ends with an error that no further connection mends. With a storage everything stays. */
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
    /** The sealed form is not stored: the service knows a repeat by its id, whatever the text. */
    private seal;
    private answered;
    private refused;
    private resume;
    private expire;
    private fail;
    private remove;
    private takeFailed;
}
