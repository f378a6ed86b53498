import { placeOf } from "../../sdk/compose/draft-storage.js";
import { filePath } from "../../sdk/files.js";
import { isPrivate } from "../../sdk/index.js";
import { downloadAttachment, saveAttachment, saveURL } from "../../sdk/media/download.js";
import { filesOf } from "../../sdk/media/file-client.js";
import { startUpload, traysOf } from "../../sdk/media/tray.js";
import { uploadsOf } from "../../sdk/media/uploads.js";
import { Observable } from "../lib/observable.js";

/** @import { SealedAttachment as Attachment } from "../../sdk/sealed/index.js" */

const cookiePath = "/v1/files/cookie";
const cookieEvery = 20_000; // ms; the session renews its token a minute before it ends
const cookieWithin = 30_000; // ms

/**
 * How this page reaches the files of a signed-in user.
 *
 * Elements such as img send no token, so the page's own node gets it in a cookie. Where that does not work, as after a
 * failover to another node, pictures and downloads are fetched with the token, and what plays is opened by a link.
 */
export class FileStore extends Observable {
  #token = ""; // that the cookie holds
  /** @type {Promise<void> | null} */
  #setting = null;
  #timer;
  #closed = new AbortController();
  /** @type {boolean | undefined} whether the cookie is set; undefined until the first try has ended */
  cookie;
  /** @type {{conv: string, item: any, file: string} | null} what the viewer shows */
  viewed = null;
  speed = 1; // of voice notes

  /** @param {import("../state/model.js").Model} model */
  constructor(model) {
    super();
    this.model = model;
    this.uploads = uploadsOf(model.client);
    this.sdk = filesOf(model.client);
    this.signal = this.#closed.signal;
    this.#timer = setInterval(() => this.keepCookie(), cookieEvery);
    this.keepCookie();
    traysOf(model.client).load();
  }

  /** Whether a path can be given to an element as it is. */
  get direct() {
    return !!this.cookie && this.model.nodes.current === location.origin;
  }

  /** @param {boolean} doubted it is set again even if the token is the same: the user or another tab may have removed it */
  keepCookie(doubted = false) {
    if (this.model.embedded) return void (this.cookie = false); // the cookie belongs to the web client, which may be signed in too
    if (doubted) this.#token = "";
    this.#setting ??= this.#setCookie().finally(() => (this.#setting = null));
    return this.#setting;
  }

  async #setCookie() {
    const was = this.cookie;
    try {
      const token = await this.model.session.token();
      if (token === this.#token || this.signal.aborted) return;
      const headers = { Authorization: `Bearer ${token}` };
      const { ok } = await fetch(cookiePath, { method: "PUT", headers, signal: AbortSignal.timeout(cookieWithin) });
      this.cookie = ok;
      this.#token = ok ? token : "";
    } catch {
      this.cookie = false;
      this.#token = "";
    }
    if (this.cookie !== was) this.changed();
  }

  /** The address of what this page has in memory of a path. @param {string} path */
  copyOf(path) {
    return this.uploads.images.get(path);
  }

  /** Sends files of one conversation to another room, as new uploads. @param {string} from @param {Attachment[]} files */
  async sendCopies(from, files, to, message) {
    const { client } = this.model;
    const blobs = await Promise.all(files.map((file) => downloadAttachment(client, from, file, this.signal)));
    /** @param {Attachment} file @param {number} i */
    const upload = ({ name, type, alt, wave, duration_ms }, i) =>
      startUpload(client, to.id, new File([blobs[i]], name, { type }), true, { alt, ...(wave && { wave, duration_ms }) }).record;
    to.send({ ...message, uploads: files.map(upload), background: true });
  }

  /** Has the browser save a file. Throws if it is not there. @param {string} conv @param {Attachment} attachment */
  async save(conv, attachment) {
    const { file = "", name } = attachment;
    if (!isPrivate(conv)) {
      await Promise.all([this.sdk.request("HEAD", filePath(conv, file)), this.direct && this.keepCookie(true)]);
      if (this.direct && navigator.cookieEnabled) return saveURL(`${filePath(conv, file)}?name=${encodeURIComponent(name)}`, name);
    }
    await saveAttachment(this.model.client, conv, attachment);
  }

  /** @param {FileStore["viewed"]} viewed */
  view(viewed) {
    this.viewed = viewed;
    this.changed();
  }

  /** The files that go with a draft. @param {string} conv @param {string} draft its key */
  tray(conv, draft) {
    return traysOf(this.model.client).get(conv, placeOf(draft)[1]);
  }

  /** Removes the cookie. */
  async close() {
    clearInterval(this.#timer);
    this.#closed.abort();
    await this.#setting;
    if (this.model.embedded) return;
    await fetch(cookiePath, { method: "DELETE", keepalive: true }).catch(() => {}); // it ends with its token anyway
  }
}
