import type { Client } from "../client.js";
import type { FeedOptions } from "../feed.js";
import type { FeedRow, Mark, Page } from "../protocol.js";
import { idleTimer, type Timer } from "../retry.js";
import { caches, type Cache } from "./cache.js";
import { CachedPages } from "./cached-pages.js";
import { owesDelivery } from "./delivery.js";
import { devices } from "./device.js";
import { InboxFeeds, type SavedFilter } from "./inbox-feeds.js";
import { unfiltered, type InboxFilter } from "./inbox-filter.js";
import { onConnected, perClient, Store } from "./store.js";

const cacheKey = "inbox";
const savePause = 250; // ms, plus one for each row

/** A read position that the server's row does not reflect yet. */
interface LocalRead {
  mark: Mark;
  counted: number; // the row's `msg_no` minus this is an upper bound for the unread messages
}

interface CachedList {
  rows: FeedRow[];
  marks: Mark[];
  filters?: SavedFilter[];
  token?: string; // of the whole list; only release 0.6.0 stores it here
}

/** An inbox that has subscribers. */
interface View {
  key: string;
  filter: InboxFilter;
  changed(convs: string[], pages: Page[]): void;
}

export const inOrder = (a: FeedRow, b: FeedRow): number => Number(!!b.pinned) - Number(!!a.pinned) || b.time - a.time || (a.conv < b.conv ? -1 : 1);

export const inboxRowsOf: (client: Client) => InboxRows = /* @__PURE__ */ perClient((client) => new InboxRows(client));

/** The rows that all inboxes of a client select from, with the local read positions and the offline cache. */
export class InboxRows {
  readonly pages: CachedPages | undefined;
  /** The rows as the server sent them. */
  readonly rows = new Map<string, FeedRow>();
  /** The rows with the local read positions. */
  readonly shown = new Map<string, FeedRow>();
  prefetch: Pick<FeedOptions, "first" | "entries"> = {};
  /** Undefined until the cache has been read. */
  feeds: InboxFeeds | undefined;

  readonly #store = new Store(undefined, () => this.#run());
  readonly #cache: Cache | undefined;
  readonly #views = new Set<View>();
  readonly #reads = new Map<string, LocalRead>();
  #unsent: Mark[] = []; // cached read positions, until the client connects
  #pagesState: "unknown" | "listing" | "listed" | "checked" = "unknown";
  #planned = false; // the views have changed, and the feeds do not reflect that yet
  #generation = 0; // identifies the current run
  #expiry: Timer;
  #saving: Timer;

  constructor(private readonly client: Client) {
    this.#cache = caches.get(client);
    this.pages = this.#cache && new CachedPages(client, this.#cache, (conv) => this.shown.get(conv));
  }

  /** Keeps the rows of a view up to date, until the returned function is called. */
  add(view: View): () => void {
    this.#views.add(view);
    const unsubscribe = this.#store.subscribe(() => {});
    this.#followSoon();
    if (this.feeds) view.changed([...(view.filter.convs ?? this.rows.keys())].filter((conv) => this.rows.has(conv)), []);
    return () => {
      this.#views.delete(view);
      unsubscribe();
      this.#followSoon();
    };
  }

  /** Shows a read position before the server has it, also after a restart. `counted` messages are known not to be unread. */
  noteRead(mark: Mark, counted = 0): void {
    const old = this.#reads.get(mark.conv);
    const isNews = !old || mark.read! > old.mark.read! || (mark.read === old.mark.read && counted > old.counted);
    if (!mark.read || !isNews) return;
    this.#reads.set(mark.conv, { mark, counted: Math.max(counted, old?.counted ?? 0) });
    if (this.rows.has(mark.conv)) this.take([this.rows.get(mark.conv)!]);
  }

  /** Stores rows, unless another list has delivered newer ones. */
  take(rows: FeedRow[], pages: Page[] = []): void {
    for (const row of rows) {
      const old = this.rows.get(row.conv);
      if ((old?.version ?? 0) > row.version) continue;
      this.rows.set(row.conv, row);
      // Only a client with a user interface speaks for the user's device.
      const arrived = row.msg_no > (old?.msg_no ?? 0) && devices.has(this.client);
      if (arrived && owesDelivery(row)) this.client.mark({ conv: row.conv, delivered: row.head, ...(row.private && { private: true }) });
    }
    this.#publish(rows.map(({ conv }) => conv), pages);
    this.#saveSoon();
  }

  /** Drops the rows that no list keeps up to date. Until all lists have been read, any row may still be needed. */
  settle(): void {
    const { feeds } = this;
    const complete = feeds?.complete && !this.#planned && (feeds.whole || this.#pagesState !== "listing");
    const gone = complete ? [...this.rows.keys()].filter((conv) => !feeds.has(conv)) : [];
    for (const conv of gone) this.rows.delete(conv);
    this.#publish(gone);
    if (!complete) return;
    this.#saveSoon();
    if (this.#pagesState !== "checked") void this.pages?.checkAll(true);
    this.#pagesState = "checked";
  }

  #run(): (() => void)[] {
    const { client } = this;
    void this.#load();
    const connected = () => {
      this.#pagesState = "unknown"; // another tab may have stored pages
      if (this.feeds) this.#follow();
      else void this.#load();
    };
    const restart = () => {
      if (client.state.phase === "closed") return;
      const convs = [...this.rows.keys()];
      this.#end();
      this.#publish(convs); // `connected` follows
    };
    const stop = () => {
      if (this.#saving !== undefined) this.#save();
      this.#end();
    };
    const failed = client.on("state", ({ phase }) => phase === "stopped" && this.#publish([]));
    return [onConnected(client, connected), client.on("restored", restart), failed, client.on("marked", (mark) => this.noteRead(mark)), stop];
  }

  /** Shows the cached rows, and follows the changes since. Reading the cache tells the client its cluster, so that it detects a restore. */
  async #load(): Promise<void> {
    const generation = ++this.#generation;
    const stored = (await this.#cache?.get(cacheKey)) as CachedList | undefined;
    if (generation !== this.#generation) return;
    const cached = Array.isArray(stored?.rows) ? stored : undefined;
    this.#unsent = cached?.marks ?? [];
    for (const mark of this.#unsent) this.noteRead(mark);
    for (const row of cached?.rows ?? []) this.rows.set(row.conv, row);
    const saved = cached?.filters ?? (cached?.token ? [{ key: unfiltered, used: 0, token: cached.token }] : []);
    if (this.client.user) this.feeds = new InboxFeeds(this.client, this, saved); // otherwise the cache cannot be read yet
    this.#follow();
    this.#publish([...this.rows.keys()]);
  }

  /** Waits for the other views of the same render, so that they share requests. */
  #followSoon(): void {
    if (this.#planned) return;
    this.#planned = true;
    queueMicrotask(() => {
      this.#planned = false;
      this.#follow();
      if (this.feeds) this.settle();
    });
  }

  /** Follows the rows of all views, and those of the cached pages, which reveal when a cached message is deleted. */
  #follow(): void {
    const { client, feeds, pages } = this;
    if (!feeds || client.state.phase === "closed") return;
    const views = [...this.#views];
    const convs = [...views.flatMap(({ filter }) => filter.convs ?? []), ...(pages?.conversations ?? [])];
    feeds.follow(views.filter(({ filter }) => !filter.convs).map(({ key }) => key), convs);
    if (!client.welcome) return;
    for (const mark of this.#unsent.splice(0)) client.mark(mark);
    if (!pages || feeds.whole || this.#pagesState !== "unknown") return;
    this.#pagesState = "listing";
    void pages.checkAll(false).then(() => {
      if (feeds !== this.feeds) return;
      this.#pagesState = "listed";
      this.#followSoon();
    });
  }

  /** Applies the local read position, and estimates what remains unread. */
  #asRead(row: FeedRow): FeedRow {
    const { mark: { read = 0 } = {}, counted = 0 } = this.#reads.get(row.conv) ?? {};
    if (!(read > row.read)) {
      this.#reads.delete(row.conv);
      return row;
    }
    const unread = read >= (row.last?.seq ?? row.head) ? 0 : Math.max(0, Math.min(row.unread, row.msg_no - counted));
    return { ...row, read, unread, ...(!unread && { mentions: undefined, mentioned: undefined, replies: undefined }) };
  }

  #end(): void {
    this.#generation++;
    this.feeds?.close();
    clearTimeout(this.#expiry);
    clearTimeout(this.#saving);
    this.feeds = this.#saving = undefined;
    this.#unsent = [];
    this.#pagesState = "unknown";
    for (const all of [this.#reads, this.rows, this.shown]) all.clear();
  }

  #publish(changed: string[], pages: Page[] = []): void {
    const convs = [...changed, ...this.#expire()];
    for (const conv of convs) {
      const row = this.rows.get(conv);
      if (row) this.shown.set(conv, this.#asRead(row));
      else this.shown.delete(conv);
      this.pages?.check(conv);
    }
    for (const view of [...this.#views]) view.changed(convs, pages);
  }

  /** Removes the last messages that have expired, and returns their conversations. It repeats when the next one expires. */
  #expire(): string[] {
    const now = this.client.now();
    const expired: string[] = [];
    let next = Infinity;
    for (const row of this.rows.values()) {
      const expires = row.last?.expires ?? Infinity;
      if (expires > now) next = Math.min(next, expires);
      else expired.push(row.conv);
    }
    for (const conv of expired) this.rows.set(conv, { ...this.rows.get(conv)!, last: undefined });
    if (expired.length) {
      this.#saveSoon();
      void this.pages?.checkAll(false);
    }
    clearTimeout(this.#expiry);
    if (next < Infinity && this.#store.running) this.#expiry = idleTimer(() => this.#publish([]), next - now);
    return expired;
  }

  #saveSoon(): void {
    if (this.#cache) this.#saving ??= setTimeout(() => this.#save(), savePause + this.rows.size);
  }

  #save(): void {
    clearTimeout(this.#saving);
    this.#saving = undefined;
    const rowsMax = this.#cache!.large ? 10_000 : 1000;
    const erased = { title: undefined, data: undefined, others: undefined, avatar: undefined };
    const rows = [...this.rows.values()].map((row) => (row.deleted ? { ...row, ...erased } : row)).sort(inOrder);
    const marks = rows.flatMap(({ conv }) => this.#reads.get(conv)?.mark ?? []);
    const filters = this.feeds?.save().map((one) => (rows.length > rowsMax ? { key: one.key, used: one.used } : { ...one })); // a token needs all rows
    void this.#cache!.set(cacheKey, { rows: rows.slice(0, rowsMax), marks, filters } satisfies CachedList);
  }
}
