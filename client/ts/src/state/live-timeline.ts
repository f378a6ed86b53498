import type { Client, HistoryOptions } from "../client.js";
import { asChatError, Rewound, type ChatError } from "../errors.js";
import { fromLeader } from "../leader-read.js";
import { isPrivate, showsOutside, type Outgoing } from "../message.js";
import { partnerOf } from "../names.js";
import type { Entry, FeedRow, Info } from "../protocol.js";
import { idleTimer, type Timer } from "../retry.js";
import type { Subscription } from "../subscription.js";
import { isMember, type OfflinePage } from "./cached-pages.js";
import { receiptsAfter, withoutArrived, withReceipts, type Receipts } from "./delivery.js";
import { changesMessage, isMessage, type Noted, type NotedPage } from "./entries.js";
import { pageEntries, readPage, readToMessage, retentionOf, skipJoins } from "./history.js";
import { inboxWith, type Inbox, type RowSettings } from "./inbox.js";
import { InfoReader } from "./info-reader.js";
import { MessageLog } from "./log.js";
import { isCrowded, isJoinOrLeave, movesOthers, sizeOf } from "./membership.js";
import { Observable } from "./observable.js";
import { paced } from "./paced.js";
import { PageWriter } from "./page-writer.js";
import { Quotes } from "./quotes.js";
import { ReadState } from "./read-state.js";
import { routerOf } from "./router.js";
import { reuse } from "./store.js";

const behindMax = 400; // entries that a subscription replays; beyond that, the log starts again from the newest page
const rowWithin = 1500; // ms that a timeline waits for the user's read position
const crowdPause = 1000; // ms between two batches of entries in a crowded conversation

const lacksKey = (entry: Noted | null): boolean => !!entry?.unreadable || entry?.type === "ignored";

/**
 * The mutable state of a conversation's timeline. It follows the server while it is open. While it is closed, it keeps its messages only
 * until the inbox shows a newer entry. `Timeline` turns it into snapshots, and the web client renders it directly.
 */
export class LiveTimeline extends Observable {
  readonly log: MessageLog;
  readonly reads: ReadState = new ReadState(this);
  readonly quotes = new Quotes((seq) => this.#readPage({ after: seq - 1, limit: 1, view: "messages" }), () => this.#update());
  readonly inbox: Inbox;
  opened = false;
  /** The conversation's row in the inbox. Its `head` is 0 while there is none. */
  row = { unread: 0, head: 0, msg_no: 0, read: 0, read_no: 0, time: 0 } as FeedRow;
  /** The settings and members, from the server or the cache. */
  info: Info | undefined;
  receipts: Receipts = new Map();
  /** The retention period in milliseconds, or 0. */
  retention = 0;
  /** Whether the log comes from the cache, and has not been compared with the server since. */
  cached = false;
  status: "loading" | "live" | "failed" = "loading";
  /** Why the timeline has failed. It remains during the next attempt. */
  error: ChatError | undefined;
  /** The user's messages that the log does not have yet. */
  unsent: readonly Outgoing[] = [];
  typing: string[] = [];
  /** Whether the server may skip entries. */
  sampling = false;
  /** Grows whenever the timeline discards its messages and loads them again. */
  turn = 0;
  /** Functions that get all new entries. */
  readonly live = new Set<(entries: Entry[]) => void>();

  protected pageSize = pageEntries;
  protected subscription: Subscription | undefined;
  readonly #writer: PageWriter;
  readonly #infoReader = new InfoReader(this, (info) => this.takeInfo(info));
  #generation = 0; // identifies the current load
  #rekeys = 0;
  #subscribedAfter: number | undefined;
  #acknowledged: Outgoing[] = []; // sent messages whose entries have not arrived
  #expiry: Timer;
  readonly #incoming = paced<Entry>((entries) => this.#take(entries), () => (this.crowded ? crowdPause : 0));

  constructor(
    readonly client: Client,
    readonly id: string,
  ) {
    super();
    this.inbox = inboxWith(client, id);
    this.#writer = new PageWriter(this, this.inbox.pages);
    // Every entry of an encrypted page must be decrypted, and one page fills a screen.
    const read = (query: HistoryOptions) => this.read({ ...query, limit: this.pageSize * (query.around && !this.private ? 2 : 1) });
    this.log = new MessageLog(read, client.user, (entry) => this.keeps(entry));
  }

  get me(): string {
    return this.client.user;
  }

  /** The key of the cached page. */
  get key(): string {
    return this.id;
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

  /** Whether the inbox knows of a message that the log lacks. Without a connection, that lasts. */
  get incomplete(): boolean {
    return this.status !== "failed" && !!this.log.newest && (this.row.last?.seq ?? 0) > this.log.high;
  }

  /** Returns a quoted message, null if it is gone, or undefined while it is being read. */
  quote(seq: number): Noted | null | undefined {
    return this.log.find(seq) ?? this.quotes.get(seq, this.me);
  }

  /** Connects the timeline to the client's events, until the returned function is called. Call it before anything else. */
  attach(): () => void {
    const stopListening = this.log.listen(() => this.#update());
    const remove = routerOf(this.client).add(this.id, {
      row: (row) => this.takeRow(row ?? { ...this.row, head: 0, read: 0, unread: 0 }),
      outgoing: (message) => this.#takeOutgoing(message),
      typing: (users) => {
        this.typing = users;
        this.changed();
      },
      connected: () => this.#connected(),
      restored: () => {
        this.#acknowledged = [];
        this.receipts = new Map();
        this.reads.reset();
        if (!this.subscription) this.reload(); // a subscription compares the histories first
      },
      rekeyed: (forged) => {
        const loaded = [...this.log.entries, ...(this.log.newest?.entries ?? []), ...this.quotes.all.values()];
        this.#rekeys++;
        if (forged || loaded.some(lacksKey)) this.reload();
      },
    }, this.inbox);
    this.row = this.inbox.row(this.id) ?? this.row;
    this.#listUnsent();
    return () => {
      this.close();
      stopListening();
      remove();
    };
  }

  /** Starts following the conversation. Resolves when there are messages to show, which may come from the cache, or after a failure. */
  async open(): Promise<void> {
    this.opened = true;
    this.reads.reset();
    this.#maintain();
    void this.restore();
    void this.#load();
    await this.until(() => this.status !== "loading" || this.#nearlyCurrent);
    if (!this.opened || this.status !== "loading") return;
    this.reads.locate();
    this.changed();
  }

  /** Stops following the conversation, and keeps its newest messages. */
  close(): void {
    this.unsubscribe();
    if (this.#following) this.#writer.save();
    this.opened = false;
    this.#generation++;
    this.reads.flush();
    this.reads.reset();
    this.#infoReader.stop();
    this.#acknowledged = [];
    this.log.shrink();
    this.#dropIfOutdated();
    this.#update();
  }

  /** Fills in from the cache what the server has not provided yet. */
  async restore(): Promise<void> {
    const { log } = this;
    const { version } = log;
    const page = !(log.newest && this.info) && (await this.readCache());
    if (!page) return;
    this.info ??= page.info;
    if (log.version !== version) return;
    this.receipts = withReceipts(this.receipts, page.receipts ?? []);
    if (log.newest) return this.changed();
    this.retention = page.retention;
    this.begin(page, true);
  }

  /** Takes the newest entries, unless the timeline reads them itself. */
  preload(page: NotedPage): void {
    if (!(this.opened && this.log.newest)) this.begin(page);
  }

  /** Reads the settings and members. After a failure, the known ones remain. */
  loadInfo(): Promise<void> {
    return this.#infoReader.load();
  }

  /** Discards the messages, and loads the latest ones again if the timeline is open. */
  reload(): void {
    this.unsubscribe();
    this.turn++;
    this.status = "loading";
    this.clear();
    if (this.opened) void this.#load();
  }

  /** Resolves when `ready` returns true after a change, or when the timeline is closed. */
  until(ready: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const check = () => (!this.opened || ready()) && resolve(stop());
      const stop = this.listen(check);
      check();
    });
  }

  /** Switches to a subscription that may skip entries, or back. */
  async sample(on: boolean): Promise<void> {
    if (on === this.sampling || !this.subscription || this.status !== "live") return;
    if (!on) return this.#load();
    this.unsubscribe();
    this.sampling = true;
    this.subscribe();
    this.changed();
  }

  /** Changes the user's own settings for the conversation. */
  set(settings: RowSettings): Promise<void> {
    this.reads.flush();
    return this.inbox.update(this.id, settings);
  }

  /** Returns whether an entry is a join or departure in a crowded conversation, unless the user has just caused it. */
  isNoise(entry: Entry): boolean {
    return movesOthers(entry, this.me) && this.crowded && !(entry.sender === this.me && entry.seq > (this.#subscribedAfter ?? Infinity));
  }

  /** Returns whether the log keeps an entry. Edits and reactions are applied even if it does not. */
  protected keeps(entry: Entry): boolean {
    return !entry.only && (isMessage(entry) || (entry.type !== "erased" && !changesMessage(entry)));
  }

  /** Called with the entries of each page, as the server sent them. */
  protected check(_entries: Entry[]): void {}

  protected async readCache(): Promise<OfflinePage | undefined> {
    return this.inbox.pages?.get(this.key);
  }

  /** Reads a page for the log. */
  protected read(query: HistoryOptions): Promise<NotedPage> {
    return readToMessage((next) => this.#readPage(next).then((page) => (this.crowded ? skipJoins(this.client, this.id, next, page) : page)), query);
  }

  /** Starts the log from a page of the newest entries, unless it has newer ones. */
  protected begin(page: NotedPage & Pick<OfflinePage, "quotes">, cached = false): void {
    const { log } = this;
    if (this.cached && page.head > log.high) this.receipts = new Map(); // members may have left
    this.cached = cached;
    log.self = this.me;
    // The entries that the log has missed may have changed the quotes.
    if (page.head > log.high || log.newest?.partial) this.quotes.reset(page.quotes);
    if (page.head === log.high && !page.more) log.expire((page.entries[0]?.time ?? Infinity) - 1); // expiry adds no entry
    log.begin(page);
    this.#maintain();
  }

  /** Discards the messages, also those in the cache. */
  protected clear(): void {
    this.cached = false;
    this.#writer.delete();
    this.quotes.reset();
    this.log.clear();
  }

  /** Returns whether an unsent message belongs in this timeline. */
  protected awaits(message: Outgoing): boolean {
    return showsOutside(message);
  }

  protected takeInfo(info: Info): void {
    if (JSON.stringify(info) !== JSON.stringify(this.info)) this.info = info; // a new object makes views render all messages again
    this.retention = info.retention_ms ?? 0;
    this.#update();
  }

  protected takeRow(row: FeedRow): void {
    const renewed = row.version !== this.row.version && isMember(row);
    this.row = row;
    if (renewed) this.#resume(); // the conversation may be new, or the user may have been added again
    if (!this.opened) return this.#dropIfOutdated();
    this.#maintain();
    this.changed();
  }

  /** Reads the newest page. It covers the messages on the screen, and waits briefly for the user's read position. */
  protected async readNewest(limit = this.pageSize + Math.min(this.pageSize, this.log.entries.length)): Promise<NotedPage> {
    const known = Math.max(this.row.head, this.log.high);
    const page = await fromLeader((level) => this.read({ limit, level }), ({ head }) => head >= known);
    await new Promise<void>((resolve) => {
      const done = () => {
        clearTimeout(timer);
        resolve(stop());
      };
      const check = () => (this.inbox.getSnapshot().status !== "loading" || this.inbox.row(this.id)?.head === page.head) && done();
      const [timer, stop] = [setTimeout(done, rowWithin), this.inbox.subscribe(check)];
      check();
    });
    return page;
  }

  protected subscribe(): void {
    this.#subscribedAfter ??= this.log.high;
    this.subscription = this.client.subscribe(this.id, {
      from: this.log.high + 1,
      shared: true,
      live: this.sampling || undefined,
      entries: (entries) => this.#incoming.add(entries),
      skipped: (_, seq) => this.#incoming.add([{ type: "skip", seq } as Entry]),
      marks: (marks) => {
        const before = this.receipts;
        this.receipts = withReceipts(before, marks);
        if (this.receipts !== before) this.#update();
      },
      ended: (error) => (error instanceof Rewound ? this.reload() : this.#fail(error)),
    });
  }

  protected unsubscribe(): void {
    this.subscription?.close();
    this.subscription = undefined;
    this.sampling = false;
    this.#incoming.flush();
  }

  /** Whether the log is being kept up to date. */
  get #following(): boolean {
    return this.opened && this.status !== "failed";
  }

  /** Whether the log can catch up through a subscription. */
  get #nearlyCurrent(): boolean {
    return this.log.high > 0 && !this.log.newest!.partial && this.row.head - this.log.high <= behindMax;
  }

  /** Reads the latest messages if necessary, and subscribes. Until they arrive, the timeline keeps the messages that it has. */
  async #load(): Promise<void> {
    const { log } = this;
    const [generation, { version, head }, resumed] = [++this.#generation, this.row, this.sampling];
    this.unsubscribe();
    if (this.status !== "loading") log.target = null; // the reader may have moved on since that jump
    this.status = "loading";
    let replayTo = 0;
    try {
      if (this.cached || this.error || !this.#nearlyCurrent) {
        this.changed();
        const rekeys = this.#rekeys;
        const page = await this.readNewest();
        if (generation !== this.#generation) return;
        if (rekeys !== this.#rekeys && page.entries.some(lacksKey)) return this.#load();
        // The page may lack the messages to which the user has scrolled, or the first unread ones.
        const replay = (log.reading || log.target || page.from! > log.high + 1) && this.#nearlyCurrent && page.head - log.high <= behindMax;
        if (replay) replayTo = page.entries.at(-1)?.seq ?? 0;
        else this.begin(page);
      }
      this.subscribe();
    } catch (cause) {
      if (generation !== this.#generation) return;
      const error = asChatError(cause, "internal", "cannot load the timeline");
      if (error.code === "timeout") return this.#load(); // the client is offline, and the next request waits for it to reconnect
      if (error.code === "not_found" || error.code === "forbidden") this.clear();
      this.#fail(error);
      if ((this.row.version !== version || this.row.head > head) && isMember(this.row)) this.#resume();
      return;
    }
    if (replayTo) await this.until(() => log.high >= replayTo || !this.subscription);
    if (generation !== this.#generation || !this.subscription) return;
    this.status = "live";
    this.error = undefined;
    this.cached = false;
    if (!resumed) this.reads.locate();
    this.#update();
    void this.#infoReader.load(true);
    log.refresh().catch(() => {}); // the next connection tries again
  }

  async #readPage(query: HistoryOptions): Promise<NotedPage> {
    if (this.private) await routerOf(this.client).followKeys();
    const page = await readPage(this.client, this.id, query, (entries) => this.check(entries));
    if (this.size === Infinity && page.more && page.entries.some(isJoinOrLeave)) await this.loadInfo(); // it may be crowded
    return page;
  }

  /** Frees the messages of a closed timeline that has missed entries. The cache has newer ones, and none that were deleted. */
  #dropIfOutdated(): void {
    const { log } = this;
    if (!log.newest || this.row.head <= log.high) return;
    const { reading } = log;
    this.cached = false;
    this.receipts = new Map();
    this.quotes.reset();
    log.clear();
    log.reading = reading;
  }

  #fail(error: ChatError): void {
    this.subscription = undefined;
    this.sampling = false;
    this.#incoming.flush();
    const last = this.log.newest?.entries.at(-1);
    const removed = error.code === "not_found" && last?.type === "member_removed";
    if (removed && !this.info?.open) this.log.expire(last.time - 1); // a former member may read only that entry
    const unwritten = error.code === "not_found" && !this.log.newest && this.direct && this.key === this.id; // the first message creates it
    [this.status, this.error] = unwritten ? ["live", undefined] : ["failed", error];
    if (unwritten) this.begin({ entries: [], head: 0, more: false });
    this.#update();
  }

  #resume(): void {
    if (!this.opened) this.error = undefined;
    else if (!this.subscription && this.status !== "loading") void this.#load();
  }

  #connected(): void {
    this.#infoReader.forget();
    if (!this.opened) return;
    if (this.status === "failed" && isMember(this.row)) this.#resume();
    if (this.subscription) this.#infoReader.catchUp();
    if (this.status === "live") this.log.refresh().catch(() => {});
    this.#update(); // the user, and so the conversation of an unsent direct message, may have been unknown
  }

  #take(entries: Entry[]): void {
    this.quotes.apply(entries, this.me);
    this.receipts = receiptsAfter(this.receipts, entries);
    this.log.append(entries);
    if (entries.some(({ sender }) => sender === this.me)) this.reads.recount();
    for (const take of this.live) take(entries);
    this.#infoReader.notice(entries);
  }

  #takeOutgoing(message: Outgoing): void {
    const { ack } = message;
    if (ack && this.opened && this.awaits(message)) this.#acknowledged.push(message);
    if (ack && !this.row.head) this.row = { ...this.row, head: ack.seq, msg_no: ack.msg_no, time: ack.time }; // until the inbox has it
    this.#listUnsent();
    if (ack) this.#resume();
    this.changed();
  }

  #listUnsent(): void {
    this.#acknowledged = withoutArrived(this.#acknowledged, this.log);
    const waiting = withoutArrived(this.client.outbox(this.id).filter((message) => this.awaits(message)), this.log);
    this.unsent = reuse(this.unsent, [...this.#acknowledged, ...waiting]);
  }

  /** Removes expired messages, and updates the cache soon. */
  #maintain(): void {
    const { client, log } = this;
    const retention = (this.retention = retentionOf(this.row, this.info) ?? this.retention);
    if (retention) for (const part of [this.quotes, log]) part.expire(client.now() - retention);
    clearTimeout(this.#expiry);
    if (client.state.phase === "closed") return;
    const [oldest] = log.entries;
    if (retention && oldest && this.#following) this.#expiry = idleTimer(() => this.#maintain(), Math.max(oldest.time + retention - client.now(), 100));
    this.#writer.update(this.#following);
  }

  #update(): void {
    this.#listUnsent();
    this.#maintain();
    this.changed();
  }
}
