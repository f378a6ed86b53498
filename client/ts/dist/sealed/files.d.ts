import type { Files } from "../files.js";
import type { TransferOptions, UploadOptions } from "../upload.js";
import type { SealedAttachment, SealedBlob } from "./content.js";
/** The options of {@link uploadSealed}. */
export interface SealedUploadOptions extends UploadOptions {
    /**
     * A key from {@link newFileKey}. A later call with the same `key`, `file` and contents resumes the upload, even after a
     * restart.
     */
    key?: string;
}
/** The result of {@link uploadSealed}. Add a `name` to use it as an attachment. */
export type SealedUpload = SealedBlob & Pick<SealedAttachment, "preview" | "sealed_preview">;
/** Generates a random file key, for resumable uploads with {@link uploadSealed}. */
export declare const newFileKey: () => string;
/** Returns the size of the ciphertext for a file of `size` bytes. The server's upload limit applies to this size. */
export declare const sealedSize: (size: number) => number;
/** Encrypts a file. The key must not be used for any other data. */
export declare function sealFile(blob: Blob, key: string, signal?: AbortSignal): Promise<Blob>;
/** Decrypts a stream of ciphertext, which may be split at any positions. */
export declare function openFile(chunks: AsyncIterable<Uint8Array>, { key, size }: Partial<SealedBlob>): AsyncGenerator<Uint8Array>;
/**
 * Encrypts and uploads a file for a private conversation, and its preview image if one is given. Add a `name` to the
 * result to use it as an attachment.
 *
 * @example
 * ```ts
 * const uploaded = await uploadSealed(files, conv, new Blob(["Green tea: 2 minutes"]));
 * await chat.send({ conv, text: "", attachments: [{ ...uploaded, name: "recipe.txt" }] });
 * ```
 */
export declare function uploadSealed(files: Files, conv: string, blob: Blob, options?: SealedUploadOptions): Promise<SealedUpload>;
/**
 * Streams the plaintext of an encrypted attachment, or of its `sealed_preview`. The data is proven to be the sender's only
 * when the stream ends without a `corrupt` error.
 */
export declare function readSealed(files: Files, conv: string, blob: Partial<SealedBlob>, options?: TransferOptions): AsyncGenerator<Uint8Array>;
/** Like {@link readSealed}, but returns the whole file as a Blob. The file must fit in memory. */
export declare function downloadSealed(files: Files, conv: string, blob: Partial<SealedBlob>, options?: TransferOptions): Promise<Blob>;
