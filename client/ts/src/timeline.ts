import type { Client } from "./client.js";
import { asChatError, Rewound, type ChatError } from "./errors.js";
import { conversationOf, threadOf, type Outgoing } from "./message.js";
import type { Entry, Info } from "./protocol.js";
import { withTimeout, type Timer } from "./retry.js";
import { isMember } from "./state/cached-pages.js";
import { receiptsAfter, withoutArrived, withReceipts, type Receipts } from "./state/delivery.js";
import { isMessage, type Noted, type NotedPage } from "./state/entries.js";
import { isMembership, pageEntries, readPage } from "./state/history.js";
import { inboxOf } from "./state/inbox.js";
import { MessageLog } from "./state/log.js";
import { messageOf, type TimelineMessage, type TimelineState } from "./state/snapshot.js";
import { onConnected, perClient, reuse, Store } from "./state/store.js";
import { streamTimeout } from "./stream.js";
import type { Subscription } from "./subscription.js";

export type { TimelineMessage, TimelineState };

const keptMin = 1000; // messages that a timeline keeps before new messages displace the oldest ones
const listedMax = 500; // members that `info` lists
const loadWithin = 60_000; // ms that `jumpTo` waits for the first page
const savePause = 250; // ms

const idle: TimelineState = {
  status: "loading", messages: [], hasOlder: false, loadingOlder: false, hasNewer: false, pending: [], membership: [], receipts: [], typing: [],
};
const timelinesOf = /* @__PURE__ */ perClient(() => new Map<string, Timeline>());

/**
 * Returns the timeline of a conversation. Every call with the same client and conversation returns the same object, so any number of UI components can share
 * it. The call itself has no side effects: the timeline loads when it gets its first subscriber.
 *
 * @example
 * ```ts
 * function useTimeline(chat: Client, conv: string) {
 *   const timeline = timelineOf(chat, conv);
 *   return useSyncExternalStore(timeline.subscribe, timeline.getSnapshot);
 * }
 * ```
 */
export function timelineOf(client: Client, conv: string): Timeline {
  return repliesOf(client, conv, 0);
}

/** Like {@link timelineOf}, but returns the thread that the message `root` started: that message, followed by its replies. */
export function repliesOf(client: Client, conv: string, root: number): Timeline {
  const all = timelinesOf(client);
  const key = `${root} ${conv}`;
  if (!all.has(key)) all.set(key, new Timeline(client, conv, root));
  return all.get(key)!;
}

/**
 * A live list of the messages of a conversation or thread, with edits, deletions and reactions applied. A conversation's timeline omits thread-only replies.
 * Get one from {@link timelineOf} or {@link repliesOf}.
 */
export class Timeline {
  readonly #store = new Store(idle, () => this.#run());
  readonly #root: number;
  readonly #views = new WeakMap<Noted, TimelineMessage>();
  #generation = 0; // identifies the current load
  #log: MessageLog | undefined;
  #status: TimelineState["status"] = "loading";
  #error: ChatError | undefined;
  #subscription: Subscription | undefined;
  #stopWaiting: (() => void) | undefined; // set while the conversation does not exist for this user
  #triedVersion = 0; // of the list row that last ended that wait
  #older: Promise<void> | undefined;
  #loading: Promise<void> | undefined;
  #acknowledged: Outgoing[] = []; // sent messages whose entries have not arrived
  #receipts: Receipts = new Map();
  #published: Receipts | undefined; // the receipts that the snapshot has
  #typing: string[] = [];
  #info: Info | undefined;
  #infoReads = 0; // pending and wanted
  #infoCurrent = false;
  #saved = -1; // the version of the log that the cache has
  #saving: Timer;
  #nextChange: Timer;

  constructor(
    private readonly client: Client,
    readonly conv: string,
    root?: number,
  ) {
    this.#root = root ?? 0;
  }

  /** Returns the current state. The result is the same object until the timeline changes. */
  readonly getSnapshot = (): TimelineState => this.#store.snapshot;

  /** Calls `listener` after every change, and returns a function that removes it. The timeline stops when its last listener is removed. */
  readonly subscribe = (listener: () => void): (() => void) => this.#store.subscribe(listener);

  /** Adds a page of earlier messages. Concurrent calls share one request. If the request fails, the promise rejects and the timeline stays live. */
  readonly loadOlder = (): Promise<void> => {
    const log = this.#log;
    if (!this.#older && log && this.getSnapshot().hasOlder && this.#status !== "loading") {
      makeRoom(log);
      this.#older = log.loadOlder().finally(() => {
        if (log !== this.#log) return;
        this.#older = undefined;
        this.#publish();
      });
      this.#publish();
    }
    return this.#older ?? Promise.resolve();
  };

  /** Adds a page of later messages after {@link jumpTo}. */
  readonly loadNewer = async (): Promise<void> => {
    if (this.#log) await makeRoom(this.#log).loadNewer();
  };

  /** Shows the messages around `seq`, or the latest ones if it is omitted. If the timeline is still loading, it waits for that. */
  readonly jumpTo = async (seq?: number): Promise<void> => {
    if (!seq) return this.#log?.showNewest();
    while (this.#store.running && this.#status === "loading") await withTimeout(this.#loading!, loadWithin, "loading the timeline");
    if (this.#error) throw this.#error;
    if (this.#log) await makeRoom(this.#log).show(seq);
  };

  /** Keeps the messages around `seq` loaded, however many new ones arrive, until the returned function is called or the timeline reloads. */
  keep(seq: number): () => void {
    const log = this.#log;
    const reading = { seq, y: 0 };
    if (log) log.reading = reading;
    return () => void (log?.reading === reading && (log.reading = null));
  }

  /** Discards the messages and loads the latest ones again. A failed timeline also does that when the cause of the failure ends. */
  readonly reload = (): void => {
    if (!this.#store.running) return;
    this.#log = undefined;
    this.#start();
  };

  #run(): (() => void)[] {
    const { client, conv } = this;
    const inbox = inboxOf(client);
    const connected = () => {
      if (this.#status === "failed") return this.#start();
      if (this.#subscription && !this.#infoCurrent) void this.#readInfo();
      this.#publish(); // the user, and so the conversation of an unsent direct message, may have been unknown
    };
    const stops = [
      onConnected(client, connected),
      client.on("outbox", (message) => this.#takeOutgoing(message)),
      client.on("discarded", (message) => this.#takeOutgoing(message)),
      client.on("restored", () => {
        this.#acknowledged = [];
        this.#receipts = new Map();
        if (!this.#subscription) this.reload(); // a subscription compares the histories first
      }),
      client.on("typing", (typing) => {
        if (typing.conv !== conv) return;
        this.#typing = typing.users;
        this.#publish();
      }),
      () => this.#stop(),
    ];
    if (inbox.pages && !this.#root) stops.push(inbox.subscribe(() => this.#saveSoon()));
    this.#start();
    return stops;
  }

  #stop(): void {
    this.#save();
    this.#end();
    clearTimeout(this.#nextChange);
    this.#log = this.#info = undefined;
    this.#infoCurrent = false;
    this.#acknowledged = [];
    this.#typing = [];
    this.#receipts = new Map();
  }

  /** Stops following the conversation. */
  #end(): void {
    this.#generation++;
    this.#subscription?.close();
    this.#stopWaiting?.();
    this.#subscription = this.#stopWaiting = this.#older = undefined;
    this.#stopSaving();
  }

  /** Leaves it to the inbox to keep the cached page up to date. */
  #stopSaving(): void {
    const { pages } = inboxOf(this.client);
    if (!this.#root && pages?.live.delete(this.conv)) pages.check(this.conv);
  }

  #start(): void {
    this.#loading = this.#load();
  }

  /** Reads the latest messages and subscribes. Until they arrive, the timeline keeps its messages, or shows the cached ones. */
  async #load(): Promise<void> {
    const { client, conv } = this;
    this.#end();
    const generation = this.#generation;
    this.#status = "loading";
    this.#error = undefined;
    if (this.#log || client.outbox(conv).length || this.getSnapshot() !== idle) this.#publish();
    const cached = this.#log || this.#root ? undefined : await inboxOf(client).pages?.get(conv);
    if (generation !== this.#generation) return;
    if (cached) this.#begin(cached);
    try {
      const page = await this.#read({ limit: Math.min(200, pageEntries + (this.#log?.entries.length ?? 0)) });
      if (generation !== this.#generation) return;
      this.#subscription = client.subscribe(conv, {
        from: page.head + 1,
        shared: true,
        entries: (entries) => this.#take(entries),
        marks: (marks) => {
          this.#receipts = withReceipts(this.#receipts, marks);
          this.#publish();
        },
        ended: (error) => (error instanceof Rewound ? this.reload() : this.#fail(error)),
      });
      this.#status = "live";
      this.#begin(page);
      void this.#readInfo();
    } catch (cause) {
      if (generation !== this.#generation) return;
      const error = asChatError(cause, "internal", "cannot load the timeline");
      if (error.code === "timeout") return this.#load(); // the client is offline, and the next request waits for it to reconnect
      if (error.code === "not_found" || error.code === "forbidden") this.#log = undefined;
      this.#fail(error);
    }
  }

  #read(query: { limit?: number }): Promise<NotedPage> {
    return readPage(this.client, this.conv, { ...query, ...(this.#root && { view: "thread", target: this.#root }) });
  }

  #begin(page: NotedPage): void {
    const root = this.#root;
    const inThread = (entry: Entry) => entry.seq === root || threadOf(entry) === root || (entry.type === "erased" && entry.seq <= page.head);
    const shows = (entry: Entry) => (root ? isMessage(entry) && inThread(entry) : isMembership(entry) || (isMessage(entry) && !entry.only));
    const log = (this.#log = new MessageLog((query) => this.#read({ ...query, limit: pageEntries }), this.client.user, shows));
    this.#saved = -1;
    makeRoom(log).listen(() => log === this.#log && this.#publish());
    log.begin(page);
  }

  /** Stops after an error. If the conversation does not exist for this user, the conversation list reveals when it does. */
  #fail(error: ChatError): void {
    const { client, conv } = this;
    this.#end();
    const unwritten = error.code === "not_found" && !this.#log && !this.#root && conv.startsWith("d~") && conv.split("~").slice(-2).includes(client.user);
    this.#status = unwritten ? "live" : "failed"; // the first message creates a direct conversation
    this.#error = unwritten ? undefined : error;
    if (error.code === "not_found" || error.code === "forbidden") {
      const inbox = inboxOf(client);
      const check = () => {
        const row = inbox.row(conv);
        if (!isMember(row) || row.version === this.#triedVersion) return;
        this.#triedVersion = row.version;
        this.#start();
      };
      this.#stopWaiting = inbox.subscribe(check);
      queueMicrotask(() => this.#stopWaiting && check());
    }
    this.#publish();
  }

  #take(entries: Entry[]): void {
    const { user } = this.client;
    const members = this.#info?.member_count ?? Infinity;
    this.#receipts = receiptsAfter(this.#receipts, entries, user, members);
    // In a large channel, every client would otherwise read the settings whenever anyone joins.
    const concerns = (entry: Entry) => isMembership(entry) && (members <= listedMax || !!entry.changes?.some((change) => change.user === user));
    if (entries.some((entry) => (entry.type === "edit" && entry.target === 1) || concerns(entry))) void this.#readInfo();
    this.#log!.append(entries);
  }

  /** Reads the settings, and reads them once more if they changed during the request. */
  async #readInfo(): Promise<void> {
    if (this.#infoReads++) return;
    this.#stopSaving(); // the retention period may have changed
    this.#infoCurrent = false;
    for (let wanted = 0; wanted < this.#infoReads && this.#store.running; ) {
      wanted = this.#infoReads;
      const info = await this.client.info(this.conv).catch((error: ChatError) => void (error.code === "timeout" && this.#infoReads++));
      if (!info || !this.#store.running) continue;
      this.#info = info;
      this.#infoCurrent = wanted === this.#infoReads;
      this.#saved = -1;
      this.#publish();
    }
    this.#infoReads = 0;
  }

  #shows({ target = 0, only, state }: Outgoing): boolean {
    // A failed reply also appears outside its thread, which the user may never open again.
    return this.#root ? target === this.#root || !!this.#log?.find(target) : !only || state === "failed";
  }

  #takeOutgoing(message: Outgoing): void {
    if (conversationOf(message, this.client.user) !== this.conv) return;
    if (message.ack && this.#shows(message)) this.#acknowledged.push(message);
    if (message.ack && this.#stopWaiting) this.#start();
    this.#publish();
  }

  #publish(): void {
    const log = this.#log;
    const now = this.client.now();
    const retention = this.#info?.retention_ms;
    if (retention && log?.entries[0] && log.entries[0].time <= now - retention) return log.expire(now - retention); // which publishes again
    let next = retention && log?.entries[0] ? log.entries[0].time + retention : Infinity; // when a message expires or becomes interrupted
    const messages = (log?.entries ?? []).filter(isMessage).map((entry) => {
      let view = this.#views.get(entry) ?? messageOf(entry);
      if (view.more && !view.interrupted) {
        if (now >= view.updated + streamTimeout) view = { ...view, interrupted: true };
        else next = Math.min(next, view.updated + streamTimeout);
      }
      this.#views.set(entry, view);
      return view;
    });
    clearTimeout(this.#nextChange);
    if (next < Infinity && this.#store.running) this.#nextChange = setTimeout(() => this.#publish(), Math.min(next - now, 2 ** 30));
    if (log) this.#acknowledged = withoutArrived(this.#acknowledged, log);
    const pending = [...this.#acknowledged, ...this.client.outbox(this.conv).filter((message) => this.#shows(message))];
    const old = this.getSnapshot();
    const receipts = this.#published === this.#receipts ? old.receipts : [...this.#receipts].map(([user, positions]) => ({ user, ...positions }));
    this.#published = this.#receipts;
    this.#store.publish({
      status: this.#status,
      error: this.#error,
      messages: reuse(old.messages, messages),
      hasOlder: log?.shown?.first === false,
      loadingOlder: !!this.#older,
      hasNewer: !!log && !log.atNewest,
      pending: reuse(old.pending, log ? withoutArrived(pending, log) : pending),
      membership: reuse(old.membership, (log?.entries ?? []).filter(isMembership)),
      receipts,
      typing: reuse(old.typing, this.#typing),
      info: this.#info,
    });
    this.#saveSoon();
  }

  #saveSoon(): void {
    if (inboxOf(this.client).pages && this.#store.running && this.#saved !== this.#log?.version) this.#saving ??= setTimeout(() => this.#save(), savePause);
  }

  #save(): void {
    clearTimeout(this.#saving);
    this.#saving = undefined;
    const log = this.#log;
    const { pages } = inboxOf(this.client);
    if (this.#root || !this.#subscription || !this.#infoCurrent || !log || this.#saved === log.version) return;
    if (!pages?.save(this.conv, log.page(pageEntries)!, this.#info!.retention_ms ?? 0)) return;
    pages.live.add(this.conv);
    this.#saved = log.version;
  }
}

/** Raises the limits of a log, so that it keeps what it has and can take another page. */
function makeRoom(log: MessageLog): MessageLog {
  log.followedMax = Math.max(log.followedMax, keptMin, log.entries.length + 2 * pageEntries);
  log.entriesMax = 4 * log.followedMax;
  return log;
}
