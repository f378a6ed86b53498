import type { ChatError } from "./errors.js";
import { isPrivate } from "./message.js";
import type { FeedFilter, FeedPage, FeedRow, Frame, Page } from "./protocol.js";
import { tell, type Timer } from "./retry.js";

/** The options of `Client.follow`. */
export interface FeedOptions {
  /** Rows that were cached in an earlier run. Pass them together with `token` to fetch only the changes. */
  rows?: Iterable<FeedRow>;
  /** The sync token that was cached with `rows`; see {@link Feed.token}. */
  token?: string;
  /** The number of conversations for which to prefetch entries, for an initial screen. */
  first?: number;
  /** The number of latest entries to prefetch for each of the `first` conversations. */
  entries?: number;
  /** Whether rows include `last`, `data`, `open` and `others`. The default is true. */
  last?: boolean;
  /** Selects the conversations. `rows` and `token` must come from the same filter. */
  filter?: FeedFilter;
  /** Called with the conversations that no longer match `filter`. */
  excluded?(convs: string[]): void;
  /** Called with the complete rows that changed, and with any prefetched pages. */
  changed?(rows: FeedRow[], pages: Page[]): void;
  /** Called whenever the list has been read completely. */
  synchronized?(): void;
  /** Called if the list cannot be read because of a permanent error. */
  failed?(error: ChatError): void;
}

const pageRows = 200;
const rowsMax = 10_000; // maximum rows added by one read
const againAfter = 1000; // retry delay after a partial response, in ms
const scopeChars = 6; // the start of a sync token identifies the list; the server ignores a token of another list

let lists = 0; // the number of the latest filtered list

/** The user's conversation list with unread counts, kept up to date until {@link close}. Create one with `Client.follow`. */
export class Feed {
  /** The rows of the list, by conversation ID. */
  readonly rows = new Map<string, FeedRow>();
  /** The sync token of the latest complete response. Cache it with the rows to fetch only the changes next time. */
  token: string;
  /** Whether the list has been read completely on the current connection, with no pages of changes outstanding. */
  current = false;

  private timer: Timer;
  private reading = 0;
  private readonly named = new Map<string, number>(); // by conversation, the last row version that included kind, title and members
  #list: number | undefined; // the filtered list that the server pushes; each read opens a new one
  readonly #excluded = new Map<string, number>(); // row versions, so that a late page cannot undo a pushed exclusion
  #unconfirmed = new Set<string>(); // the rows of a filtered list that the current read has not returned

  constructor(
    private readonly options: FeedOptions,
    private readonly ask: (query: Record<string, unknown>) => Promise<FeedPage>,
    private readonly told: () => void,
    private readonly left: () => void,
  ) {
    this.token = options.token ?? "";
    for (const row of options.rows ?? []) this.rows.set(row.conv, row);
  }

  /** The total number of unread messages in the conversations that the user belongs to and has not hidden. */
  get unread(): number {
    let sum = 0;
    for (const row of this.rows.values()) if (!row.hidden && !row.deleted && row.role !== "none") sum += row.unread ?? 0;
    return sum;
  }

  /** Stops updating the list. */
  close(): void {
    this.#closeList(this.#list);
    this.disconnected();
    this.left();
  }

  /** Used by the client when the connection is lost. */
  disconnected(): void {
    this.reading++;
    this.#list = undefined;
    this.current = false;
    clearTimeout(this.timer);
  }

  /** Used by the client to discard the rows after a restore from backup. The restored server ignores the old token. */
  restored(): void {
    this.rows.clear();
    this.named.clear();
    this.#excluded.clear();
  }

  /** Reads the changes since the token, or the whole list if there is no token. The client calls this automatically. */
  async read(): Promise<void> {
    const reading = ++this.reading;
    const { first, entries, last = true, filter } = this.options;
    this.#closeList(this.#list);
    const list = (this.#list = filter && ++lists);
    this.#unconfirmed = new Set(filter && this.rows.keys());
    const since = this.token;
    let before: string | undefined;
    let partial = false;
    let token = since;
    let pages = (this.rows.size + rowsMax) / pageRows;
    this.current = false; // otherwise the token of a pushed update could skip the outstanding pages
    clearTimeout(this.timer);
    try {
      do {
        const firstPage = before === undefined;
        const query = { token: since || undefined, before, limit: pageRows, last, filter, ...(firstPage && { first, entries, list }) };
        const page = await this.ask(query);
        if (reading !== this.reading) return this.#closeList(list); // a retried request may have opened it again
        if (firstPage) token = page.token;
        else if (page.partial) token = since; // the first page's token covers rows that are missing here
        before = page.before;
        partial ||= !!page.partial;
        this.take(page);
      } while (before && --pages > 0);
    } catch (error) {
      if (reading !== this.reading) return this.#closeList(list);
      if ((error as ChatError).retry) this.readAgain();
      else tell(this.options.failed, error as ChatError);
      return;
    }
    if (!before || !since) this.token = token;
    this.current = !partial;
    this.#excluded.clear();
    if (!since || !token.startsWith(since.slice(0, scopeChars))) this.#remove([...this.#unconfirmed]); // only changes include exclusions
    if (partial) this.readAgain();
    else tell(this.options.synchronized);
    this.told();
  }

  #closeList(list: number | undefined): void {
    if (list) this.ask({ list, close: true }).catch(() => {}); // the list also ends with the connection
  }

  #remove(convs: string[]): void {
    const removed = convs.filter((conv) => this.rows.delete(conv));
    for (const conv of removed) this.named.delete(conv);
    if (removed.length) tell(this.options.excluded, removed);
  }

  private readAgain(): void {
    this.timer = setTimeout(() => void this.read(), againAfter);
  }

  /** Used by the client to apply an update that the server pushed. */
  push(frame: Frame): void {
    const page = frame as unknown as FeedPage;
    if (page.list !== this.#list || (this.options.filter && !page.list)) return;
    this.take(page);
    // Read again if the changes did not fit in one frame. Also do so if a pending read may undo a block, which changes no row's version.
    if (page.before || (!this.current && page.rows?.some(({ last }) => last?.blocked))) void this.read();
    else if (this.current && page.token) this.token = page.token;
  }

  private take(page: FeedPage): void {
    const changed: FeedRow[] = [];
    const excluded: string[] = [];
    for (const row of page.rows ?? []) {
      const old = this.rows.get(row.conv);
      this.#unconfirmed.delete(row.conv);
      if (row.version < (this.#excluded.get(row.conv) ?? 0)) continue;
      if (row.excluded) {
        if (!this.current) this.#excluded.set(row.conv, row.version);
        if (old && old.version <= row.version) excluded.push(row.conv);
        continue;
      }
      // Rows omit kind, title and members if they are unchanged. A row that is older than a pushed one may
      // therefore still be the only source of these fields.
      const names = row.kind && row.version >= (this.named.get(row.conv) ?? 0);
      const newest = old && old.version > row.version ? old : row;
      if (names) this.named.set(row.conv, row.version);
      else if (newest === old) continue;
      const card = names ? row : { ...old, ...row };
      const { kind, title, member_count } = card;
      const zero = { msg_no: 0, read: 0, read_no: 0, delivered: 0, unread: 0 }; // frames omit zero values
      const whole = { ...zero, ...newest, ...(kind && { kind }), ...(title && { title }), ...(member_count && { member_count }) };
      for (const field of ["avatar", "data", "open", "others"] as const) {
        if (card[field]) Object.assign(whole, { [field]: card[field] });
        else delete whole[field];
      }
      this.rows.set(row.conv, whole);
      changed.push(whole);
    }
    // Pushed pages of private conversations are not decrypted or verified.
    const pages = page.pages?.filter(({ conv }) => !isPrivate(conv)) ?? [];
    if (changed.length || pages.length) tell(this.options.changed, changed, pages);
    this.#remove(excluded);
  }
}
