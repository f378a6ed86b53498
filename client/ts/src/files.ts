import type { Options } from "./client.js";
import { asChatError, ChatError } from "./errors.js";
import { hex, newID } from "./ids.js";
import { isPrivate } from "./message.js";
import { Nodes } from "./nodes.js";
import type { Attachment } from "./protocol.js";
import { tell } from "./retry.js";
import { Sha256 } from "./sha256.js";
import { canceled, transfer, watchdog, type Transfer } from "./transfer.js";
import { BodySize, json, Patience, Upload, type TransferOptions, type Uploaded, type UploadOptions } from "./upload.js";

const bodiesMax = 3; // at once; a node takes four of one user

/** The path of an uploaded file on any node. Its preview is at this path with `/preview` added. */
export function filePath(conv: string, file: string): string {
  return `${uploadPath(conv)}/${encodeURIComponent(file)}`;
}

const uploadPath = (conv: string): string => `/v1/files/${encodeURIComponent(conv)}`;
const picturePath = (conv?: string): string => (conv ? `/v1/conversations/${encodeURIComponent(conv)}/picture` : "/v1/profile/picture");

/** Uploads and downloads files. It needs the feature `files`, and no connection of a `Client`. */
export class Files {
  private readonly nodes: Nodes;
  private readonly token: (refused: boolean) => string | Promise<string>;
  private readonly bodySize = new BodySize();
  private bodies = 0;
  private readonly queue: (() => void)[] = [];

  constructor(nodes: string | string[] | Nodes, { session, token }: Pick<Options, "session" | "token">) {
    if (!token && !session) throw new ChatError("invalid", "the token or session option is required");
    this.nodes = nodes instanceof Nodes ? nodes : new Nodes(nodes);
    this.token = typeof token === "string" ? () => token : (token ?? ((refused) => session!.token(refused)));
  }

  /** Uploads a file for a message to `conv`, over broken connections and lost nodes. Name the result in `attachments` within a day. */
  upload(conv: string, blob: Blob, options: UploadOptions = {}): Promise<Uploaded> {
    if (isPrivate(conv) && !options.sealed) {
      return Promise.reject(new ChatError("invalid", "files in private conversations must be encrypted: use uploadSealed"));
    }
    return new Upload((path, request) => this.send(path, request), this.bodySize, uploadPath(conv), blob, options).run();
  }

  /** Deletes an upload that no message names. */
  async abandon(conv: string, file: string): Promise<void> {
    await this.request("DELETE", filePath(conv, file));
  }

  /** Yields the bytes of a file, over broken connections and lost nodes. Throws `corrupt` at the end if they lack the attachment's hash. */
  async *read(conv: string, { file = "", size = 0, sha256 }: Partial<Attachment>, options: TransferOptions = {}): AsyncGenerator<Uint8Array> {
    const hash = new Sha256();
    const patience = new Patience(options);
    let received = 0;
    do {
      try {
        for await (const chunk of this.readFrom(filePath(conv, file), received, options.signal)) {
          hash.update(chunk);
          patience.progressed();
          tell(options.progress, { sent: (received += chunk.length), size });
          yield chunk;
        }
        break;
      } catch (error) {
        await patience.wait(error as ChatError, received, size);
      }
    } while (!size || received < size);
    if (sha256 && sha256 !== hex(hash.sum())) throw new ChatError("corrupt", "the downloaded file does not match its checksum: download it again");
  }

  /** Like `read`, for a file that fits into memory. */
  async download(conv: string, attachment: Partial<Attachment>, options?: TransferOptions): Promise<Blob> {
    const chunks: BlobPart[] = [];
    for await (const chunk of this.read(conv, attachment, options)) chunks.push(chunk as BlobPart);
    return new Blob(chunks, { type: "application/octet-stream" }); // with another type, or none, a browser could make a page of it
  }

  /** An address that opens the file without a token, for an hour or until the user leaves the conversation. */
  async link(conv: string, { file = "", name }: Partial<Attachment>): Promise<string> {
    const { url } = await this.request("POST", `${filePath(conv, file)}/link`).then(json<{ url: string }>);
    return this.nodes.current + url + (name ? `&name=${encodeURIComponent(name)}` : "");
  }

  /** Sets the picture of a conversation, or else of the user, and returns the new `avatar`. With null it removes the picture. */
  async setPicture(picture: Blob | null, conv?: string): Promise<string> {
    const request = { headers: { "Idempotency-Key": newID() }, body: await picture?.arrayBuffer() };
    const { avatar = "" } = await this.request(picture ? "PUT" : "DELETE", picturePath(conv), request).then(json<{ avatar?: string }>);
    return avatar;
  }

  /** Makes a request that may be repeated, at the first node that answers: for a preview, or an `avatar` that is a path. */
  async request(method: string, path: string, request: Partial<Transfer> = {}): Promise<Response> {
    if (!path.startsWith("/")) throw new ChatError("invalid", "expected a path that starts with /, so that the token is sent only to the server");
    for (let left = this.nodes.all.length - 1; ; left--) {
      try {
        return await this.send(path, { headers: {}, ...request, method });
      } catch (error) {
        if (left <= 0 || !isGone(error as ChatError)) throw error;
      }
    }
  }

  private async *readFrom(path: string, offset: number, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
    const response = await this.send(path, { method: "GET", headers: offset ? { Range: `bytes=${offset}-` } : {}, signal });
    let skip = response.status === 206 ? 0 : offset; // a proxy may ignore Range
    const reader = response.body!.getReader();
    try {
      for (;;) {
        const dog = watchdog(signal); // only while the reader waits for the network, however slow the caller is
        dog.signal.onabort = () => void reader.cancel().catch(() => {});
        const { done, value } = await reader.read().finally(dog.stop);
        dog.signal.throwIfAborted();
        if (done) return;
        if (value.length > skip) yield value.subarray(skip);
        skip = Math.max(0, skip - value.length);
      }
    } catch (cause) {
      throw signal?.aborted ? canceled(cause) : asChatError(cause, "unavailable", "the download was interrupted");
    } finally {
      reader.cancel().catch(() => {});
    }
  }

  /** Makes one request to the present node, and moves on to the next node if that one is gone. */
  private async send(path: string, request: Transfer): Promise<Response> {
    if (request.body && ++this.bodies > bodiesMax) await new Promise<void>((turn) => this.queue.push(turn));
    const node = this.nodes.current;
    const attempt = async (refused: boolean) =>
      transfer(node + path, { ...request, headers: { ...request.headers, Authorization: `Bearer ${await this.token(refused)}` } });
    try {
      const response = await attempt(false).catch((error) => (error.code === "unauthenticated" ? attempt(true) : Promise.reject(error)));
      void this.nodes.discover();
      return response;
    } catch (cause) {
      const error = asChatError(cause, "unavailable", "cannot get an access token");
      if (isGone(error)) this.nodes.failed(node);
      throw error;
    } finally {
      if (request.body) {
        this.bodies--;
        this.queue.shift()?.();
      }
    }
  }
}

const isGone = ({ code, cause }: ChatError): boolean => code === "shutting_down" || (code === "unavailable" && !!cause);
