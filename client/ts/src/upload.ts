import { ChatError } from "./errors.js";
import { hex, timelessID } from "./ids.js";
import { pauseAfter, tell } from "./retry.js";
import { Sha256 } from "./sha256.js";
import { canceled, pause, type Transfer } from "./transfer.js";

export interface Progress {
  sent: number;
  size: number;
  /** Why nothing moves at the moment. The transfer keeps trying. */
  waiting?: ChatError;
}

export interface TransferOptions {
  signal?: AbortSignal;
  progress?: (progress: Progress) => void;
  /** After so many ms without progress the transfer fails. Five minutes when absent. */
  within?: number;
}

export interface UploadOptions extends TransferOptions {
  /** The id of the upload, a UUID. Another call with the same id and bytes resumes it, also in another program. Drawn when absent. */
  file?: string;
  /** A small picture of the file: JPEG, PNG, GIF or WebP of at most 128 KiB and 1,280 px. */
  preview?: Blob;
  /** Says that the bytes are sealed, as those of `uploadSealed` are. A private conversation takes no others. */
  sealed?: boolean;
}

/** A finished upload. With a `name` it is an attachment. */
export interface Uploaded {
  file: string;
  size: number;
  sha256: string;
  /** These three are what the node has read from the first bytes, where it could. */
  type?: string;
  width?: number;
  height?: number;
}

type State = Omit<Uploaded, "sha256"> & { offset: number; sha256?: string };

/** Makes one request to the present node. */
export type Send = (path: string, request: Transfer) => Promise<Response>;

const bodyMax = 8 << 20;
const bodyBehindProxy = 900_000; // nginx refuses more than 1 MiB unless it is told otherwise
const bodyMin = 32 << 10;
const hashStep = 1 << 20; // small enough not to hold up a page
const nativeHashMax = 64 << 20; // crypto.subtle needs the whole file in memory

/** How many bytes go into one request. All uploads of a `Files` share what they learn of the way to the nodes. */
export class BodySize {
  bytes = bodyMax;
  private limit = bodyMax;

  /** A proxy has refused a body. Reports whether a smaller one is worth trying. */
  refused(bytes: number): boolean {
    this.limit = Math.min(this.limit, bytes > bodyBehindProxy ? bodyBehindProxy : Math.max(bodyMin, bytes >> 1));
    this.bytes = Math.min(this.bytes, this.limit);
    return bytes > bodyMin;
  }

  /** A refusal can look like a broken connection: the proxy closes it, or its answer lacks the headers for CORS. */
  broken(): void {
    this.bytes = Math.max(bodyMin, this.bytes >> 1);
  }

  accepted(): void {
    this.bytes = Math.min(this.limit, Math.ceil(this.bytes * 1.25));
  }
}

/** Decides whether a transfer tries again after an error, and waits until it should. */
export class Patience {
  private failures = 0;
  private since = performance.now();

  constructor(private readonly options: TransferOptions) {}

  progressed(): void {
    this.failures = 0;
    this.since = performance.now();
  }

  async wait(error: ChatError, sent: number, size: number): Promise<void> {
    const { within = 300_000, signal, progress } = this.options;
    if (this.failures === 0) this.since = performance.now();
    if (!error.retry || error.code === "disk_full" || signal?.aborted || performance.now() - this.since > within) throw error;
    tell(progress, { sent, size, waiting: error });
    await pause(pauseAfter(error, Math.min(this.failures++, 3)), signal);
  }
}

async function read(blob: Blob, from: number, to: number): Promise<ArrayBuffer> {
  try {
    return await blob.slice(from, to).arrayBuffer();
  } catch (cause) {
    throw new ChatError("invalid", "cannot read the file: it was changed, moved or deleted", 0, { cause });
  }
}

async function digestOf(blob: Blob, signal: AbortSignal): Promise<Uint8Array> {
  if (globalThis.crypto.subtle && blob.size <= nativeHashMax) {
    return new Uint8Array(await crypto.subtle.digest("SHA-256", await read(blob, 0, blob.size)));
  }
  const hash = new Sha256();
  for (let at = 0; at < blob.size; at += hashStep) {
    if (signal.aborted) throw canceled();
    hash.update(new Uint8Array(await read(blob, at, at + hashStep)));
  }
  return hash.sum();
}

/** One upload, by the tus protocol. After any failure it asks a node how far the file is and goes on from there. */
export class Upload {
  private readonly file: string;
  private readonly ended = new AbortController();
  private readonly digest: Promise<Uint8Array>;
  private readonly patience: Patience;
  private state: State | undefined; // unknown at first and after a failure
  private reached = 0;
  private begunAnew = false;

  constructor(
    private readonly send: Send,
    private readonly size: BodySize,
    private readonly path: string,
    private readonly blob: Blob,
    private readonly options: UploadOptions,
  ) {
    this.file = options.file ?? timelessID();
    this.patience = new Patience(options);
    this.digest = digestOf(blob, this.ended.signal); // beside the upload: only the last request needs it
    this.digest.catch(() => {});
  }

  async run(): Promise<Uploaded> {
    try {
      for (;;) {
        try {
          return await this.attempt();
        } catch (error) {
          this.state = undefined;
          await this.patience.wait(error as ChatError, this.reached, this.blob.size);
        }
      }
    } finally {
      this.ended.abort();
    }
  }

  private async attempt(): Promise<Uploaded> {
    const { preview, signal } = this.options;
    while (!this.state?.sha256) {
      this.state = await (this.state ? this.append(this.state.offset) : this.begin());
      if (!this.state) continue;
      if (this.state.offset > this.reached) this.patience.progressed();
      this.report((this.reached = this.state.offset));
    }
    const { offset: _, sha256, ...uploaded } = this.state;
    if (sha256 !== hex(await this.digest)) throw new ChatError("conflict", "a different file was already uploaded with this ID: use a new ID");
    if (preview) await this.send(`${this.path}/${this.file}/preview`, { method: "PUT", headers: {}, body: await read(preview, 0, preview.size), signal });
    return { ...uploaded, sha256 };
  }

  /** Begins the upload, or learns how far it is. */
  private begin(): Promise<State> {
    const headers = { "Idempotency-Key": this.file, "Upload-Length": String(this.blob.size) };
    return this.send(this.path, { method: "POST", headers, signal: this.options.signal }).then(json<State>);
  }

  /** Sends one body. Returns nothing if the next step is to ask for the offset again. */
  private async append(offset: number): Promise<State | undefined> {
    const end = Math.min(this.blob.size, offset + this.size.bytes);
    const last = end === this.blob.size;
    const headers: Record<string, string> = { "Content-Type": "application/offset+octet-stream", "Upload-Offset": String(offset) };
    if (last) headers["Repr-Digest"] = `sha-256=:${btoa(String.fromCharCode(...(await this.digest)))}:`;
    const body = await read(this.blob, offset, end);
    const request = { method: "PATCH", headers, body, signal: this.options.signal, progress: (sent: number) => this.report(offset + sent) };
    try {
      const state = await this.send(`${this.path}/${this.file}`, request).then(json<State>);
      this.size.accepted();
      return state;
    } catch (error) {
      const { code, cause, message } = error as ChatError;
      if (code === "too_large" && cause && this.size.refused(end - offset)) return undefined;
      if (code === "unavailable" && cause) this.size.broken();
      // The node has another offset, or has dropped the upload.
      if (code === "conflict" || code === "not_found") throw new ChatError("behind", message);
      // The node has dropped it because of the digest: bytes were damaged, or began as another file under this id.
      if (code !== "invalid" || !last || this.begunAnew) throw error;
      this.begunAnew = true;
      return undefined;
    }
  }

  private report(sent: number): void {
    tell(this.options.progress, { sent, size: this.blob.size });
  }
}

export function json<T>(response: Response): Promise<T> {
  return response.json().catch((cause) => {
    throw new ChatError("unavailable", "the server's response is not valid JSON", 0, { cause });
  });
}
