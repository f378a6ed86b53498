import { type Bytes } from "./bytes.js";
import { type Content, type TextType } from "./content.js";
import type { ConvKey, ConvLog, ConvSecrets } from "./convlog.js";
import type { Device } from "./device.js";
import type { Secret } from "./secret.js";
import { type Fault } from "./statement.js";
/** An encrypted entry, as the server stores it. */
export interface Stored {
    seq: number;
    type: TextType;
    target?: number | undefined;
    sender: string;
    text: string;
}
export interface Text {
    /** The message ID in hexadecimal. It stays the same when the message is encrypted again. */
    id: string;
    /**
     * The sender saw the Merkle root `root` over the first `seen` entries. The recipient must check it against its own
     * history.
     */
    seen: number;
    root: string;
    content: Content;
}
/** The unencrypted header fields of an encrypted message, and its ciphertext. */
export interface Envelope {
    tag: string;
    key: number;
    id: string;
    device: string;
    sealed: Bytes;
}
export declare function envelopeOf(type: string, text: string): Envelope | undefined;
/** Returns the ID of an encrypted message without decoding the whole message. */
export declare function idOf(text: string): string | undefined;
/** Returns the tag by which the server counts a reaction. An empty emoji, which removes a reaction, has no tag. */
export declare function tagOf(secret: Secret, target: number, emoji: string): Promise<string>;
export declare function sealText(key: ConvKey, secret: Secret, device: Device, type: TextType, target: number, text: Text): Promise<string>;
/**
 * Decrypts and verifies a message with the key that has the given state. `signer` returns the signing device's public key,
 * or an error reason.
 */
export declare function openWith<Why extends string>(state: string, secret: Secret, stored: Stored, envelope: Envelope, signer: () => Bytes | Why): Promise<Text | Fault | Why>;
/**
 * Decrypts and validates a message, except for its Merkle root and replays. The log must include all earlier statements.
 * After `unknown_device`, refresh the sender's key log and try again. If the result is the same, the device does not
 * belong to the sender.
 */
export declare function openText(log: ConvLog, secrets: ConvSecrets, stored: Stored): Promise<Text | Fault | "no_secret" | "unknown_device">;
