import { asChatError, Rewound, type ChatError } from "../errors.js";
import { fromLeader } from "../leader-read.js";
import { showsOutside, type Outgoing } from "../message.js";
import type { Entry, FeedRow } from "../protocol.js";
import type { Timer } from "../retry.js";
import type { Subscription } from "../subscription.js";
import { isMember } from "./cached-pages.js";
import { isUnconfirmed, receiptsAfter, receiptsMax, withoutArrived, withReceipts } from "./delivery.js";
import type { Noted, NotedPage } from "./entries.js";
import type { RowSettings } from "./inbox.js";
import { movesOthers, outdatesInfo } from "./membership.js";
import { paced } from "./paced.js";
import { routerOf } from "./router.js";
import { reuse } from "./store.js";
import { StoredTimeline } from "./stored-timeline.js";

const behindMax = 400; // entries that a subscription replays; beyond that, the log starts again from the newest page
const rowWithin = 1500; // ms that a timeline waits for the user's read position
const infoPause = 300; // ms; many joins then cause one request
const crowdPauses = { entries: 1000, marks: 10_000, info: 3000 }; // ms; thousands of clients react to each entry of a crowded conversation

/** The number of unread messages above which the first one counts as far away. */
export const nearUnreadMax = 200;

const lacksKey = (entry: Noted | null): boolean => !!entry?.unreadable || entry?.type === "ignored";

/** Where the unread messages began when a timeline was opened. */
export interface UnreadFrom {
  /** The sequence number after the user's read position. */
  seq: number;
  count: number;
  /** The conversation's latest sequence number at that time. */
  head: number;
  far: boolean;
}

/**
 * The mutable state of a conversation's timeline, which follows the server while it is open. `Timeline` turns it into snapshots, and the web
 * client renders it directly.
 */
export class LiveTimeline extends StoredTimeline {
  status: "loading" | "live" | "failed" = "loading";
  /** Why the timeline has failed. It remains during the next attempt. */
  error: ChatError | undefined;
  /** The user's messages that the log does not have yet. */
  unsent: readonly Outgoing[] = [];
  unreadFrom: UnreadFrom | undefined;
  typing: string[] = [];
  /** Whether the server may skip entries. */
  sampling = false;
  /** Grows whenever the timeline discards its messages and loads them again. */
  turn = 0;
  /** Functions that get all new entries. */
  readonly live = new Set<(entries: Entry[]) => void>();

  protected opened = false;
  protected subscription: Subscription | undefined;
  #generation = 0; // identifies the current load
  #rekeys = 0;
  #subscribedAfter: number | undefined;
  #acknowledged: Outgoing[] = []; // sent messages whose entries have not arrived
  #marked = 0; // since the timeline was opened
  #confirmed = 0; // the latest mark that was sent only for its receipt
  #infoDue = 0; // the sequence number that `info` must reflect
  #infoTimer: Timer;
  readonly #incoming = paced<Entry>((entries) => this.#take(entries), () => (this.crowded ? crowdPauses.entries : 0));
  readonly #reads = paced<number>(
    (seqs) => this.client.mark({ conv: this.id, read: seqs.at(-1) }),
    () => (this.crowded && this.opened ? crowdPauses.marks : 0),
  );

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
        [this.#acknowledged, this.receipts, this.#marked, this.#confirmed] = [[], new Map(), 0, 0];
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
    this.#marked = 0;
    void this.restore();
    void this.#load();
    await this.until(() => this.status !== "loading" || this.#nearlyCurrent);
    if (!this.opened || this.status !== "loading") return;
    this.findUnread();
    this.changed();
  }

  /** Stops following the conversation, and keeps its newest messages. */
  close(): void {
    this.unsubscribe();
    this.save();
    this.opened = false;
    this.#generation++;
    this.#reads.flush();
    clearTimeout(this.#infoTimer);
    this.unreadFrom = this.#infoTimer = undefined;
    this.#acknowledged = [];
    this.log.shrink();
    this.#update();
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

  /** Whether {@link markRead} has an effect even if nothing is unread, for example because the user has just been added. */
  get owesReceipt(): boolean {
    const { read } = this.row;
    return read > Math.max(this.#confirmed, this.#marked) && this.size <= receiptsMax && isUnconfirmed(this.log, read, this.me);
  }

  /** Moves the user's read position forward. */
  markRead(seq: number): void {
    const { log, row } = this;
    if (seq <= row.read && seq > this.#confirmed && this.owesReceipt) this.#reads.add([(this.#confirmed = seq)]);
    if (seq <= Math.max(row.read, this.#marked)) return;
    this.#marked = seq;
    const msg_no = seq === row.head ? row.msg_no : (log.messagesUpTo(seq) ?? row.read_no);
    const counted = this.behind > 0 ? msg_no : (log.messagesUpTo(log.high) ?? row.msg_no) - log.countAfter({ seq, msg_no });
    this.inbox.noteRead({ conv: this.id, read: seq }, counted);
    this.#reads.add([seq]);
  }

  /** Changes the user's own settings for the conversation. */
  set(settings: RowSettings): Promise<void> {
    this.#reads.flush();
    return this.inbox.update(this.id, settings);
  }

  /** Returns whether an entry is a join or departure in a crowded conversation, unless the user has just caused it. */
  isNoise(entry: Entry): boolean {
    return movesOthers(entry, this.me) && this.crowded && !(entry.sender === this.me && entry.seq > (this.#subscribedAfter ?? Infinity));
  }

  protected get current(): boolean {
    return this.opened && this.status !== "failed";
  }

  /** Returns whether an unsent message belongs in this timeline. */
  protected awaits(message: Outgoing): boolean {
    return showsOutside(message);
  }

  /** Called when the timeline first has messages, and again when it has the server's read position. */
  protected findUnread(): void {
    const { unread: count, read, head } = this.row;
    const old = this.unreadFrom;
    if (this.#marked || (old?.seq === read + 1 && old.count === count)) return;
    this.unreadFrom = count ? { seq: read + 1, count, head, far: count > nearUnreadMax } : undefined;
  }

  protected takeRow(row: FeedRow): void {
    const renewed = row.version !== this.row.version && isMember(row);
    this.row = row;
    if (renewed) this.#resume(); // the conversation may be new, or the user may have been added again
    this.maintain();
    if (this.opened) this.changed();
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
        this.receipts = withReceipts(this.receipts, marks);
        this.#update();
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

  /** Whether the log can catch up through a subscription. */
  get #nearlyCurrent(): boolean {
    return this.log.high > 0 && !this.log.newest!.partial && this.behind <= behindMax;
  }

  /** Reads the latest messages if necessary, and subscribes. Until they arrive, the timeline keeps the messages that it has. */
  async #load(): Promise<void> {
    const { log } = this;
    const [generation, { version, head }, resumed] = [++this.#generation, this.row, this.sampling];
    this.unsubscribe();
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
        const replay = (log.reading || page.from! > log.high + 1) && this.#nearlyCurrent && page.head - log.high <= behindMax;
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
    [this.status, this.error, this.cached] = ["live", undefined, false];
    if (!resumed) this.findUnread();
    this.#infoDue = log.high;
    this.#update();
    void this.loadInfo(true);
    if (resumed && log.reading) await log.show(log.reading.seq).catch(() => {}); // the sampled messages remain
  }

  #fail(error: ChatError): void {
    [this.subscription, this.sampling] = [undefined, false];
    this.#incoming.flush();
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
    if (!this.opened) return;
    if (this.status === "failed" && isMember(this.row)) this.#resume();
    if (this.subscription && (this.info?.head ?? -1) < this.#infoDue) void this.loadInfo();
    this.#update(); // the user, and so the conversation of an unsent direct message, may have been unknown
  }

  #take(entries: Entry[]): void {
    this.quotes.apply(entries, this.me);
    this.receipts = receiptsAfter(this.receipts, entries, this.me, this.size);
    this.log.append(entries);
    for (const take of this.live) take(entries);
    if (!this.opened || !entries.some((entry) => outdatesInfo(entry, this))) return;
    this.#infoDue = this.log.high;
    this.#infoTimer ??= setTimeout(() => {
      this.#infoTimer = undefined;
      void this.loadInfo();
    }, this.crowded ? Math.random() * crowdPauses.info : infoPause);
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

  #update(): void {
    this.#listUnsent();
    this.maintain();
    this.changed();
  }
}
