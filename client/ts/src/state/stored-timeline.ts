import type { Client, HistoryOptions } from "../client.js";
import type { ChatError } from "../errors.js";
import { fromLeader } from "../leader-read.js";
import { isPrivate } from "../message.js";
import { partnerOf } from "../names.js";
import type { Entry, FeedRow, Info, Level } from "../protocol.js";
import { idleTimer, type Timer } from "../retry.js";
import type { OfflinePage } from "./cached-pages.js";
import { listOf, withReceipts, type Receipts } from "./delivery.js";
import { changesMessage, isLiving, isMessage, type Noted, type NotedPage } from "./entries.js";
import { pageEntries, readPage, readToMessage } from "./history.js";
import { inboxWith, type Inbox } from "./inbox.js";
import { MessageLog } from "./log.js";
import { extendToMessage, isCrowded, isJoinOrLeave, sizeOf } from "./membership.js";
import { Observable } from "./observable.js";
import { newestOf } from "./paced.js";
import { Quotes } from "./quotes.js";
import { routerOf } from "./router.js";

const savePause = 500; // ms

/**
 * What a device has of a conversation or thread, and how it gets there from the server's history and from the offline cache. `LiveTimeline`
 * keeps it up to date.
 */
export abstract class StoredTimeline extends Observable {
  readonly log: MessageLog;
  readonly quotes = new Quotes((seq) => this.readPage({ after: seq - 1, limit: 1, view: "messages" }), () => {
    this.maintain();
    this.changed();
  });
  /** The conversation's row in the inbox. Its `head` is 0 while there is none. */
  row = { unread: 0, head: 0, msg_no: 0, read: 0, read_no: 0, time: 0 } as FeedRow;
  /** The settings and members, from the server or the cache. */
  info: Info | undefined;
  receipts: Receipts = new Map();
  /** Whether the log comes from the cache, and has not been compared with the server since. */
  cached = false;

  protected readonly inbox: Inbox;
  protected pageSize = pageEntries;
  #restored: Promise<void> | undefined;
  #owned: string | undefined; // the key of the cached page that this timeline keeps up to date
  #saved: unknown[] = []; // what that page was made of
  #retention = 0; // ms
  #saving: Timer;
  #expiry: Timer;

  constructor(
    protected readonly client: Client,
    readonly id: string,
  ) {
    super();
    this.inbox = inboxWith(client, id);
    // Every entry of an encrypted page must be decrypted, and one page fills a screen.
    const read = (query: HistoryOptions) => this.read({ ...query, limit: this.pageSize * (query.around && !this.private ? 2 : 1) });
    this.log = new MessageLog(read, client.user, (entry) => this.keeps(entry));
  }

  get me(): string {
    return this.client.user;
  }

  /** Whether the conversation is end-to-end encrypted. */
  get private(): boolean {
    return isPrivate(this.id);
  }

  /** The other user of a direct conversation, or "". */
  get other(): string {
    return partnerOf(this.id, this.me);
  }

  get direct(): boolean {
    return !!this.other;
  }

  /** The number of members, or Infinity if it is unknown. */
  get size(): number {
    const { other } = this;
    if (other) return other === this.me ? 1 : 2;
    return sizeOf(this) || Infinity;
  }

  get crowded(): boolean {
    return isCrowded(this);
  }

  /** The number of entries that the server has beyond the log. */
  get behind(): number {
    return this.row.head - this.log.high;
  }

  /** Returns a quoted message, null if it is gone, or undefined while it is being read. */
  quote(seq: number): Noted | null | undefined {
    return this.log.find(seq) ?? this.quotes.get(seq, this.me);
  }

  /** Reads the settings and members. After a failure, the known ones remain. `opening` says that a new subscription delivers later changes. */
  async loadInfo(opening = false): Promise<void> {
    const again = ({ code }: ChatError) => code === "timeout" && this.current && this.client.state.phase === "online" && void this.loadInfo();
    await this.#readInfo(opening).catch(again);
    this.maintain();
    this.changed();
  }

  readonly #readInfo = newestOf((opening: boolean) => {
    const read = (level?: Level) => this.client.info(this.id, { level });
    const { high } = this.log;
    return opening ? fromLeader(read, ({ head }) => head >= high) : read();
  }, (info) => {
    if (JSON.stringify(info) !== JSON.stringify(this.info)) this.info = info; // a new object makes views render all messages again
    this.#retention = info.retention_ms ?? 0;
  });

  /** Fills in from the cache what the server has not provided yet. */
  restore(): Promise<void> {
    return (this.#restored ??= this.readCache().then((page) => {
      this.info ??= page?.info;
      if (!page || this.log.version) return;
      this.receipts = withReceipts(this.receipts, page.receipts ?? []);
      this.#retention = page.retention;
      this.begin(page, true);
    }));
  }

  /** The key of the cached page. */
  protected get key(): string {
    return this.id;
  }

  /** Whether the log is being kept up to date, so that the cache can rely on it. */
  protected abstract get current(): boolean;

  /** Returns whether the log keeps an entry. Edits and reactions are applied even if it does not. */
  protected keeps(entry: Entry): boolean {
    return !entry.only && (isMessage(entry) || (entry.type !== "erased" && !changesMessage(entry)));
  }

  /** Called with the entries of each page, as the server sent them. */
  protected check(_entries: Entry[]): void {}

  protected async readCache(): Promise<OfflinePage | undefined> {
    return this.inbox.pages?.get(this.key);
  }

  /** Reads a page for the log. In a crowded conversation, it skips long runs of joins and departures. */
  protected read(first: HistoryOptions): Promise<NotedPage> {
    const entryAt = async (seq: number) => (await this.client.history(this.id, { before: seq + 1, limit: 1 })).entries[0];
    return readToMessage(async (query) => {
      const page = await this.readPage(query);
      const onlyJoins = page.more && page.to && page.entries.some(isJoinOrLeave) && !page.entries.some(isMessage);
      return onlyJoins && this.crowded && !query.around ? extendToMessage(page, query.after ? 1 : -1, entryAt) : page;
    }, first);
  }

  protected async readPage(query: HistoryOptions): Promise<NotedPage> {
    if (this.private) await routerOf(this.client).followKeys();
    const page = await readPage(this.client, this.id, query, (entries) => this.check(entries));
    if (this.size === Infinity && page.more && page.entries.some(isJoinOrLeave)) await this.loadInfo(); // it may be crowded
    return page;
  }

  /** Starts the log from a page of the newest entries, unless it has newer ones. */
  protected begin(page: NotedPage & Pick<OfflinePage, "quotes">, cached = false): void {
    const { log } = this;
    if (this.cached && page.head > log.high) this.receipts = new Map(); // members may have left
    this.cached = cached;
    log.self = this.me;
    // The entries that the log has missed may have changed the quotes and the older messages.
    if (page.head > log.high || log.newest?.partial) this.quotes.reset(page.quotes);
    if (page.head > log.high && !log.shown?.partial) log.showNewest();
    if (page.head === log.high && !page.more) log.expire((page.entries[0]?.time ?? Infinity) - 1); // expiry adds no entry
    log.begin(page);
    this.maintain();
  }

  /** Discards the messages, also those in the cache. */
  protected clear(): void {
    this.cached = false;
    this.#saved = [];
    void this.inbox.pages?.delete(this.key);
    this.quotes.reset();
    this.log.clear();
  }

  /** Removes expired messages, and updates the cache soon. Call it after every change. */
  protected maintain(): void {
    const { client, log, info, row: { head, last } } = this;
    if (info && info.head >= head) this.#retention = info.retention_ms ?? 0;
    else if (last) this.#retention = last.expires ? last.expires - last.time : 0;
    const retention = this.#retention;
    if (retention) for (const part of [this.quotes, log]) part.expire(client.now() - retention);
    clearTimeout(this.#expiry);
    if (client.state.phase === "closed") return;
    const [oldest] = log.entries;
    if (retention && oldest && this.current) this.#expiry = idleTimer(() => this.maintain(), Math.max(oldest.time + retention - client.now(), 100));
    const { pages } = this.inbox;
    if (this.#owned && !this.current) {
      pages?.live.delete(this.#owned);
      pages?.check(this.id);
    }
    this.#owned = this.current ? this.key : undefined;
    if (!pages || !this.#owned) return;
    pages.live.add(this.#owned);
    this.#saving ??= setTimeout(() => this.save(), savePause);
  }

  /** Updates the cached page, or deletes it if the log cannot be stored. */
  protected save(): void {
    clearTimeout(this.#saving);
    this.#saving = undefined;
    const { log, info, inbox } = this;
    const page = this.#owned && !this.cached && log.page();
    if (!page) return;
    const quoted = new Set(page.entries.map(({ target = 0 }) => log.find(target) ?? this.quotes.all.get(target)));
    const quotes = [...quoted].filter((quote): quote is Noted => !!quote && isLiving(quote));
    const parts = [page.head, this.row.head, info, this.receipts, ...page.entries, ...quotes];
    if (parts.length === this.#saved.length && parts.every((part, i) => part === this.#saved[i])) return;
    this.#saved = parts;
    const stored = { ...page, info, quotes, receipts: listOf(this.receipts), retention: this.#retention };
    if (log.newest!.partial || !inbox.pages?.save(this.key, stored)) void inbox.pages?.delete(this.key);
  }
}
