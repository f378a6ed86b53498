import type { Client } from "../client.js";
import type { ChatError } from "../errors.js";
import type { Feed } from "../feed.js";
import type { FeedRow, Mark } from "../protocol.js";
import type { Timer } from "../retry.js";
import { caches, type Cache } from "./cache.js";
import { CachedPages, isMember } from "./cached-pages.js";
import { onConnected, perClient, reuse, Store } from "./store.js";

const key = "inbox";
const cachedRowsMax = 1000;
const savePause = 250; // ms

/** A snapshot of an {@link Inbox}. It never changes. */
export interface InboxState {
  /** `loading` until the list has been read from the server, then `live`. While it is loading, `rows` may come from the cache. */
  status: "loading" | "live" | "failed";
  /** The conversations: pinned ones first, then by their latest activity. A row keeps its object until it changes. */
  rows: readonly FeedRow[];
  /** The number of unread messages in all rows. */
  unread: number;
  /** Why the list cannot be read. The inbox tries again when the client reconnects. */
  error?: ChatError;
}

interface CachedList {
  rows: FeedRow[];
  marks: Mark[];
  token?: string; // omitted if the rows are incomplete
}

/** Returns whether a row belongs in the inbox. Blocking or muting someone creates an empty direct conversation, which does not. */
export const isListed = (row: FeedRow): boolean => isMember(row) && !row.hidden && (row.msg_no > 0 || row.kind !== "direct");

const inOrder = (a: FeedRow, b: FeedRow): number => Number(!!b.pinned) - Number(!!a.pinned) || b.time - a.time || (a.conv < b.conv ? -1 : 1);

/** Returns the inbox of a client. Every call returns the same object, which loads when it gets its first subscriber. */
export const inboxOf: (client: Client) => Inbox = /* @__PURE__ */ perClient((client) => new Inbox(client));

/** The user's live conversation list, with unread counts, last messages and custom data. Get it from {@link inboxOf}. */
export class Inbox {
  /** Used by timelines: the cached messages, if the client has a cache. The inbox keeps them up to date. */
  readonly pages: CachedPages | undefined;

  readonly #store = new Store<InboxState>({ status: "loading", rows: [], unread: 0 }, () => this.#run());
  readonly #cache: Cache | undefined;
  #feed: Feed | undefined;
  #rows = new Map<string, FeedRow>();
  readonly #marks = new Map<string, Mark>(); // read positions that the rows do not reflect yet
  readonly #asRead = new WeakMap<FeedRow, FeedRow>();
  #cachedToken: string | undefined;
  #generation = 0; // identifies the current run
  #expiry: Timer;
  #saving: Timer;

  constructor(private readonly client: Client) {
    this.#cache = caches.get(client);
    this.pages = this.#cache && new CachedPages(client, this.#cache, (conv) => this.row(conv));
  }

  /** Returns the current state. The result is the same object until the inbox changes. */
  readonly getSnapshot = (): InboxState => this.#store.snapshot;

  /** Calls `listener` after every change, and returns a function that removes it. The inbox stops when its last listener is removed. */
  readonly subscribe = (listener: () => void): (() => void) => this.#store.subscribe(listener);

  /** Returns the row of a conversation, even if it is hidden. */
  row(conv: string): FeedRow | undefined {
    return this.#rows.get(conv);
  }

  #run(): (() => void)[] {
    const { client } = this;
    void this.#load();
    const restart = () => {
      this.#end();
      this.#publish("loading");
      queueMicrotask(() => this.#store.running && void this.#load());
    };
    const stop = () => {
      if (this.#saving !== undefined) this.#save();
      this.#end();
    };
    const failed = client.on("state", ({ phase, error }) => phase === "stopped" && this.#publish("failed", error));
    const marked = client.on("marked", (mark) => this.#note(mark));
    return [onConnected(client, () => this.#feed || void this.#load()), client.on("restored", restart), failed, marked, stop];
  }

  /** Shows the cached rows. The feed starts only on a connection, because only then is it known whether those rows are from this cluster. */
  async #load(): Promise<void> {
    const generation = ++this.#generation;
    const connected = !!this.client.welcome;
    const cached = (await this.#cache?.get(key)) as CachedList | undefined;
    if (generation !== this.#generation) return;
    this.#rows = new Map(cached?.rows.map((row) => [row.conv, row]));
    this.#cachedToken = cached?.token;
    for (const mark of cached?.marks ?? []) {
      if (connected) this.client.mark(mark);
      else this.#note(mark);
    }
    if (connected) this.#follow(cached?.token ? cached : undefined);
    const { phase, error } = this.client.state;
    if (phase === "stopped") this.#publish("failed", error);
    else this.#publish("loading");
  }

  #follow(cached: CachedList | undefined): void {
    const feed: Feed = this.client.follow({
      ...cached,
      changed: (rows) => {
        for (const row of rows) {
          this.#rows.set(row.conv, row);
          this.pages?.check(row.conv);
        }
        this.#publish();
        this.#saveSoon();
      },
      synchronized: () => {
        this.#rows = new Map(feed.rows);
        this.#publish("live");
        this.#saveSoon();
        void this.pages?.checkAll();
      },
      failed: (error) => this.#publish("failed", error),
    });
    this.#feed = feed;
  }

  /** Remembers a read position, so that a conversation that was read offline appears as read, also after a restart. */
  #note(mark: Mark): void {
    if (!mark.read || mark.read <= (this.#marks.get(mark.conv)?.read ?? 0)) return;
    this.#marks.set(mark.conv, mark);
    this.#publish();
    if (this.#rows.has(mark.conv)) this.#saveSoon();
  }

  #withMark(row: FeedRow): FeedRow {
    const read = this.#marks.get(row.conv)?.read ?? 0;
    if (read <= row.read) this.#marks.delete(row.conv);
    if (read <= row.read || !row.unread || read < (row.last?.seq ?? row.head)) return row;
    if (!this.#asRead.has(row)) this.#asRead.set(row, { ...row, unread: 0, mentions: undefined, mentioned: undefined });
    return this.#asRead.get(row)!;
  }

  #end(): void {
    this.#marks.clear();
    this.#generation++;
    this.#feed?.close();
    clearTimeout(this.#expiry);
    clearTimeout(this.#saving);
    this.#feed = this.#saving = undefined;
    this.#rows = new Map();
  }

  #publish(status = this.getSnapshot().status, error = this.getSnapshot().error): void {
    this.#expire();
    const rows = reuse(this.getSnapshot().rows, [...this.#rows.values()].filter(isListed).map((row) => this.#withMark(row)).sort(inOrder));
    this.#store.publish({ status, rows, unread: rows.reduce((sum, row) => sum + row.unread, 0), ...(status === "failed" && { error }) });
  }

  /** Removes the last messages that have expired, and repeats when the next one does. */
  #expire(): void {
    const now = this.client.now();
    let next = Infinity;
    for (const row of this.#rows.values()) {
      const expires = row.last?.expires ?? Infinity;
      if (expires > now) next = Math.min(next, expires);
      else {
        this.#rows.set(row.conv, { ...row, last: undefined });
        this.pages?.check(row.conv);
        this.#saveSoon();
      }
    }
    clearTimeout(this.#expiry);
    if (next < Infinity && this.#store.running) this.#expiry = setTimeout(() => this.#publish(), Math.min(next - now, 2 ** 30));
  }

  #saveSoon(): void {
    if (this.#cache) this.#saving ??= setTimeout(() => this.#save(), savePause);
  }

  #save(): void {
    clearTimeout(this.#saving);
    this.#saving = undefined;
    const rows = [...this.#rows.values()].filter(isMember).sort(inOrder);
    const token = rows.length <= cachedRowsMax ? (this.#feed?.token ?? this.#cachedToken) : undefined;
    const marks = rows.flatMap(({ conv }) => this.#marks.get(conv) ?? []);
    void this.#cache!.set(key, { rows: rows.slice(0, cachedRowsMax), marks, token } satisfies CachedList);
  }
}
