import { newID } from "../../sdk/ids.js";
import { Observable } from "../lib/observable.js";
import { kindOf } from "./describe.js";
import { Upload } from "./upload.js";

/** @import { FileStore } from "./store.js" */

export const filesMax = 10; // of one message
export const trayMax = 100;
const prefix = "batch/";

/**
 * Runs `use` once no other tab has the batch, and keeps other tabs from it until the result resolves. Browsers have
 * locks only with HTTPS and on localhost. Without them two tabs may send one batch, which the service appends once.
 * @param {string} id
 * @param {AbortSignal} signal
 * @param {() => Promise<unknown>} use
 */
function exclusively(id, signal, use) {
  let used = false;
  const run = () => ((used = true), use());
  const locked = navigator.locks?.request(`chatnode batch ${id}`, { signal }, run) ?? Promise.reject();
  locked.catch(() => used || signal.aborted || run());
}

/**
 * Files that are sent together. Without a `message` they lie in the tray of a draft, and are already being uploaded. With
 * one they are shown as its bubble, until all are uploaded and the outbox takes over. Later texts do not wait for that.
 * The device keeps each batch, and the next page or another tab goes on with it.
 */
export class UploadBatch extends Observable {
  /** @type {((value?: unknown) => void) | null} lets other tabs have it */
  #release = null;
  #ended = false;
  /** @type {Upload[]} */
  pieces = [];

  /**
   * @param {FileStore} store
   * @param {{id?: string, conv: string, draft: string, full?: boolean, message?: any}} record `draft` is the key of one; the id is also that of the message
   */
  constructor(store, { id = newID(), conv, draft, full = false, message = null }) {
    super();
    this.store = store;
    this.storage = store.model.storage;
    this.id = id;
    this.conv = conv;
    this.draft = draft;
    this.full = full; // photos keep their size
    this.message = message;
    store.batches.add(this);
  }

  /** @param {FileStore} store */
  static async restoreAll(store) {
    const { storage } = store.model;
    for (const [key, { id }] of await storage.list(prefix)) {
      if ([...store.batches].some((batch) => batch.id === id)) continue;
      exclusively(id, store.signal, async () => {
        const record = await storage.get(key);
        if (!record) return; // its tab has sent it meanwhile
        const batch = record.message ? new UploadBatch(store, record) : store.tray(record.conv, record.draft);
        const pieces = record.pieces.map((kept) => new Upload(batch, kept, null));
        batch.full = record.full;
        batch.pieces.push(...pieces);
        const held = record.message && batch.#hold();
        if (!held) storage.delete(key); // the tray has an id of its own
        batch.settle();
        for (const piece of pieces) piece.resume();
        await held;
      });
    }
  }

  #hold() {
    return new Promise((release) => {
      this.#release = release;
      this.store.signal.addEventListener("abort", release);
    });
  }

  /** The pieces that go when the user sends. */
  get going() {
    return this.pieces.filter(({ state }) => state !== "refused");
  }

  get #room() {
    return this.store.model.room(this.conv);
  }

  get #draft() {
    const root = this.draft.split("/")[2]; // draft/CONV or thread/CONV/SEQ
    return root ? this.#room.threadDraft(Number(root)) : this.#room.draft;
  }

  /** @param {File[]} files @param {object} [known] what the page knows of them, as fields of an attachment */
  add(files, known) {
    const pieces = files.slice(0, trayMax - this.pieces.length).map((file) => Upload.of(this, file, known));
    this.pieces.push(...pieces);
    for (const piece of pieces) piece.start();
    this.settle();
  }

  /** @param {Upload} piece */
  remove(piece) {
    piece.end(false);
    this.pieces = this.pieces.filter((other) => other !== piece);
    if (this.message?.text && !this.pieces.length) {
      // What was written goes back into the box.
      const draft = this.#draft;
      draft.text = [this.message.text, draft.text].filter(Boolean).join("\n");
      draft.save();
    }
    this.settle();
  }

  /** @param {boolean} full */
  setFull(full) {
    this.full = full;
    for (const piece of this.pieces) if (kindOf(piece.attachment) === "photo") piece.start(true);
  }

  /** Sends what is in the tray. More files than a message takes become further messages, without the text. */
  send(message) {
    const { store, conv, draft, full, going } = this;
    this.pieces = this.pieces.filter((piece) => !going.includes(piece));
    this.full = false;
    const { client } = store.model; // a restore may come while the files are uploaded, so a message notes whose numbers it has
    for (let next = message; going.length > 0; next = { ...message, text: "", mentions: [], everyone: undefined, preview: undefined, attachments: [] }) {
      const batch = new UploadBatch(store, { conv, draft, full, message: { ...next, time: client.now(), cluster: client.cluster } });
      batch.pieces = going.splice(0, filesMax - (next.attachments?.length ?? 0));
      for (const piece of batch.pieces) piece.batch = batch;
      for (const piece of batch.pieces) if (piece.state === "done" && piece.doubtful) piece.start();
      batch.settle();
    }
    this.settle();
  }

  /** Stores and shows what has changed, and hands the message to the outbox once all its files are uploaded. */
  settle() {
    if (this.#ended || this.store.signal.aborted) return;
    const { id, conv, draft, full, message, pieces, storage } = this;
    const attachments = [...pieces.map((piece) => piece.attachment), ...(message?.attachments ?? [])];
    if (message && pieces.every(({ state }) => state === "done")) return this.#finish(attachments);
    if (!this.#release && pieces.length) {
      const held = this.#hold();
      exclusively(id, this.store.signal, () => held);
    }
    // A message keeps its refused files, or a reload would send it without them, or lose its text.
    const record = { id, conv, draft, full, message, pieces: (message ? pieces : this.going).map((piece) => piece.record) };
    (record.pieces.length ? storage.set(prefix + id, record) : storage.delete(prefix + id)).catch(() => {}); // it lasts as long as the page
    if (message) this.#room.outgoing({ ...message, id, attachments, state: "waiting", batch: this });
    else this.#draft.setUploads(this.going.map((piece) => piece.attachment));
    this.changed();
  }

  #finish(attachments) {
    const { id, message, pieces, store } = this;
    this.#ended = true;
    // A reload may have come between the two writes below.
    const handedOver = store.model.client.outbox().some((other) => other.id === id);
    if (!pieces.length) this.#room.discarded(id);
    else if (!handedOver) this.#room.post({ ...message, id, attachments: attachments });
    this.storage.delete(prefix + id).catch(() => {}).then(this.#release);
    for (const piece of pieces) piece.end(true);
    store.batches.delete(this);
  }
}
