import type { Storage } from "../storage.js";
import { Conversation } from "./conversation.js";
import type { Http } from "./pair.js";
export { BrowserDeviceStore } from "./store.js";
/** The payload of a push notification for a private conversation. */
export interface SealedNotice {
    /** The recipient's user ID. */
    user: string;
    /** The conversation that contains the message. */
    conv: string;
    /** The message's sequence number. */
    seq: number;
    /** The encrypted text. Its `seq` identifies the entry that holds the text, which may be an edit of the message. */
    sealed?: {
        text: string;
        sender: string;
        type?: string;
        target?: number;
        seq?: number;
    };
}
/** Caches the keys that decrypt a conversation's next notifications without a network request. */
export declare function keepDigest(store: Storage, { conv, user, log, secrets }: Conversation): Promise<void>;
/** Returns the users who could send to a conversation when this device last read it. */
export declare function lastWriters(store: Storage, { conv, user }: Conversation): Promise<string[] | undefined>;
/**
 * Returns the plaintext of a push notification, or undefined if this device cannot decrypt it or the signature is invalid.
 * With a `session`, it fetches keys that this device has not cached, for up to 8 seconds. It does not check Merkle roots
 * or detect replays; those checks run when the conversation is opened.
 *
 * @example
 * ```ts
 * self.addEventListener("push", (event) => {
 *   const text = openNotice(new BrowserDeviceStore(), event.data.json());
 *   event.waitUntil(text.then((body) => self.registration.showNotification("New message", { body })));
 * });
 * ```
 */
export declare function openNotice(store: Storage, { user, conv, seq, sealed }: SealedNotice, session?: Http): Promise<string | undefined>;
