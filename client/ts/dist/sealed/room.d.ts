import type { Client, HistoryOptions } from "../client.js";
import type { Page } from "../protocol.js";
import type { Storage } from "../storage.js";
import type { Account } from "./account.js";
import { Conversation, type Doubts } from "./conversation.js";
import { type EmojiTable } from "./reactions.js";
import { Reader, type ReaderOptions } from "./reader.js";
import { Writer } from "./writer.js";
/** The security status of a private conversation, derived from its signed statements. */
export interface Status extends Doubts {
    /** The signed title. */
    title: string;
    /** Users whom the server lists as members, but whom no member has added. They cannot decrypt anything. */
    ghosts: string[];
    /**
     * Members who have reset their keys, and cannot decrypt new messages until they are readmitted. `denied` is true if one
     * of the member's earlier devices disputes the reset.
     */
    anew: {
        user: string;
        denied: boolean;
    }[];
    /** Whether this device is approved, but has no access to this conversation until another member readmits the user. */
    outside: boolean;
    /**
     * Whether the user may readmit at least one of the users in `ghosts` or `anew`. If `outside` is also true, both users of a
     * direct conversation have reset their keys, and each must readmit the other. In a conversation with themselves, the user
     * readmits themselves.
     */
    mayLetIn: boolean;
}
export interface RoomOptions extends Pick<ReaderOptions, "eager" | "opened"> {
    store: Storage;
    emoji: EmojiTable | undefined;
    emit(event: "conversation" | "reread" | "withdrawn", conv: string): void;
}
type Request = {
    type: string;
    id?: string;
    target?: number;
    text?: string;
    mentions?: string[];
} & Record<string, unknown>;
export declare class Room {
    private readonly client;
    private readonly account;
    readonly conv: string;
    private readonly options;
    readonly of: Conversation;
    readonly reader: Reader;
    readonly writer: Writer;
    private readonly reactions;
    private timer;
    private tending;
    private keys;
    private closed;
    constructor(client: Client, account: Account, conv: string, options: RoomOptions);
    get status(): Status;
    answer(request: Request): Promise<unknown>;
    /** Fetches an encrypted history page, together with the conversation's keys. */
    fetchPage(request: HistoryOptions): Promise<Page>;
    /** Retries decryption after the device or the conversation got new keys. */
    tryAgain(): Promise<void>;
    changed(): void;
    /** Stops background work, and resolves when pending writes to the storage have finished. */
    close(): Promise<void>;
    /**
     * Replaces a key that another member created with bad wrapped keys or links. If that fails, the next message tries
     * again.
     */
    private tend;
    private info;
    /** Returns the tags under which the user has reacted to a message with an emoji. */
    private ownTags;
    /** Lists who reacted. The filtering by emoji runs on the device, because one emoji has several tags. */
    private reactors;
}
export {};
