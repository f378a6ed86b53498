/** The newest entries of a conversation, as this device stores them. */
export class StoredPage {
  #storage;
  #key;
  #log;
  /** @type {unknown[] | null} */
  #entries = null;

  /** @param {string} conv @param {import("../../sdk/state/log.js").MessageLog} log */
  constructor(storage, conv, log) {
    this.#storage = storage;
    this.#key = `page/${conv}`;
    this.#log = log;
  }

  /** Fills the log, unless it has been loaded already. */
  async restore() {
    if (this.#log.newest) return;
    const page = await this.#storage.get(this.#key).catch(() => null);
    if (!page || this.#log.newest) return;
    this.#entries = page.entries;
    this.#log.begin(page);
  }

  save() {
    const page = this.#log.page();
    if (!page || page.entries.some((entry) => entry.unreadable)) return; // the next page may be able to read it
    const same = page.entries.length === this.#entries?.length && page.entries.every((entry, i) => entry === this.#entries?.[i]);
    if (same) return; // older ones were read
    this.#entries = page.entries;
    this.#storage.set(this.#key, page).catch(() => {});
  }

  delete() {
    this.#entries = null;
    this.#storage.delete(this.#key).catch(() => {});
  }
}
