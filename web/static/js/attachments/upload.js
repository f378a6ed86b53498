import { newID } from "../../sdk/ids.js";
import { isPrivate } from "../../sdk/index.js";
import { errorText, UserError } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { formatSize } from "../lib/file-size.js";
import { measure } from "./measure.js";
import { previewPath } from "./source.js";

/** @import { SealedAttachment as Attachment } from "../../sdk/sealed/index.js" */

const keptMax = 64 << 20; // bytes of a file that the device keeps over a reload
const trustedFor = 3_600_000; // ms after which the service is asked whether it still has an upload
const waitsFor = 86_400_000; // ms without progress, as for texts
const nameMax = 255; // bytes
const sealedGrowth = 1.064; // at most: a sealed file is padded by up to 1/16
const previewToCome = 1; // stands for the size of a preview that is not made yet

/** A name that the service takes, with the ending kept. @param {string} name */
function cleanName(name) {
  const letters = [...name.replace(/[\p{Cc}\p{Bidi_C}\p{Cs}/\\]/gu, "").trim()];
  while (new Blob(letters).size > nameMax) letters.splice(-10, 1);
  return letters.join("") || "file";
}

// For errors without a reason, these say more than the general text of the code.
const textByCode = {
  disk_full: t("attachments.storageFull"),
  forbidden: t("attachments.uploadForbidden"),
  not_found: t("messages.notMember"),
};

/**
 * One file on its way. Its `state` is
 * - `preparing`, `sending`, `waiting` (for a connection), then `done`;
 * - `failed`: it can be tried again;
 * - `refused`: it can never be sent;
 * - `missing`: the page was reloaded and could not keep the file, so the user has to choose it again.
 */
export class Upload {
  #running = new AbortController();
  state = "preparing";
  why = "";
  sent = 0; // bytes
  /** @type {string | null} the address of the picture as it was chosen, until there is a preview */
  local = null;

  /**
   * @param {import("./upload-batch.js").UploadBatch} batch
   * @param {{key: string, name: string, size: number, attachment: Attachment, doneAt: number, seed?: string}} record what the device keeps;
   *   name and size are as chosen; with the same seed a file is sealed to the same bytes, so that its upload can go on
   * @param {File | null} source
   */
  constructor(batch, record, source) {
    this.batch = batch;
    this.record = record;
    this.source = source;
  }

  /** @param {import("./upload-batch.js").UploadBatch} batch @param {File} source @param {Partial<Attachment>} known */
  static of(batch, source, known = {}) {
    const { name, size, type } = source;
    const attachment = { file: newID(), name: cleanName(name), size, ...(/^[\w.+-]+\/[\w.+-]+$/.test(type) && type.length < 100 && { type }), ...known };
    const piece = new Upload(batch, { key: newID(), name, size, attachment, doneAt: 0 }, source);
    if (size <= keptMax) batch.storage.set(piece.sourceKey, source).catch(() => {}); // then it is asked for again
    return piece;
  }

  get attachment() {
    return this.record.attachment;
  }

  get sourceKey() {
    return `chosen/${this.record.key}`;
  }

  /** Whether the upload is not finished, or was finished so long ago that the service may have dropped it. */
  get doubtful() {
    return Date.now() - this.record.doneAt > trustedFor;
  }

  /** Goes on with what an earlier page has left. */
  async resume() {
    const kept = await this.batch.storage.get(this.sourceKey).catch(() => null);
    if (this.#running.signal.aborted) return; // it was removed meanwhile
    this.source = kept instanceof File ? kept : null;
    if (this.source && this.doubtful) this.start();
    else if (this.record.doneAt) this.#set("done");
    else this.#set("missing", t("attachments.selectToResume"));
  }

  /** Takes the file that was missing. @param {File} source */
  supply(source) {
    if (source.name !== this.record.name || source.size !== this.record.size) return this.#set("missing", t("attachments.differentFile"));
    this.source = source;
    this.start();
  }

  /** Begins, or goes on where the service is. With anew it gives up what was sent. */
  start(anew = false) {
    if (!this.source) return;
    this.#stop(anew);
    if (anew) this.#describe({ file: newID() });
    const running = (this.#running = new AbortController());
    const { signal } = this.batch.store;
    signal.addEventListener("abort", () => running.abort(), { signal: running.signal });
    this.record.doneAt = 0;
    this.#set("preparing");
    this.#run(this.source, running.signal).catch((error) => {
      if (running.signal.aborted) return;
      if (error.code === "conflict" && !anew) return this.start(true); // the browser has packed the photo otherwise this time
      if (error.refused) this.batch.storage.delete(this.sourceKey).catch(() => {});
      this.#set(error.refused ? "refused" : "failed", (!error.reason && textByCode[error.code]) || errorText(error));
    });
  }

  /** @param {File} source @param {AbortSignal} signal */
  async #run(source, signal) {
    const { store, conv, full } = this.batch;
    const max = (store.model.client.welcome?.limits.file_bytes ?? Infinity) / (isPrivate(conv) ? sealedGrowth : 1);
    const refuse = (why) => Promise.reject(Object.assign(new UserError(why), { refused: true }));
    await source.slice(0, 1).arrayBuffer().catch(() => refuse(t("attachments.unreadableUpload")));
    const shape = this.attachment.wave ? null : await measure(source);
    signal.throwIfAborted();
    if (shape) {
      if (!shape.duration_ms) this.local ??= URL.createObjectURL(source);
      this.#describe({ ...shape, preview: previewToCome });
    }
    const { prepare } = await import("./prepare.js").catch(() => Promise.reject(new UserError(t("attachments.unreachable"))));
    const { blob, preview, facts } = await prepare(source, shape, full);
    signal.throwIfAborted();
    const name = blob.type === source.type ? source.name : source.name.replace(/(\.\w{1,5})?$/, blob.type === "image/png" ? ".png" : ".jpg");
    const described = { ...facts, name: cleanName(name), size: blob.size, preview: preview?.size };
    const keepPicture = (facts) => {
      const path = previewPath(conv, { ...this.attachment, ...facts });
      if (path) store.keepCopy(path, preview ?? blob);
    };
    keepPicture(described);
    this.#dropLocal();
    this.#describe(described);
    if (blob.size > max) await refuse(t("attachments.tooLarge", { size: formatSize(max) }));
    /** @param {import("../../sdk/index.js").Progress} progress */
    const progress = ({ sent, waiting }) => {
      this.sent = sent;
      this.#set(waiting ? "waiting" : "sending");
    };
    const options = { file: this.attachment.file, preview, signal, progress, within: waitsFor };
    if (isPrivate(conv)) {
      const { sealing } = await store.privacy();
      this.record.seed ??= sealing.newFileKey();
      this.batch.settle();
      const sealed = await sealing.uploadSealed(store.sdk, conv, blob, { ...options, key: this.record.seed });
      signal.throwIfAborted();
      keepPicture(sealed);
      this.#describe({ sealed_preview: undefined, ...sealed });
    } else {
      await store.sdk.upload(conv, blob, options);
    }
    signal.throwIfAborted();
    this.record.doneAt = Date.now();
    this.state = "done";
    this.batch.settle();
  }

  /** @param {string} alt */
  caption(alt) {
    this.#describe({ alt: alt || undefined });
  }

  /** Forgets the file. Unless a message has it, the service does, too. @param {boolean} sent */
  end(sent) {
    this.#stop(!sent);
    this.#dropLocal();
    this.batch.storage.delete(this.sourceKey).catch(() => {});
  }

  #stop(abandon) {
    this.#running.abort();
    if (!abandon) return;
    this.sent = 0;
    this.batch.store.sdk.abandon(this.batch.conv, this.attachment.file ?? "").catch(() => {}); // it goes after a day anyway
  }

  #dropLocal() {
    if (this.local) URL.revokeObjectURL(this.local);
    this.local = null;
  }

  /** @param {Partial<Attachment>} facts */
  #describe(facts) {
    this.record.attachment = { ...this.attachment, ...facts };
    this.batch.settle();
  }

  #set(state, why = "") {
    const moves = state === this.state && why === this.why;
    Object.assign(this, { state, why });
    if (moves && state !== "done") this.batch.changed();
    else this.batch.settle();
  }
}
