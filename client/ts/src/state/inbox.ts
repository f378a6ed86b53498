import type { Client } from "../client.js";
import type { ChatError } from "../errors.js";
import type { FeedOptions } from "../feed.js";
import type { FeedRow, Mark, Page } from "../protocol.js";
import { isMember, type CachedPages } from "./cached-pages.js";
import { errorIn, keyOf, matches, type InboxFilter } from "./inbox-filter.js";
import { inboxRowsOf, inOrder, type InboxRows } from "./inbox-rows.js";
import { perClient, reuse, Store } from "./store.js";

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

/** The user's own settings for a conversation. */
export type RowSettings = Pick<FeedRow, "pinned" | "archived" | "hidden" | "blocked" | "marked_unread" | "muted_until" | "notify">;

/** Returns whether a row belongs in the inbox. Blocking or muting someone creates an empty direct conversation, which does not. */
export const isListed = (row: FeedRow): boolean => isMember(row) && !row.hidden && (row.msg_no > 0 || row.kind !== "direct");

const inboxesOf = /* @__PURE__ */ perClient(() => new Map<string, Inbox>());

/**
 * Returns the inbox of a client, or the part of it that matches a filter. Equal filters give the same object, which loads when it gets its
 * first subscriber. With up to eight filters, only the matching rows are downloaded.
 *
 * @example
 * ```ts
 * const tickets = inboxOf(chat, { data: { status: "open" } });
 * ```
 */
export const inboxOf: (client: Client, filter?: InboxFilter) => Inbox = (client, filter) => {
  const [all, key] = [inboxesOf(client), keyOf(filter ?? {})];
  if (!all.has(key)) all.set(key, new Inbox(client, JSON.parse(key)));
  return all.get(key)!;
};

/** Returns an inbox that has the row of a conversation. It is the whole inbox only if that is already in use. */
export const inboxWith = (client: Client, conv: string): Inbox => inboxOf(client, inboxOf(client).running ? {} : { convs: [conv] });

/** The user's live conversation list, with unread counts, last messages and custom data. Get it from {@link inboxOf}. */
export class Inbox {
  /** Used by timelines: the cached messages, if the client has a cache. The inbox keeps them up to date. */
  readonly pages: CachedPages | undefined;
  /** @internal The entries to request together with the list, for {@link watchAll}. */
  prefetch: Pick<FeedOptions, "first" | "entries"> = {};

  readonly #store = new Store<InboxState>({ status: "loading", rows: [], unread: 0 }, () => this.#run());
  readonly #source: InboxRows;
  readonly #filter: InboxFilter;
  readonly #watchers = new Set<(convs: string[], pages: Page[]) => void>();

  constructor(private readonly client: Client, filter: InboxFilter = {}) {
    this.#filter = filter;
    this.#source = inboxRowsOf(client);
    this.pages = this.#source.pages;
  }

  /** @internal Whether the inbox has subscribers. */
  get running(): boolean {
    return this.#store.running;
  }

  /** Returns the current state. The result is the same object until the inbox changes. */
  readonly getSnapshot = (): InboxState => this.#store.snapshot;

  /** Calls `listener` after every change, and returns a function that removes it. The inbox stops when its last listener is removed. */
  readonly subscribe = (listener: () => void): (() => void) => this.#store.subscribe(listener);

  /** Returns the row of a conversation, even if it is hidden. */
  row(conv: string): FeedRow | undefined {
    return this.#source.shown.get(conv);
  }

  /** Changes the user's settings for a conversation, for example to pin, mute or archive it. */
  async update(conv: string, settings: RowSettings): Promise<void> {
    if (settings.marked_unread) await this.client.marksStored(); // a later read position would clear the flag
    const version = this.#source.rows.get(conv)?.version;
    await this.client.http("PATCH", `/v1/feed/${encodeURIComponent(conv)}`, settings);
    const row = this.#source.rows.get(conv);
    if (row && row.version === version) this.#source.take([{ ...row, ...settings }]); // a newer row may have a later choice
  }

  /** @internal Like `subscribe`, but names the conversations whose rows have changed. The first call follows the reading of the cache. */
  watchAll(watcher: (convs: string[], pages: Page[]) => void): () => void {
    this.#watchers.add(watcher);
    const unsubscribe = this.subscribe(() => {});
    return () => {
      this.#watchers.delete(watcher);
      unsubscribe();
    };
  }

  /** @internal Shows a read position before the server has it, also after a restart. `counted` messages are known not to be unread. */
  noteRead(mark: Mark, counted = 0): void {
    this.#source.noteRead(mark, counted);
  }

  #run(): (() => void)[] {
    const [filter, key, error] = [this.#filter, keyOf(this.#filter), errorIn(this.#filter)];
    if (error) {
      this.#store.publish({ status: "failed", rows: [], unread: 0, error });
      return [];
    }
    const changed = (convs: string[], pages: Page[]) => {
      const own = filter.convs?.filter((conv) => convs.includes(conv)) ?? convs;
      this.#publish(key, own.length > 0);
      for (const watcher of [...this.#watchers]) watcher(own, pages);
    };
    Object.assign(this.#source.prefetch, this.prefetch);
    return [this.#source.add({ key, filter, changed })];
  }

  /** `touched` says that `row` may return something new, even if the listed rows are the same. */
  #publish(key: string, touched: boolean): void {
    const [{ shown, feeds }, filter, old, { state }] = [this.#source, this.#filter, this.getSnapshot(), this.client];
    const candidates = filter.convs ? [...new Set(filter.convs)].flatMap((conv) => shown.get(conv) ?? []) : [...shown.values()];
    const rows = reuse(old.rows, candidates.filter((row) => isListed(row) && matches(filter, row) && !feeds?.excludes(key, row.conv)).sort(inOrder));
    let { status = "loading", error } = state.phase === "stopped" ? ({ status: "failed", error: state.error } as const) : (feeds?.progress(key, filter) ?? {});
    if (status === "loading" && feeds) ({ status, error } = old); // another list may be taking over
    if (!touched && rows === old.rows && status === old.status && error === old.error) return;
    this.#store.publish({ status, rows, unread: rows.reduce((sum, row) => sum + row.unread, 0), ...(status === "failed" && { error }) });
  }
}
