import type { Attachment } from "../protocol.js";
import { type Bytes, type Reader } from "./bytes.js";
/** Describes one encrypted upload. */
export interface SealedBlob {
    /** The upload's ID. */
    file: string;
    /** The decryption key, in base64url. */
    key: string;
    /** The checksum of the ciphertext, in hexadecimal. */
    sha256: string;
    /** The size of the plaintext, in bytes. */
    size: number;
}
/** An attachment in a private (end-to-end encrypted) conversation. */
export interface SealedAttachment extends Attachment {
    /** The file's decryption key, in base64url. */
    key?: string;
    /** The preview image, which is a separate encrypted upload. */
    sealed_preview?: SealedBlob;
}
export interface Content {
    content_type?: string;
    /** The message text, or the emoji of a reaction. */
    text: string;
    mentions?: string[];
    everyone?: string;
    attachments?: SealedAttachment[];
}
export type TextType = "message" | "edit" | "redact" | "react";
/** Validates the content for an entry type. Returns an error code and message, or undefined if it is valid. */
export declare function faultOf(type: TextType, content: Content): [code: string, why: string] | undefined;
/** Encodes content that has passed `faultOf`. */
export declare function contentBytes({ content_type, text, mentions, everyone, attachments }: Content): Bytes;
/** Omits empty fields, as the server's frames do. */
export declare function present<T extends object>(fields: T): T;
export declare function readContent(r: Reader): Content;
