import { ChatError, errorOf, Rewound } from "./errors.js";
import { serviceTime } from "./ids.js";
import { isPrivate } from "./message.js";
import type { Entry, Frame, Page, Receipt } from "./protocol.js";
import { jitter, tell, type Timer } from "./retry.js";
import type { Sealer } from "./sealer.js";
import type { Write } from "./socket.js";

export interface SubscribeOptions {
  /** The first entry to deliver. When absent: only what comes from now on. */
  from?: number;
  /** Gets new entries in order, each once. Without it the subscription is iterated. */
  entries?(entries: Entry[]): void;
  /** The newest entries are enough: when too many come, or the reader is behind, the node leaves some out. */
  live?: boolean;
  /** Gets what a live subscription leaves out, both ends included, in order with `entries`. `history` has them. */
  skipped?(from: number, to: number): void;
  /** Gets how far other members have read and received: all of them first, then who has moved. */
  marks?(marks: Receipt[]): void;
  /** Says why the subscription ended by itself: `not_found` after the user was removed, a `Rewound` after a restore. */
  ended?(error: ChatError): void;
}

const queueMax = 256; // entries kept for who iterates
const unopenedMax = 100; // frames of a private conversation that wait to be opened
const behindMax = 20; // what this client has seen may never come again

/**
 * Delivers a conversation without gap, duplicate or reordering, over any number of
 * connections. `for await (const entry of subscription)` reads it at the reader's own pace.
 */
export class Subscription implements AsyncIterable<Entry> {
  /** The newest entry that the node told of. */
  head = 0;
  /** The next entry to be delivered; 0 until the node has said where a new one begins. */
  next: number;
  error: ChatError | undefined;
  /** The last entry that was delivered, or without a seq the time by which all before `next` was there. */
  seen: { seq?: number; time: number } | undefined;
  /** Restores of the service after which it has yet to be compared. */
  doubts = 0;

  private state: "closed" | "opening" | "open" | "ended" = "closed";
  private opening = 0; // the one that counts
  private started = false; // an entry came since
  private refusals = 0;
  private behind = 0;
  private paused = false; // the queue was full
  private queue: Entry[] = [];
  private wake: () => void = () => {};
  private timer: Timer;
  private turn: Promise<unknown> = Promise.resolve(); // until all that came is opened
  private unopened = 0;

  constructor(
    readonly conv: string,
    private readonly options: SubscribeOptions,
    private readonly write: Write,
    private readonly changed: (gap: boolean) => void,
    private readonly left: () => void,
    private readonly sealer: () => Promise<Sealer>,
  ) {
    this.next = options.from ?? 0;
  }

  /** Whether everything that the node knows was delivered. */
  get current(): boolean {
    return this.state === "open" && this.next > this.head && !this.unopened;
  }

  /** Ends the subscription. */
  close(): void {
    this.stop(new ChatError("canceled", "the subscription is closed"));
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Entry, void, undefined> {
    try {
      for (;;) {
        const entry = this.queue.shift();
        if (entry) {
          if (this.paused && this.queue.length <= queueMax / 2) {
            this.paused = false;
            this.open();
          }
          yield entry;
        } else if (this.error) {
          if (this.error.code === "canceled") return;
          throw this.error;
        } else {
          await new Promise<void>((resolve) => (this.wake = resolve));
        }
      }
    } finally {
      this.close();
    }
  }

  /** Asks the node for everything from the next entry on. */
  open(): void {
    if (this.state === "ended" || this.paused || this.doubts) return;
    clearTimeout(this.timer);
    const opening = ++this.opening;
    this.state = "opening";
    this.started = false;
    const { marks, live } = this.options;
    this.write({ type: "subscribe", conv: this.conv, from: this.next || undefined, marks: !!marks || undefined, live }, (frame) => {
      if (opening === this.opening && this.state === "opening") this.opened(frame);
    });
  }

  /** Takes the outcome of a comparison: the last entry that is still the same. */
  settle(common: number): void {
    this.doubts--;
    if (common < this.next - 1) this.end(new Rewound(common));
    else this.open();
  }

  disconnected(): void {
    clearTimeout(this.timer);
    if (this.state !== "ended") this.state = "closed";
  }

  take(entries: Entry[], head: number): void {
    if (this.state !== "open") return; // of an older opening
    if (this.unopened > unopenedMax) {
      this.state = "closed";
      return void this.turn.then(() => this.open());
    }
    this.head = Math.max(this.head, head);
    const from = this.next;
    const fresh: Entry[] = [];
    let gap = false;
    for (const entry of entries) {
      if (!Number.isSafeInteger(entry.seq)) throw new TypeError("the server sent an entry without a valid seq");
      if (entry.seq < this.next) continue;
      // The first after an opening may be later than asked for: what is before it may not be read.
      if (entry.seq > this.next && this.started) {
        gap = true;
        break;
      }
      this.started = true;
      this.next = entry.seq + 1;
      fresh.push(entry);
    }
    this.hand(fresh, from);
    if (gap) this.open();
    this.changed(gap);
  }

  /** Takes the node's word that it leaves entries out. Like an entry, this has to follow what came before. */
  skip(from: number, to: number): void {
    if (this.state !== "open" || !(to >= this.next)) return;
    const gap = from > this.next && this.started;
    if (gap) this.open();
    else {
      from = Math.max(from, this.next);
      this.started = true;
      this.next = to + 1;
      this.seen = { time: serviceTime() };
      this.inTurn(() => tell(this.options.skipped, from, to));
    }
    this.changed(gap);
  }

  takeMarks(marks: Receipt[]): void {
    tell(this.options.marks, marks);
  }

  /** Takes the node's word that the subscription is over. */
  unsubscribed(frame: Frame): void {
    if (this.state === "open") this.refused(errorOf(frame));
  }

  private opened(frame: Frame): void {
    if (frame.type === "subscribed") {
      this.refusals = this.behind = 0;
      this.state = "open";
      this.head = Math.max(this.head, Number(frame.head) || 0);
      this.next ||= Math.max(Number(frame.from) || 0, this.head + 1);
      this.seen ??= { time: serviceTime() };
      this.changed(false);
      return;
    }
    const error = errorOf(frame);
    if (error.code === "not_found" && this.next > 0) this.readRest(error);
    else this.refused(error);
  }

  /** Reads what a removed user may still read, up to the entry that removed him. */
  private readRest(why: ChatError): void {
    const opening = this.opening;
    this.write({ type: "history", conv: this.conv, after: this.next - 1 }, (frame) => {
      if (opening !== this.opening || this.state !== "opening") return;
      if (frame.type !== "page") return this.refused(errorOf(frame));
      const { entries, more } = frame as unknown as Page;
      const from = this.next;
      const fresh = entries.filter((e) => e.seq >= from);
      if (fresh.length) this.next = fresh[fresh.length - 1]!.seq + 1;
      this.hand(fresh, from);
      if (this.paused) return; // and refused again once there is room
      if (more && fresh.length) this.readRest(why);
      else this.end(why);
    });
  }

  private refused(error: ChatError): void {
    if (error.code === "behind") this.behind++;
    if (!error.retry || this.behind >= behindMax) return this.end(error);
    this.state = "closed";
    this.timer = setTimeout(() => this.open(), Math.max(error.retryAfter, jitter(this.refusals++)));
  }

  private hand(entries: Entry[], from: number): void {
    if (entries.length === 0) return;
    this.seen = entries.at(-1);
    this.inTurn((opened) => this.deliver(opened), entries, from);
  }

  /** Opening takes time, so in a private conversation all that the reader is told waits for what came before. */
  private inTurn(work: (opened: Entry[]) => void, entries: Entry[] = [], from = 0): void {
    if (!isPrivate(this.conv)) return work(entries);
    this.unopened++;
    this.turn = this.turn.then(async () => {
      try {
        const opened = this.error ? [] : await (await this.sealer()).unseal(this.conv, entries, from);
        if (!this.error) work(opened);
      } catch (error) {
        this.stop(error as ChatError, this.options.ended);
      }
      this.unopened--;
      this.changed(false);
    });
  }

  private deliver(entries: Entry[]): void {
    if (this.options.entries) {
      tell(this.options.entries, entries);
      return;
    }
    this.queue.push(...entries);
    this.wake();
    if (this.queue.length >= queueMax && !this.paused && this.state !== "ended") {
      this.paused = true;
      this.state = "closed";
      this.write({ type: "unsubscribe", conv: this.conv }, () => {});
    }
  }

  /** Ends after all that has come was delivered. */
  private end(error: ChatError): void {
    if (this.state === "ended") return;
    this.leave();
    this.inTurn(() => this.stop(error, this.options.ended));
  }

  private stop(error: ChatError, ended?: (error: ChatError) => void): void {
    if (this.error) return;
    this.error = error;
    if (this.state.startsWith("open")) this.write({ type: "unsubscribe", conv: this.conv }, () => {});
    if (this.state !== "ended") this.leave();
    this.wake();
    tell(ended, error);
  }

  private leave(): void {
    clearTimeout(this.timer);
    this.state = "ended";
    this.left();
  }
}
