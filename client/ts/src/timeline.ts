import type { Client } from "./client.js";
import { withTimeout, type Timer } from "./retry.js";
import { listOf, type Receipts } from "./state/delivery.js";
import { isMessage, type Noted } from "./state/entries.js";
import { pageEntries } from "./state/history.js";
import { LiveThread } from "./state/live-thread.js";
import { LiveTimeline } from "./state/live-timeline.js";
import type { MessageLog } from "./state/log.js";
import { isMembership } from "./state/membership.js";
import { messageOf, type TimelineMessage, type TimelineState } from "./state/snapshot.js";
import { perClient, reuse, Store } from "./state/store.js";
import { streamTimeout } from "./stream.js";

export type { TimelineMessage, TimelineState };

const keptMin = 1000; // messages that a timeline keeps before new messages displace the oldest ones
const quotedMax = 200;
const loadWithin = 60_000; // ms that `jumpTo` waits for the first page

/** The snapshot of a timeline that has no subscribers. */
export const idleTimeline: TimelineState = {
  status: "loading", messages: [], hasOlder: false, loadingOlder: false, hasNewer: false, incomplete: false, pending: [], membership: [],
  receipts: [], typing: [], events: [], quotes: /* @__PURE__ */ new Map(), row: null, unreadFrom: null, focus: null,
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
  readonly #store = new Store(idleTimeline, () => this.#run());
  readonly #root: number;
  readonly #views = new WeakMap<Noted, TimelineMessage>();
  readonly #quoted = new Set<number>(); // the most recently requested last
  #live: LiveTimeline | undefined; // while there are subscribers
  #older: Promise<void> | undefined;
  #jump: { seq: number } | undefined; // the latest one
  #focus: { seq: number } | undefined;
  #navigated = false;
  #receipts: Receipts | undefined; // that the snapshot has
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
    const live = this.#live;
    if (!this.#older && live && this.getSnapshot().hasOlder && live.status !== "loading") {
      this.#older = makeRoom(live.log).loadOlder().finally(() => {
        if (live !== this.#live) return;
        this.#older = undefined;
        this.#publish();
      });
      this.#publish();
    }
    return this.#older ?? Promise.resolve();
  };

  /** Adds a page of later messages after {@link jumpTo}. */
  readonly loadNewer = async (): Promise<void> => {
    if (this.#live) await makeRoom(this.#live.log).loadNewer();
  };

  /** Shows the messages around `seq`, or the latest ones if it is omitted. If the timeline is still loading, it waits for that. */
  readonly jumpTo = (seq?: number): Promise<void> => {
    this.#navigated = !!this.#live;
    return this.#show(seq ? { seq } : undefined);
  };

  /** @internal Like `jumpTo`, for the position at which the unread messages begin. */
  jumpToUnread(seq: number): Promise<void> {
    return this.#show({ seq, unread: true });
  }

  /** @internal Whether `jumpTo` was called since the timeline started. That takes precedence over opening at the unread messages. */
  get navigated(): boolean {
    return this.#navigated;
  }

  /** @internal Passes the mutable state to `follow`, and keeps the timeline running until the returned function is called. */
  attach(follow: (live: LiveTimeline) => () => void): () => void {
    const stops = [this.subscribe(() => {}), follow(this.#live!)];
    return () => stops.forEach((stop) => stop());
  }

  async #show(jump: { seq: number; unread?: boolean } | undefined): Promise<void> {
    const live = this.#live;
    this.#jump = jump;
    if (!live || !jump) {
      this.#focus = undefined;
      live?.log.showNewest();
      return this.#publish();
    }
    const cached = () => !!jump.unread && !!live.log.newest && live.log.newest.low <= jump.seq && jump.seq <= live.log.high;
    await withTimeout(live.until(() => live.status !== "loading" || !!live.log.find(jump.seq) || cached()), loadWithin, "loading the timeline");
    if (live.status === "failed") throw live.error;
    if (jump === this.#jump) await makeRoom(live.log).show(jump.seq);
    if (jump !== this.#jump) return;
    this.#focus = jump;
    this.#publish();
  }

  /** Keeps the messages around `seq` loaded, however many new ones arrive, until the returned function is called or the timeline reloads. */
  keep(seq: number): () => void {
    const log = this.#live?.log;
    const reading = { seq, y: 0 };
    if (log) log.reading = reading;
    return () => void (log?.reading === reading && (log.reading = null));
  }

  /** Adds a message to the snapshot's `quotes`, and reads it if it is not loaded. */
  readonly quote = (seq: number): void => {
    const known = this.#quoted.delete(seq);
    this.#quoted.add(seq);
    if (this.#quoted.size > quotedMax) this.#quoted.delete([...this.#quoted][0]!);
    if (!known) this.#publish();
  };

  /** Marks the conversation or thread as read up to a message. It has no effect while the timeline has no subscribers. */
  readonly markRead = (seq: number): void => this.#live?.reads.mark(seq);

  /** Discards the messages and loads the latest ones again. A failed timeline also does that when the cause of the failure ends. */
  readonly reload = (): void => this.#live?.reload();

  #run(): (() => void)[] {
    const live = (this.#live = this.#root ? new LiveThread(this.client, this.conv, this.#root) : new LiveTimeline(this.client, this.conv));
    const stop = () => {
      clearTimeout(this.#nextChange);
      this.#quoted.clear();
      this.#navigated = false;
      this.#live = this.#older = this.#jump = this.#focus = undefined;
    };
    const detach = live.attach();
    makeRoom(live.log);
    void live.open();
    if (live.unsent.length) this.#publish();
    else queueMicrotask(() => this.#publish()); // a listener may use the result of `subscribe`
    return [live.listen(() => this.#publish()), detach, stop];
  }

  #publish(): void {
    const live = this.#live;
    if (!live) return;
    const { log, status } = live;
    const now = this.client.now();
    let next = Infinity; // when a message becomes interrupted
    const viewOf = (entry: Noted) => {
      let view = this.#views.get(entry) ?? messageOf(entry);
      if (view.more && !view.interrupted) {
        if (now >= view.updated + streamTimeout) view = { ...view, interrupted: true };
        else next = Math.min(next, view.updated + streamTimeout);
      }
      this.#views.set(entry, view);
      return view;
    };
    const messages = log.entries.filter(isMessage).map(viewOf);
    const quotes = new Map<number, TimelineMessage | null>();
    for (const seq of log.newest ? this.#quoted : []) {
      const quote = live.quote(seq);
      if (quote !== undefined) quotes.set(seq, quote && viewOf(quote));
    }
    clearTimeout(this.#nextChange);
    if (next < Infinity) this.#nextChange = setTimeout(() => this.#publish(), next - now);
    const old = this.getSnapshot();
    const receipts = this.#receipts === live.receipts ? old.receipts : listOf(live.receipts);
    this.#receipts = live.receipts;
    const state: TimelineState = {
      status,
      error: status === "failed" ? live.error : undefined,
      messages: reuse(old.messages, messages),
      hasOlder: log.shown?.first === false,
      loadingOlder: !!this.#older,
      hasNewer: !log.atNewest,
      incomplete: live.incomplete,
      pending: reuse(old.pending, live.unsent),
      membership: reuse(old.membership, log.entries.filter(isMembership)),
      events: reuse(old.events, log.entries.filter((entry) => !isMessage(entry) && !live.isNoise(entry))),
      quotes: quotes.size === old.quotes?.size && [...quotes].every(([seq, quote]) => old.quotes!.get(seq) === quote) ? old.quotes : quotes,
      receipts: reuse(old.receipts, receipts ?? []),
      typing: reuse(old.typing, live.typing),
      info: live.info,
      row: live.row.conv ? live.row : null,
      unreadFrom: live.reads.from ?? null,
      focus: this.#focus ?? null,
    };
    if (Object.entries(state).some(([name, value]) => value !== old[name as keyof TimelineState])) this.#store.publish(state);
  }
}

/** Raises the limits of a log, so that it keeps what it has and can take another page. */
function makeRoom(log: MessageLog): MessageLog {
  log.followedMax = Math.max(log.followedMax, keptMin, log.entries.length + 2 * pageEntries);
  log.entriesMax = 4 * log.followedMax;
  return log;
}
