// The uploads of one client, and the copies of their files on the device.
import { bufferOf, nameOf, type FileSource, type MeasuredFile } from "../blob.js";
import type { Client } from "../client.js";
import { draftOf } from "../compose/drafts.js";
import { newID, timelessID } from "../ids.js";
import { conversationOf, type Outgoing } from "../message.js";
import type { Attachment } from "../protocol.js";
import { withTimeout } from "../retry.js";
import { storageOf, storesPlaintext } from "../state/device.js";
import { Observable } from "../state/observable.js";
import { perClient } from "../state/store.js";
import { copiedMax, sourceOf, storedFormOf, type StoredFile } from "../state/unsent-files.js";
import type { Storage } from "../storage.js";
import { FileUpload, typeOf, type UploadRecord } from "./file-upload.js";
import { ImageCache } from "./image-cache.js";
import { cleanName, serial } from "./prepare.js";

/** The largest file that a tray stores, in bytes. */
export const storedMax = 64 << 20;
const storageWithin = 10_000; // ms

/** Owns the uploads of trays and unsent messages. It notifies its listeners when any of them changes, and when the client starts. */
export class Uploads extends Observable {
  readonly images = new ImageCache();
  readonly #all = new Map<string, FileUpload>();
  readonly #inTurn = serial();
  #running = new AbortController();

  constructor(readonly client: Client) {
    super();
    // Removing the last file discards a message, but the user has not asked to lose its text.
    client.on("discarded", (message) => {
      if (message.uploads?.length !== 0 || !message.text) return;
      const draft = draftOf(client, conversationOf(message, client.user), message.only ? message.target : 0);
      void draft.replace([message.text, draft.text].filter(Boolean).join("\n"), draft.reply);
    });
  }

  /** Aborts when the client stops. */
  get signal(): AbortSignal {
    return this.#running.signal;
  }

  get online(): boolean {
    return this.client.state.phase === "online";
  }

  /** Resolves when the client connects, when `signal` aborts, or after `timeout` ms. */
  connection(signal: AbortSignal, timeout?: number): Promise<void> {
    return new Promise((resolve) => {
      const end = () => {
        off();
        clearTimeout(timer);
        signal.removeEventListener("abort", end);
        resolve();
      };
      const off = this.client.on("state", ({ phase }) => phase === "online" && end());
      const timer = timeout && setTimeout(end, timeout);
      signal.addEventListener("abort", end);
    });
  }

  /** Returns the storage that may hold the files of a conversation. A closed client has none, because its user may have signed out. */
  storage(conv: string): Storage | undefined {
    const { client } = this;
    return client.user && client.state.phase !== "closed" && storesPlaintext(client, conv) ? storageOf(client) : undefined;
  }

  get(key: string): FileUpload | undefined {
    return this.#all.get(key);
  }

  /** Creates an upload without starting it. */
  create(conv: string, source: FileSource, original: boolean, fields?: Partial<Attachment>): FileUpload {
    const attachment = { ...attachmentOf(source), file: timelessID(), ...fields };
    const upload = new FileUpload(this, conv, { key: newID(), name: nameOf(source), size: attachment.size ?? 0, attachment, doneAt: 0, original });
    upload.source = source;
    this.#all.set(upload.key, upload);
    return upload;
  }

  /** Stores the file of an upload. If that fails, the upload is `missing` after a restart. */
  store(upload: FileUpload): void {
    upload.loaded = this.#inTurn(async () => {
      const source = upload.source!;
      // A File becomes unreadable when its original changes.
      if ("arrayBuffer" in source && source.size <= copiedMax) upload.source = new File([await bufferOf(source)], nameOf(source), { type: source.type });
    }).catch(() => {});
    const write = async (value: unknown) => upload.ended || this.storage(upload.conv)?.set(this.#keyOf(upload), value);
    void upload.loaded.then(async () => {
      const storage = this.storage(upload.conv);
      const source = upload.source!;
      const encoded = async () => write(await storedFormOf(source, !!storage!.binary));
      // Safari cannot always store a Blob.
      const written = storage && (storage.binary && !("uri" in source) ? write(source).catch(encoded) : encoded());
      const unsaved = await (written?.then(() => false, () => true) ?? true);
      if (unsaved === upload.unsaved) return;
      upload.unsaved = unsaved;
      this.changed();
    });
  }

  /** Returns the upload of a record, and resumes it if it comes from the storage. See `FileUpload.resume` for `final`. */
  open(conv: string, record: UploadRecord, final = false): FileUpload {
    if (this.#all.has(record.key)) return this.#all.get(record.key)!;
    const upload = new FileUpload(this, conv, record);
    this.#all.set(record.key, upload);
    const read = async () => storageOf(this.client)?.get(this.#keyOf(upload));
    void withTimeout(read(), storageWithin, "reading").catch(() => undefined).then((stored) => {
      if (this.#all.get(record.key) !== upload) return;
      if (stored instanceof Blob) upload.source = stored;
      else if ((stored as StoredFile | undefined)?.uri || (stored as StoredFile | undefined)?.contents) upload.source = sourceOf(stored as StoredFile);
      upload.resume(final);
    });
    return upload;
  }

  /** Forgets an upload that another client has taken over. */
  release(upload: FileUpload): void {
    upload.pause();
    this.#all.delete(upload.key);
  }

  /** Forgets an upload that has ended, and deletes its file from the storage. */
  delete(upload: FileUpload): void {
    this.release(upload);
    this.storage(upload.conv)?.delete(this.#keyOf(upload)).catch(() => {});
    this.changed();
  }

  start(): void {
    if (!this.signal.aborted) return;
    this.#running = new AbortController();
    for (const upload of this.#all.values()) if (!upload.error && upload.state !== "done") upload.start();
    this.changed();
  }

  pause(): void {
    this.#running.abort();
    for (const upload of this.#all.values()) upload.pause();
  }

  #keyOf({ key }: FileUpload): string {
    return `user/${this.client.user}/chosen/${key}`;
  }
}

/** Returns the uploads of a client. */
export const uploadsOf: (client: Client) => Uploads = /* @__PURE__ */ perClient((client) => new Uploads(client));

function attachmentOf(source: FileSource): Attachment {
  const { width, height, duration_ms, size } = source as MeasuredFile & Partial<Blob>;
  const dimensions = width && height && { width: Math.round(width), height: Math.round(height) };
  return { name: cleanName(nameOf(source)), size, ...typeOf(source), ...dimensions, ...(duration_ms && { duration_ms: Math.ceil(duration_ms) }) };
}

/** An attachment of a stored or unsent message. */
export interface MessageFile {
  attachment: Attachment;
  /** The file on this device, while the message is unsent. */
  source?: FileSource;
  /** The upload, while a message from a tray is unsent. */
  upload?: FileUpload;
}

/** Returns the attachments of a message. Unsent files have the positions that they will have in the stored message. */
export function attachmentsOf(client: Client, message: Pick<Outgoing, "attachments" | "files" | "uploads" | "uploaded">): MessageFile[] {
  const { attachments = [], files = [], uploads, uploaded } = message;
  const fromTray = uploads?.map(({ key, attachment }) => {
    const upload = uploadsOf(client).get(key);
    return { attachment, upload, source: upload?.source };
  });
  const unsent = fromTray ?? files.map((source, i) => ({ source, attachment: uploaded?.[i] ?? { ...attachmentOf(source), file: "unsent" } }));
  return [...attachments.map((attachment) => ({ attachment })), ...unsent];
}
