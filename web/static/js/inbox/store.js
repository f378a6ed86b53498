// The unread items of the conversations that the inbox shows. They are read again when a conversation's row changes.
import { addressedOf, isUnseen } from "../../sdk/notify.js";
import { errorText } from "../i18n/error-text.js";
import { Observable } from "../lib/observable.js";
import { markItems, readItems } from "./items.js";

/** @import { FeedRow } from "../../sdk/index.js" */
/** @import { Model } from "../state/model.js" */
/** @import { Item } from "./items.js" */
/**
 * @typedef {object} Loaded
 * @property {Item[]} items without those that have been marked since
 * @property {number} found how many there were
 * @property {boolean} more
 * @property {string} error
 * @property {string} version what they were read for
 * @property {number} head the conversation's latest entry at that time
 * @property {number} at when they were read
 */

const pageSize = 10; // items of a conversation
const loadPause = 500; // ms between two reads of a conversation

/** Any entry may edit or delete a message of an item, but few do, so that is checked only at this interval in ms. */
export const otherChangesEvery = 5000;

export class InboxStore extends Observable {
  #model;
  /** @type {Map<string, Loaded>} */
  #loaded = new Map();
  /** @type {Map<string, number>} */
  #limits = new Map();
  /** @type {Set<string>} */
  #loading = new Set();

  /** @param {Model} model */
  constructor(model) {
    super();
    this.#model = model;
  }

  /** Returns undefined until the conversation has been read once. @param {string} conv */
  get(conv) {
    return this.#loaded.get(conv);
  }

  /** Reads the conversations that are outdated, and forgets all others. @param {FeedRow[]} rows */
  follow(rows) {
    for (const conv of this.#loaded.keys()) if (!rows.some((row) => row.conv === conv)) this.#loaded.delete(conv);
    if (this.#model.client.current) for (const row of rows) if (this.#isOutdated(row)) this.load(row);
  }

  /** @param {FeedRow} row */
  async load(row) {
    const { conv, head } = row;
    if (this.#loading.has(conv)) return;
    this.#loading.add(conv);
    const version = this.#versionOf(row);
    const failed = (/** @type {unknown} */ error) => ({ items: [], more: false, ...this.get(conv), error: errorText(error) });
    const result = await readItems(this.#model.client, row, this.#limitOf(conv)).then((read) => ({ ...read, error: "" }), failed);
    this.#loaded.set(conv, { ...result, found: result.items.length, version, head, at: performance.now() });
    this.changed();
    setTimeout(() => {
      this.#loading.delete(conv);
      this.changed();
    }, loadPause);
  }

  /** @param {string} conv */
  showMore(conv) {
    this.#limits.set(conv, this.#limitOf(conv) + pageSize);
    this.changed();
  }

  /** Marks items of one conversation as read, and removes them without waiting for its row. @param {FeedRow} row @param {Item[]} items */
  async mark(row, items) {
    await markItems(this.#model.client, row, items);
    const loaded = this.get(row.conv);
    if (loaded) loaded.items = loaded.items.filter(({ key, seq }) => !items.some((item) => item.key === key && item.seq >= seq));
    this.changed();
  }

  /** Returns false unless a mention is known to be read. @param {{conv: string, seq: number}} mention */
  isRead({ conv, seq }) {
    const row = this.#model.rooms.get(conv)?.row;
    if (!row || seq > row.head) return !row;
    if (!addressedOf(row)) return true;
    const loaded = this.get(conv);
    if (!loaded || loaded.more || loaded.error || seq > loaded.head) return !isUnseen(row, seq) && seq > (row.answer ?? 0);
    return !loaded.items.some(({ messages }) => messages.some((message) => message.seq === seq));
  }

  /** @param {string} conv */
  #limitOf(conv) {
    return this.#limits.get(conv) ?? pageSize;
  }

  /** @param {FeedRow} row */
  #versionOf({ conv, read, mentions, threads, replies, answer }) {
    return [read, mentions, threads, replies, answer, this.#limitOf(conv), this.#model.privacy?.locked].join();
  }

  /** @param {FeedRow} row */
  #isOutdated(row) {
    const loaded = this.get(row.conv);
    if (loaded?.version !== this.#versionOf(row)) return true;
    return (loaded.head !== row.head || !!loaded.error) && performance.now() - loaded.at > otherChangesEvery;
  }
}
