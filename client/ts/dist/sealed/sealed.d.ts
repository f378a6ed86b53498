import type { Client, CreateOptions } from "../client.js";
import { type Outgoing } from "../message.js";
import type { Ack, Entry, Found } from "../protocol.js";
import type { Sealer } from "../sealer.js";
import type { Storage } from "../storage.js";
import { type DeviceState, type Listed, type News } from "./account.js";
import { type Guest, type Http } from "./pair.js";
import type { EmojiTable } from "./reactions.js";
import type { OpenedEntry } from "./reader.js";
import { type Status } from "./room.js";
import { type Query } from "./search.js";
/** The options of {@link Sealed.open}. */
export interface SealedOptions {
    /**
     * Stores this device's keys: a `BrowserDeviceStore`, or a `FileStorage` in Node.js. Use a separate store for each
     * cluster.
     */
    store: Storage;
    /**
     * The expected user ID. If set, the store is read while the client connects, and a connection as another user is
     * rejected.
     */
    user?: string;
    /** This device's name in the user's device list, at most 32 bytes. */
    name?: string;
    /** A `Session`, or any object with its `http` method. Required for approving devices with a code. */
    session?: Http;
    /**
     * Returns all emoji that users can react with. Without it, the notes of a history page include only about 50 common
     * emoji.
     */
    emoji?: EmojiTable;
    /**
     * Makes `history` return a page before its Merkle proofs are verified. Tampering is then reported by the `conversation`
     * and `withdrawn` events.
     */
    eager?: boolean;
}
/** The events of {@link Sealed.on}, and the value that each passes to its listeners. */
export interface SealedEvents {
    /** `state`, `devices` or `news` may have changed. */
    device: undefined;
    /** The {@link Sealed.status} of the conversation with this ID may have changed. */
    conversation: string;
    /** Entries of this conversation that were unreadable may be readable now. Read them again. */
    reread: string;
    /**
     * A message of this conversation that was returned because of `eager` is forged or replayed. Discard the entries and
     * read them again.
     */
    withdrawn: string;
}
/** Reports in how many of the user's private conversations the key has been rotated. */
export type RekeyProgress = (done: number, all: number) => void;
/**
 * End-to-end encryption for a `Client`. It encrypts and decrypts private conversations, and manages the user's devices.
 * See docs/guides/end-to-end-encryption.md.
 *
 * @example
 * ```ts
 * import { connect, privateID } from "@chatnode/client";
 * import { BrowserDeviceStore, Sealed } from "@chatnode/client/sealed";
 *
 * const store = new BrowserDeviceStore();
 * const chat = connect(location.origin, { session, sealed: (chat) => Sealed.open(chat, { store, session }) });
 * await (await chat.sealed()).start();
 * await chat.send({ conv: privateID("ann", "bob"), text: "Only Bob can read this" });
 * ```
 */
export declare class Sealed implements Sealer {
    private readonly client;
    private readonly options;
    private world;
    private loading;
    private opened;
    private readonly listeners;
    private constructor();
    /**
     * Creates the module for a client's `sealed` option. Rejects with `unsupported_version` on a page without HTTPS, in an
     * outdated browser, or on a platform without WebCrypto.
     */
    static open(client: Client, options: SealedOptions): Promise<Sealed>;
    /** The encryption state of this device. */
    get state(): DeviceState;
    /** The user's active devices and recovery codes. */
    get devices(): Listed[];
    /** The security events that the user has not dismissed yet. */
    get news(): News[];
    /** Whether the user has at least one recovery code. */
    get hasRecoveryCode(): boolean;
    /** Adds a listener for one of the {@link SealedEvents}, and returns a function that removes it. */
    on<E extends keyof SealedEvents>(event: E, listener: (event: SealedEvents[E]) => void): () => void;
    /**
     * Loads the user's devices and subscribes to changes. If the user has no keys, it creates the first ones, so that other
     * users can add this user to private conversations. Methods that need the keys call it automatically.
     */
    start(): Promise<void>;
    /**
     * Requests approval of this new device. When an approved device calls {@link awaitDevice}, `code` is called with a code
     * for the user to type there. Resolves once this device is approved.
     */
    askToBeLetIn({ code, signal }: {
        code(code: string): void;
        signal?: AbortSignal;
    }): Promise<void>;
    /** On an approved device, waits up to 15 minutes until a new device calls {@link askToBeLetIn} and shows its code. */
    awaitDevice({ signal }?: {
        signal?: AbortSignal;
    }): Promise<Guest>;
    /**
     * Generates a recovery code. The code is not stored, so show it to the user. If the user already has two, it replaces
     * the older one.
     */
    makeRecoveryCode(): Promise<string>;
    /** Approves this device with a recovery code. */
    recover(code: string): Promise<void>;
    /**
     * Removes other devices, and rotates the keys of all private conversations. An interrupted rotation resumes at the next
     * start.
     */
    remove(ids: string[], { progress }?: {
        progress?: RekeyProgress;
    }): Promise<void>;
    /** Acknowledges a security event, which removes it from {@link news}. */
    dismiss(news: News): Promise<void>;
    /**
     * Rejects a security event that the user did not cause. For a device approval, it removes the new device, the approving
     * device, and all devices that they approved. For a key reset, it disputes the reset.
     */
    disown(news: News, { progress }?: {
        progress?: RekeyProgress;
    }): Promise<void>;
    /**
     * Resets the user's keys and makes this the only device. It is the last resort for a user who has lost all devices and
     * recovery codes. The user can read each conversation again only after another member readmits them.
     */
    startAnew(): Promise<void>;
    /**
     * Deletes the user's keys and other encryption data from this device. It works offline. The device stays in the user's
     * device list until another device removes it.
     */
    signOut(user?: string | undefined): Promise<void>;
    /**
     * Trusts the server's current key logs after a `rolled_back` error. Call it only after the operator has confirmed a
     * restore from backup. Devices and members that were removed since the backup have access again.
     */
    acceptRestore(): Promise<void>;
    /**
     * Returns a user's key fingerprint, which two people can compare to verify the user's devices. Returns undefined if the
     * user has no keys.
     */
    codeOf(user: string): Promise<string | undefined>;
    /** Returns those of the given users who have no keys, and therefore cannot join private conversations yet. */
    withoutKeys(users: string[]): Promise<string[]>;
    /** Creates a private group conversation. It generates an ID unless `options.conv` is set. */
    create(options?: Partial<CreateOptions>): Promise<Ack & {
        conv: string;
    }>;
    /** Returns the security status of a private conversation, or undefined if the conversation has not been read yet. */
    status(conv: string): Status | undefined;
    /**
     * Readmits a user who is listed in `ghosts` or `anew` of the conversation's {@link status}. Confirm the person's
     * identity first.
     */
    letIn(conv: string, user: string): Promise<Ack>;
    /** Decrypts cached entries again from their `stored` field, for example after the `reread` event. */
    reopen(conv: string, entries: OpenedEntry[]): Promise<OpenedEntry[]>;
    /**
     * Like `Client.search`, but runs on this device. It searches the private conversations in `convs`, or all of them by
     * default.
     */
    search(text: string, { convs, zone, ...query }?: Query & {
        convs?: string[];
        zone?: string;
    }): Promise<Found>;
    /** Used by the client to handle a request for a private conversation. */
    answer(request: {
        type: string;
    } & Record<string, unknown>): Promise<unknown>;
    /** Used by the client to encrypt a message. */
    seal(message: Outgoing, stale: boolean): Promise<{
        id: string;
    }>;
    /**
     * Used by the client to decrypt a subscription's entries. It retries temporary errors indefinitely, so that no entry is
     * skipped.
     */
    unseal(conv: string, entries: Entry[], from: number): Promise<Entry[]>;
    private emit;
    private session;
    private load;
    private account;
    private follow;
    private grown;
    private reset;
    private room;
    private roomOf;
    private logsOf;
    /** Returns the user's private conversations, most recently active first. */
    private conversations;
    private find;
    private takeOut;
    private rekey;
}
