import type { Options } from "./client.js";
import { Nodes } from "./nodes.js";
import type { Attachment } from "./protocol.js";
import { type Transfer } from "./transfer.js";
import { type TransferOptions, type Uploaded, type UploadOptions } from "./upload.js";
/** Returns the URL path of an uploaded file, which is valid on every node. Append `/preview` for its preview image. */
export declare function filePath(conv: string, file: string): string;
/**
 * Uploads and downloads attachments over HTTP. It does not need a `Client`. See docs/guides/attachments.md.
 *
 * @example
 * ```ts
 * const files = new Files("http://127.0.0.1:7400", { token });
 * const uploaded = await files.upload("tea", new Blob(["Green tea: 2 minutes"]));
 * await chat.send({ conv: "tea", text: "", attachments: [{ ...uploaded, name: "recipe.txt" }] });
 * ```
 */
export declare class Files {
    private readonly nodes;
    private readonly token;
    private readonly bodySize;
    private bodies;
    private readonly queue;
    /** Creates a file client that uses only the given addresses, unless they are a `Nodes` object. Either `session` or `token` is required. */
    constructor(nodes: string | string[] | Nodes, { session, token }: Pick<Options, "session" | "token">);
    /**
     * Uploads a file for a message to `conv`, resuming after connection and node failures. Add a `name` to the result and
     * send it in a message's `attachments` within a day. For a private conversation, use `uploadSealed` instead.
     */
    upload(conv: string, blob: Blob, options?: UploadOptions): Promise<Uploaded>;
    /** Deletes an upload that has not been attached to a message. */
    abandon(conv: string, file: string): Promise<void>;
    /**
     * Streams the contents of an attachment, resuming after connection and node failures. Throws `corrupt` at the end if the
     * contents do not match the attachment's checksum.
     */
    read(conv: string, { file, size, sha256 }: Partial<Attachment>, options?: TransferOptions): AsyncGenerator<Uint8Array>;
    /** Like {@link read}, but returns the whole file as a Blob. The file must fit in memory. */
    download(conv: string, attachment: Partial<Attachment>, options?: TransferOptions): Promise<Blob>;
    /**
     * Returns a signed URL that downloads the file without a token. It is valid for an hour, or until the user leaves the
     * conversation.
     */
    link(conv: string, { file, name }: Partial<Attachment>): Promise<string>;
    /**
     * Sets the avatar image of `conv`, or of the user if `conv` is omitted, and returns the new `avatar` value. Pass null to
     * remove it.
     */
    setPicture(picture: Blob | null, conv?: string): Promise<string>;
    /**
     * Sends an authenticated, idempotent request to the first available node. Use it to fetch a preview image or an `avatar`
     * path.
     */
    request(method: string, path: string, request?: Partial<Transfer>): Promise<Response>;
    private pieces;
    private stream;
    /** Downloads one range per request. Without streams, this is what reports progress, detects a stall and makes a download resumable. */
    private ranges;
    /** Sends one request to the current node. If that node is down, later requests use the next one. */
    private send;
}
