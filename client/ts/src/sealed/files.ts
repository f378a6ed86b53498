// File encryption. Each file has its own key and is split into numbered 64 KiB chunks with the last one marked,
// as in the age format.
import { ChatError } from "../errors.js";
import type { Files } from "../files.js";
import type { TransferOptions, UploadOptions } from "../upload.js";
import { allZero, decode, encode, join, parsed, random, u64, u8, zeros, type Bytes } from "./bytes.js";
import type { SealedAttachment, SealedBlob } from "./content.js";
import { aesKey, gcmOpen, gcmSeal, hmac, hmacKey, requireWebCrypto, sha256 } from "./primitives.js";

const pieceBytes = 64 << 10;
const tagBytes = 16;
const stepBytes = 32 * pieceBytes; // bytes of a file held in memory at a time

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
export const newFileKey = (): string => {
  requireWebCrypto();
  return encode(random(32));
};

/** Returns the padded size. Padding hides all but the five most significant bits of a file's length. */
function padded(size: number): number {
  const step = 2 ** Math.max(0, size.toString(2).length - 5);
  return Math.ceil(size / step) * step;
}

const piecesOf = (size: number): number => Math.max(1, Math.ceil(padded(size) / pieceBytes));
const ivOf = (piece: number, size: number): Bytes => join(zeros(3), u64(piece), u8(Number(piece === piecesOf(size) - 1)));

/** Returns the size of the ciphertext for a file of `size` bytes. The server's upload limit applies to this size. */
export const sealedSize = (size: number): number => padded(size) + piecesOf(size) * tagBytes;

function keyBytes(key = ""): Bytes {
  const bytes = parsed(() => decode(key));
  if (bytes?.length !== 32) throw new ChatError("invalid", "invalid file key: use a key returned by newFileKey or uploadSealed");
  return bytes;
}

async function* stepsOf(blob: Blob, signal?: AbortSignal): AsyncGenerator<Bytes> {
  for (let at = 0; at === 0 || at < padded(blob.size); at += stepBytes) {
    if (signal?.aborted) throw new ChatError("canceled", "the transfer was canceled");
    const step = zeros(Math.min(stepBytes, padded(blob.size) - at));
    const read = await blob.slice(at, at + stepBytes).arrayBuffer().catch((cause) => {
      throw new ChatError("invalid", "cannot read the file: it was changed, moved or deleted", 0, { cause });
    });
    step.set(new Uint8Array(read));
    yield step;
  }
}

/** Encrypts a file. The key must not be used for any other data. */
export async function sealFile(blob: Blob, key: string, signal?: AbortSignal): Promise<Blob> {
  const aes = await aesKey(keyBytes(key));
  const parts: Blob[] = []; // the browser may keep Blobs on disk
  let piece = 0;
  for await (const step of stepsOf(blob, signal)) {
    const seal = (_: unknown, i: number) => gcmSeal(aes, ivOf(piece++, blob.size), step.subarray(i * pieceBytes, (i + 1) * pieceBytes));
    parts.push(new Blob(await Promise.all(Array.from({ length: Math.max(1, Math.ceil(step.length / pieceBytes)) }, seal))));
  }
  return new Blob(parts);
}

/** Decrypts a stream of ciphertext, which may be split at any positions. */
export async function* openFile(chunks: AsyncIterable<Uint8Array>, { key, size = 0 }: Partial<SealedBlob>): AsyncGenerator<Uint8Array> {
  requireWebCrypto();
  const aes = await aesKey(keyBytes(key));
  const corrupt = new ChatError("corrupt", "the downloaded file does not match its checksum: download it again");
  let held = zeros(0);
  let piece = 0;
  const nextBytes = () => Math.min(pieceBytes, padded(size) - piece * pieceBytes) + tagBytes;
  for await (const chunk of chunks) {
    held = join(held, chunk as Bytes);
    for (; piece < piecesOf(size) && held.length >= nextBytes(); piece++) {
      const clear = await gcmOpen(aes, ivOf(piece, size), held.subarray(0, nextBytes()));
      const end = Math.max(0, size - piece * pieceBytes);
      if (!clear || !allZero(clear.subarray(end))) throw corrupt;
      held = held.subarray(nextBytes());
      yield clear.subarray(0, end);
    }
    if (piece === piecesOf(size) && held.length) throw corrupt;
  }
  if (piece < piecesOf(size)) throw corrupt;
}

/**
 * Derives the actual key from the caller's key and the file's contents. Reusing a key for different contents would repeat
 * the IVs.
 */
async function keyFor(blob: Blob, key: string, signal?: AbortSignal): Promise<string> {
  let sum = join(u64(blob.size));
  for await (const step of stepsOf(blob, signal)) sum = await sha256(sum, step);
  return encode(await hmac(await hmacKey(keyBytes(key)), sum));
}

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
export async function uploadSealed(files: Files, conv: string, blob: Blob, options: SealedUploadOptions = {}): Promise<SealedUpload> {
  requireWebCrypto();
  const { key: given, preview, progress, ...rest } = options;
  const key = given ? await keyFor(blob, given, rest.signal) : newFileKey();
  const sealed = await sealFile(blob, key, rest.signal);
  const { file, sha256: stored } = await files.upload(conv, sealed, { ...rest, sealed: true, progress: inClearBytes(progress, blob.size) });
  const small = preview && (await uploadSealed(files, conv, preview, { ...rest, file: undefined }));
  return { file, key, sha256: stored, size: blob.size, ...(small && { preview: small.size, sealed_preview: small }) };
}

function inClearBytes(progress: TransferOptions["progress"], size: number): TransferOptions["progress"] {
  return progress && ((stored) => progress({ ...stored, sent: Math.round(size * (stored.sent / sealedSize(size))), size }));
}

/**
 * Streams the plaintext of an encrypted attachment, or of its `sealed_preview`. The data is proven to be the sender's only
 * when the stream ends without a `corrupt` error.
 */
export function readSealed(files: Files, conv: string, blob: Partial<SealedBlob>, options: TransferOptions = {}): AsyncGenerator<Uint8Array> {
  const { file, sha256: stored, size = 0 } = blob;
  return openFile(files.read(conv, { file, sha256: stored, size: sealedSize(size) }, { ...options, progress: inClearBytes(options.progress, size) }), blob);
}

/** Like {@link readSealed}, but returns the whole file as a Blob. The file must fit in memory. */
export async function downloadSealed(files: Files, conv: string, blob: Partial<SealedBlob>, options?: TransferOptions): Promise<Blob> {
  const chunks: BlobPart[] = [];
  for await (const chunk of readSealed(files, conv, blob, options)) chunks.push(chunk as BlobPart);
  return new Blob(chunks, { type: "application/octet-stream" }); // with any other type, or none, a browser might render the file as a page
}
