import { blobOf, bufferOf, nameOf, type FileSource } from "../blob.js";
import { asChatError, errorOf, type ChatError } from "../errors.js";
import type { Files } from "../files.js";
import { isOtherCluster, timelessID } from "../ids.js";
import { isPrivate } from "../message.js";
import type { SealedAttachment } from "../sealed/content.js";
import type { Progress, UploadOptions } from "../upload.js";
import { previewPath } from "./paths.js";
import { cleanName, loadFileClient, prepare, withoutLocation } from "./prepare.js";
import type { Uploads } from "./uploads.js";

const trustedFor = 3_600_000; // ms after which the server is asked whether it still has an upload
const sealedGrowth = 1.064; // encryption pads a file by up to 1/16
const refusals: (string | undefined)[] = ["file_too_large", "file_unreadable", "file_location"]; // reasons that a retry does not change
const previewToCome = 1; // stands for the size of a thumbnail that does not exist yet

/** The stored form of a {@link FileUpload}. */
export interface UploadRecord {
  key: string;
  /** The name and size of the file as it was selected. The size is 0 for a URI. */
  name: string;
  size: number;
  attachment: SealedAttachment;
  /** When the upload finished, or 0. */
  doneAt: number;
  /** The cluster that received the file. */
  cluster?: string;
  /** Whether a photo keeps its size and format. */
  original?: boolean;
  /** Whether the file is sent even if its location cannot be removed. */
  locationAllowed?: boolean;
  /** With the same seed, a file is encrypted to the same bytes, so that its upload can resume. */
  seed?: string;
}

/**
 * An upload goes from `preparing` through `sending` or `waiting` (for a connection) to `done`. It can be retried if it has `failed`, but not
 * if it was `refused`. It is `missing` if the device could not store the file before a restart, so that the user must select it again.
 */
export type UploadState = "preparing" | "sending" | "waiting" | "done" | "failed" | "refused" | "missing";

const problem = (reason: string, message: string) => errorOf({ code: "invalid", reason, message });

/** One file of a tray or of an unsent message. It is prepared at once, and uploaded while the client is connected. */
export class FileUpload {
  state: UploadState = "preparing";
  /** Why the upload has stopped. The SDK adds the reasons `file_unreadable`, `file_location`, `file_missing` and `file_different`. */
  error: ChatError | undefined;
  /** The number of bytes that have been uploaded. */
  sent = 0;
  /** The file as it was selected. */
  source: FileSource | undefined;
  /** @internal Whether later messages wait for the upload. It then fails after five minutes without progress. */
  blocking = false;
  /** @internal Whether the device has no copy of the file that would survive a restart. */
  unsaved = false;
  /** @internal Resolves when `source` has been copied or loaded. */
  loaded: Promise<unknown> | undefined;
  /** @internal The text from which the file's ID is derived, so that an upload without a stored record resumes after a restart. */
  idSource: string | undefined;
  readonly #all: Uploads;
  #running: AbortController | undefined;
  #ended = false;

  /** @internal */
  constructor(
    all: Uploads,
    readonly conv: string,
    /** It is replaced, never modified. */
    public record: UploadRecord,
  ) {
    this.#all = all;
  }

  /** Identifies the upload, unlike `attachment.file`, which changes if it starts over. */
  get key(): string {
    return this.record.key;
  }

  /** The attachment that the file becomes, as far as it is known. */
  get attachment(): SealedAttachment {
    return this.record.attachment;
  }

  /** The share that has been uploaded, from 0 to 1. */
  get progress(): number {
    return this.state === "done" ? 1 : Math.min(1, this.sent / (this.attachment.size || 1));
  }

  /** Whether the file was removed or sent. */
  get ended(): boolean {
    return this.#ended;
  }

  /** Starts or resumes the upload. With `over`, it abandons what was uploaded. */
  start(over = false): void {
    if (!this.source || this.#ended) return;
    this.#stop(over);
    if (over) this.idSource = undefined;
    this.record = { ...this.record, doneAt: 0, attachment: { ...this.attachment, ...(over && { file: timelessID() }) } };
    this.#set("preparing");
    if (this.#all.signal.aborted) return; // it resumes when the client starts
    const { signal } = (this.#running = new AbortController());
    this.#run(signal).catch((cause) => {
      if (signal.aborted) return;
      const error = asChatError(cause, "unavailable", "cannot upload the file");
      if (error.code === "conflict" && !over) return this.start(true); // the photo was encoded differently this time
      this.#set(refusals.includes(error.reason) ? "refused" : "failed", error);
    });
  }

  /** Provides the file of a `missing` upload. */
  supply(source: FileSource): void {
    if (nameOf(source) !== this.record.name || ((source as Blob).size ?? 0) !== this.record.size) {
      return this.#set("missing", problem("file_different", `the file is not ${this.record.name}: select the original file`));
    }
    this.source = source;
    this.start();
  }

  /** Uploads a file that was refused with the reason `file_location`. Ask the user first, because its readers may learn where it was recorded. */
  allowLocation(): void {
    this.record = { ...this.record, locationAllowed: true };
    this.start();
  }

  /** Sets the alternative text. */
  describe(alt: string): void {
    this.#update({ alt: alt || undefined });
  }

  /** Cancels the upload, and removes the file from its tray or message. A message that has no other file is discarded. */
  remove(): void {
    this.end(false);
  }

  /** @internal Deletes the file from the device, and also from the server unless a message may refer to it. */
  end(attached: boolean): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#stop(!attached);
    this.#all.delete(this);
  }

  /** @internal Continues after a restart. Unless the upload is `final`, it is verified if the server may have deleted it, or lost it in a restore. */
  resume(final = false): void {
    const { cluster } = this.#all.client;
    const restored = cluster !== undefined && isOtherCluster(this.record.cluster, cluster);
    if (this.source && !final && (restored || Date.now() - this.record.doneAt > trustedFor)) this.start();
    else if (this.record.doneAt) this.#set("done");
    else this.#set("missing", problem("file_missing", `the device could not store ${this.record.name}: select it again`));
  }

  /** @internal */
  pause(): void {
    this.#stop(false);
  }

  async #run(signal: AbortSignal): Promise<void> {
    await this.loaded;
    const file = await readable(this.source!);
    const measured = (shape: object) => this.#update({ ...shape, preview: previewToCome });
    const { blob, preview, fields } = await prepare(this.source!, file, { original: !!this.record.original, signal, measured });
    const update = (change: Partial<SealedAttachment>) => {
      if (signal.aborted) throw new Error("canceled");
      const path = previewPath(this.conv, { ...this.attachment, ...change });
      if (path && globalThis.document) this.#all.images.add(path, preview ?? blob);
      this.#update(change);
    };
    const name = blob.type === file.type ? this.record.name : this.record.name.replace(/(\.\w{1,5})?$/, blob.type === "image/png" ? ".png" : ".jpg");
    update({ ...typeOf(blob), ...fields, name: cleanName(name), size: blob.size, preview: preview?.size });
    update(await this.#transfer(blob, preview, signal));
    this.record = { ...this.record, doneAt: Date.now(), cluster: this.#all.client.cluster };
    this.#set("done");
  }

  /** Uploads the prepared file, waiting for a connection as often as necessary. */
  async #transfer(blob: Blob, preview: Blob | undefined, signal: AbortSignal): Promise<Partial<SealedAttachment>> {
    const all = this.#all;
    const progress = ({ sent, waiting }: Progress) => {
      if (signal.aborted) return;
      this.sent = sent;
      this.#set(waiting ? "waiting" : "sending");
    };
    while (!signal.aborted) {
      const limit = Math.floor((all.client.welcome?.limits.file_bytes ?? Infinity) / (isPrivate(this.conv) ? sealedGrowth : 1));
      const message = `the file is too large (limit: ${limit} bytes)`;
      if (blob.size > limit) throw errorOf({ code: "too_large", reason: "file_too_large", args: { limit }, message });
      this.#set(all.online ? "sending" : "waiting");
      try {
        if (all.online) return await this.#send(blob, preview, { signal, progress });
        await all.connection(signal);
      } catch (error) {
        const { retry, code } = error as ChatError;
        if (!retry || code === "disk_full" || (this.blocking && all.online)) throw error;
      }
    }
    return {};
  }

  /** Every file leaves the device here. Its location is removed only now, because loading the code for that needs a connection too. */
  async #send(file: Blob, preview: Blob | undefined, transfer: UploadOptions): Promise<Partial<SealedAttachment>> {
    const clean = (blob: Blob) => withoutLocation(blob, cleanName(this.record.name), !!this.record.locationAllowed);
    const [blob, [files, id]] = await Promise.all([clean(file), this.#destination()]);
    const options = { ...transfer, file: id, preview: preview && (await clean(preview)) };
    if (options.signal?.aborted) return {};
    if (!isPrivate(this.conv)) {
      const uploaded = await files.upload(this.conv, blob, options);
      return { ...uploaded, ...this.attachment, file: id, sha256: uploaded.sha256 };
    }
    const { newFileKey, uploadSealed } = await import("../sealed/files.js");
    this.record = { ...this.record, seed: this.record.seed ?? newFileKey() };
    this.#all.changed();
    return { sealed_preview: undefined, ...(await uploadSealed(files, this.conv, blob, { ...options, key: this.record.seed })) };
  }

  /** Loads the file client, and resolves with it and the ID that the file had on the server at the time of the call. */
  async #destination(): Promise<[Files, string]> {
    const { idSource, attachment } = this;
    const { filesOf, uploadID } = await loadFileClient();
    return [filesOf(this.#all.client), idSource ? uploadID(idSource) : attachment.file!];
  }

  #stop(abandon: boolean): void {
    this.#running?.abort();
    if (!abandon) return;
    this.sent = 0;
    if (this.#all.online) this.#destination().then(([files, id]) => files.abandon(this.conv, id)).catch(() => {}); // the server deletes it after a day anyway
  }

  #update(change: Partial<SealedAttachment>): void {
    this.record = { ...this.record, attachment: { ...this.attachment, ...change } };
    this.#all.changed();
  }

  #set(state: UploadState, error?: ChatError): void {
    this.state = state;
    this.error = error;
    this.#all.changed();
  }
}

/** Returns the `type` field of an attachment, if the file has a type that the server accepts. */
export function typeOf({ type = "" }: FileSource): { type?: string } {
  const essence = type.split(";")[0]!;
  return /^[\w.+-]+\/[\w.+-]+$/.test(essence) && essence.length < 100 ? { type: essence } : {};
}

/** Opens a file and reads a byte, because a dropped folder looks like a file until then. */
async function readable(source: FileSource): Promise<Blob> {
  try {
    const file = await blobOf(source);
    await bufferOf(file.slice(0, Math.min(1, file.size)));
    return file;
  } catch (error) {
    throw (error as ChatError).retry ? error : problem("file_unreadable", (error as Error).message);
  }
}
