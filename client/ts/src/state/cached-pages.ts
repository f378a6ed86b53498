import type { Client } from "../client.js";
import type { FeedRow, Info, Receipt } from "../protocol.js";
import { idleTimer } from "../retry.js";
import type { Cache } from "./cache.js";
import { storesPlaintext } from "./device.js";
import { entryOf, type Noted, type NotedPage } from "./entries.js";
import { pageEntries, readPage, retentionOf } from "./history.js";
import { isCrowded } from "./membership.js";

const prefix = "page/";
const readEvery = 10_000; // ms; the minimum interval between two reads of a page
const crowdReadEvery = 60_000; // ms; thousands of clients react to each entry of a crowded conversation
const largePageEntries = 200;
const pageChars = 128 << 10; // of JSON

/** What a timeline shows after an offline start. */
export interface OfflinePage extends NotedPage {
  info?: Info;
  receipts?: Receipt[];
  /** The older messages that `entries` quote. */
  quotes?: Noted[];
  /** The conversation's retention period in milliseconds, or 0. */
  retention: number;
}

/** The newest messages of a conversation or thread, as the cache stores them. */
export interface CachedPage extends OfflinePage {
  /** A lower bound for the number of the conversation's entries up to `head` that are not messages. */
  changes: number;
  /** When a timeline last stored the page. */
  used: number;
}

/** Returns whether the user still belongs to a conversation. */
export const isMember = (row: FeedRow | undefined): row is FeedRow => !!row && !row.deleted && row.role !== "none";

const convOf = (key: string): string => key.split("/")[0]!;

/**
 * The cached messages of the most recently opened conversations and threads, under the keys CONV and CONV/ROOT. The conversation list shows
 * when a page is outdated: every deletion, edit and change of settings is an entry that is not a message. Such a page is emptied and then
 * read again. One that only lacks new messages takes the next one from the row if it can, and otherwise remains until it has been read again.
 */
export class CachedPages {
  /** The pages that a timeline keeps up to date. */
  readonly live = new Set<string>();
  readonly #used = new Map<string, number>(); // of the stored pages, apart from those that other tabs have added since `checkAll`
  readonly #nextRead = new Map<string, number>(); // from performance.now
  readonly #heads = new Map<string, number>(); // of the latest attempt to store each page, so that a full storage causes no further reads
  readonly #due = new Set<string>();
  readonly #awaitingRead = new Set<string>();
  #wanted = new Set<string>();
  #turn: Promise<void> = Promise.resolve();
  #reads: Promise<void> = Promise.resolve();

  constructor(
    private readonly client: Client,
    private readonly cache: Cache,
    private readonly rowOf: (conv: string) => FeedRow | undefined,
  ) {}

  /** The conversations that are known to have a page. */
  get conversations(): string[] {
    return [...this.#used.keys()].map(convOf);
  }

  /** Keeps pages of these conversations even if they have never been opened. It replaces the previous list. */
  want(convs: string[]): void {
    const before = this.#wanted;
    this.#wanted = new Set(convs);
    for (const conv of convs) if (!before.has(conv)) this.#check(conv);
  }

  /** Returns a page without its expired messages. */
  async get(key: string): Promise<CachedPage | undefined> {
    const page = await this.#stored(key);
    return page?.head ? page : undefined;
  }

  /** Returns the page of the thread that contains a message. */
  async threadWith(conv: string, seq: number): Promise<CachedPage | undefined> {
    for (const [name] of await this.cache.list(`${prefix}${conv}/`)) {
      const page = await this.get(name.slice(prefix.length));
      if (page?.entries.some((entry) => entry.seq === seq)) return page;
    }
    return undefined;
  }

  /** Like `get`, but also returns an emptied page, whose `head` is 0. It records that the conversation belongs in the cache. */
  async #stored(key: string): Promise<CachedPage | undefined> {
    const page = (await this.cache.get(prefix + key)) as CachedPage | undefined;
    if (!Array.isArray(page?.entries)) return undefined;
    const { entries, quotes = [], retention } = page;
    const lasts = ({ time }: Noted) => !retention || time > this.client.now() - retention;
    if (entries.every(lasts) && quotes.every(lasts)) return page;
    const rest = { ...page, entries: entries.filter(lasts), quotes: quotes.filter(lasts), more: page.more && entries.every(lasts) };
    await this.cache.set(prefix + key, rest);
    return rest;
  }

  /** Stores a page if the user belongs to its conversation, and the storage may hold its text. Returns whether it did. */
  save(key: string, page: OfflinePage, used = this.client.now()): boolean {
    const row = this.rowOf(convOf(key));
    this.#heads.set(key, page.head);
    if (!isMember(row) || !storesPlaintext(this.client, row.conv)) return false;
    if (page.entries.some((entry) => entry.unreadable)) return false; // its key may have arrived by the next start
    let chars = JSON.stringify(page.info ?? "").length;
    const fits = (entry: Noted) => (chars += JSON.stringify(entry).length) <= pageChars;
    const entries = page.entries.slice(this.cache.large ? -largePageEntries : -pageEntries).reverse().filter(fits).reverse();
    const quotes = page.quotes?.filter((quote) => quote.seq < (entries[0]?.seq ?? 0) && !quote.unreadable && fits(quote));
    const more = page.more || entries.length < page.entries.length;
    const { seq = 0, msg_no = 0 } = entries.at(-1) ?? {};
    const changes = row.head <= page.head ? row.head - row.msg_no : seq - msg_no;
    const stored: CachedPage = { ...page, entries, quotes, from: entries[0]?.seq ?? page.head + 1, more, changes, used };
    this.#used.set(key, used);
    void this.cache.set(prefix + key, stored).then(() => this.#check(key)); // the row may have changed during the write
    this.#evict();
    return true;
  }

  async delete(key: string): Promise<void> {
    this.#used.delete(key);
    await this.cache.delete(prefix + key);
  }

  /** Checks all pages. `complete` says that the conversation list has been read completely, so that a page without a row is obsolete. */
  async checkAll(complete: boolean): Promise<void> {
    this.#heads.clear();
    for (const conv of this.#wanted) this.#check(conv);
    for (const [name, page] of await this.cache.list(prefix)) {
      const key = name.slice(prefix.length);
      this.#used.set(key, this.#used.get(key) ?? (page as CachedPage | null)?.used ?? 0);
      if (complete && !this.rowOf(convOf(key))) await this.delete(key);
      else this.#check(key);
    }
    this.#evict();
  }

  /** Checks the pages of a conversation whose row has changed. */
  check(conv: string): void {
    for (const key of this.#used.keys()) if (convOf(key) === conv) this.#check(key);
    if (this.#wanted.has(conv)) this.#check(conv);
  }

  /** The checks run one after another. */
  #check(key: string): void {
    if (this.#due.has(key)) return;
    this.#due.add(key);
    this.#turn = this.#turn.then(async () => {
      this.#due.delete(key);
      const page = this.live.has(key) ? undefined : await this.#stored(key);
      const row = this.rowOf(convOf(key));
      if (!isMember(row)) return row && this.delete(key);
      if (this.live.has(key) || !(page || this.#wanted.has(key)) || row.head <= (page?.head ?? 0)) return;
      const isThread = key !== row.conv;
      if (page?.head && row.head - row.msg_no > page.changes) {
        if (isThread) return this.delete(key); // any reaction in the conversation would cause a request for each of its threads
        await this.cache.set(prefix + key, { entries: [], head: 0, more: true, retention: 0, changes: 0, used: page.used } satisfies CachedPage);
        return this.#readSoon(key);
      }
      if (page?.head && (isThread ? (row.answer ?? 0) : (row.last?.seq ?? row.head)) <= page.head) return;
      const next = !isThread && entryOf(row);
      if (next && page?.head === next.seq - 1) this.save(key, { ...page, entries: [...page.entries, next], head: next.seq }, page.used);
      else this.#readSoon(key);
    });
  }

  /** The pages are read one after another. After a failure, the next change or connection causes another attempt. */
  #readSoon(key: string): void {
    if (this.#awaitingRead.has(key)) return;
    this.#awaitingRead.add(key);
    const enqueue = () => (this.#reads = this.#reads.then(() => this.#read(key)).catch(() => {}));
    const wait = (this.#nextRead.get(key) ?? 0) - performance.now();
    if (wait > 0) idleTimer(enqueue, wait);
    else void enqueue();
  }

  async #read(key: string): Promise<void> {
    const { client } = this;
    const [conv = "", root] = key.split("/");
    const row = this.rowOf(conv);
    this.#awaitingRead.delete(key);
    if (!isMember(row) || client.state.phase !== "online" || !storesPlaintext(client, conv)) return;
    if (this.live.has(key) || this.#heads.get(key)! >= row.head) return;
    this.#nextRead.set(key, performance.now() + (isCrowded({ row }) ? crowdReadEvery : readEvery));
    const old = await this.#stored(key);
    const [page, info] = await Promise.all([
      readPage(client, conv, { level: "leader", ...(root && { view: "thread", target: Number(root) }) }),
      old && !old.head ? client.info(conv, { level: "leader" }) : old?.info,
    ]);
    const retention = retentionOf(this.rowOf(conv) ?? row, info) ?? 0;
    if (!this.live.has(key)) this.save(key, { ...page, info, receipts: old?.receipts, retention }, old?.used ?? row.time);
  }

  #evict(): void {
    const surplus = this.#used.size - (this.cache.large ? 80 : 30);
    if (surplus <= 0) return;
    const idle = [...this.#used].filter(([key]) => !this.live.has(key) && !this.#wanted.has(key));
    for (const [key] of idle.sort(([, a], [, b]) => a - b).slice(0, surplus)) {
      this.#nextRead.delete(key);
      this.#heads.delete(key);
      void this.delete(key);
    }
  }
}
