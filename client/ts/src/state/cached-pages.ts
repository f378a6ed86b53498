import type { Client } from "../client.js";
import { isPrivate } from "../message.js";
import type { FeedRow } from "../protocol.js";
import type { Cache } from "./cache.js";
import { isMessage, type NotedPage } from "./entries.js";
import { readPage } from "./history.js";

const prefix = "page/";
const pagesMax = 30;
const readEvery = 10_000; // ms; the minimum interval between two reads of a page
const pageChars = 128 << 10; // of JSON

/** The newest messages of a conversation, as the cache stores them. */
export interface CachedPage extends NotedPage {
  /** A lower bound for the number of the conversation's entries up to `head` that are not messages. */
  changes: number;
  /** The conversation's retention period in milliseconds, or 0. */
  retention: number;
  /** When the user last had the conversation open. */
  used: number;
}

/** Returns whether the user still belongs to a conversation. */
export const isMember = (row: FeedRow | undefined): row is FeedRow => !!row && !row.deleted && row.role !== "none";

/**
 * The cached messages of the most recently opened conversations. The conversation list shows when a page is outdated: every deletion, edit
 * and change of settings is an entry that is not a message. Such a page is deleted and then read again.
 */
export class CachedPages {
  /** The conversations whose timeline is live and stores its own page. */
  readonly live = new Set<string>();
  readonly #known = new Set<string>(); // stored by this client
  readonly #nextRead = new Map<string, number>(); // from performance.now
  readonly #due = new Set<string>();
  #turn: Promise<void> = Promise.resolve();

  constructor(
    private readonly client: Client,
    private readonly cache: Cache,
    private readonly rowOf: (conv: string) => FeedRow | undefined,
  ) {}

  /** Returns a conversation's page without its expired messages. */
  async get(conv: string): Promise<CachedPage | undefined> {
    const page = (await this.cache.get(prefix + conv)) as CachedPage | undefined;
    const expired = page?.retention ? this.client.now() - page.retention : -Infinity;
    if (!page?.entries.some(({ time }) => time <= expired)) return page;
    const rest = { ...page, entries: page.entries.filter(({ time }) => time > expired), more: false };
    await this.cache.set(prefix + conv, rest);
    return rest;
  }

  /** Stores a page, unless the conversation is encrypted or the user does not belong to it. Returns whether it did. */
  save(conv: string, page: NotedPage, retention: number, used = this.client.now()): boolean {
    const row = this.rowOf(conv);
    if (isPrivate(conv) || !isMember(row)) return false;
    let chars = 0;
    const entries = [...page.entries].reverse().filter((entry) => (chars += JSON.stringify(entry).length) <= pageChars).reverse();
    const more = page.more || entries.length < page.entries.length;
    const changes = row.head <= page.head ? row.head - row.msg_no : -1;
    const stored: CachedPage = { entries, from: entries[0]?.seq ?? page.head + 1, head: page.head, more, changes, retention, used };
    void this.cache.set(prefix + conv, stored).then(() => {
      if (!this.#known.has(conv)) void this.#evict();
      this.#known.add(conv);
      this.check(conv); // the row may have changed during the write
    });
    return true;
  }

  /** Checks all pages. Call it when the conversation list has been read completely. */
  async checkAll(): Promise<void> {
    for (const [key] of await this.cache.list(prefix)) {
      const conv = key.slice(prefix.length);
      if (this.rowOf(conv)) this.check(conv);
      else await this.cache.delete(key);
    }
  }

  /** Checks the page of a conversation whose row has changed. The checks run one after another. */
  check(conv: string): void {
    if (this.#due.has(conv)) return;
    this.#due.add(conv);
    this.#turn = this.#turn.then(async () => {
      this.#due.delete(conv);
      const page = await this.get(conv);
      const row = this.rowOf(conv);
      if (!page || !row) return;
      const outdated = !this.live.has(conv) && row.head > page.head && row.head - row.msg_no > page.changes;
      if (outdated || !isMember(row)) await this.cache.delete(prefix + conv);
      if (outdated && isMember(row)) void this.#readAgain(conv, page.used).catch(() => {}); // opening the conversation also stores its page
    });
  }

  async #readAgain(conv: string, used: number): Promise<void> {
    const wait = Math.max(0, (this.#nextRead.get(conv) ?? 0) - performance.now());
    this.#nextRead.set(conv, performance.now() + wait + readEvery);
    if (wait) await new Promise((due) => (setTimeout(due, wait) as { unref?(): void }).unref?.());
    if (this.live.has(conv)) return;
    const [page, info] = await Promise.all([readPage(this.client, conv, {}), this.client.info(conv)]);
    if (!this.live.has(conv)) this.save(conv, { ...page, entries: page.entries.filter(isMessage) }, info.retention_ms ?? 0, used);
  }

  async #evict(): Promise<void> {
    const pages = (await this.cache.list(prefix)) as [string, CachedPage][];
    for (const [key] of pages.sort(([, a], [, b]) => b.used - a.used).slice(pagesMax)) {
      for (const all of [this.#known, this.#nextRead]) all.delete(key.slice(prefix.length));
      await this.cache.delete(key);
    }
  }
}
