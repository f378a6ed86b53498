import type { Timer } from "../retry.js";
import type { CachedPages } from "./cached-pages.js";
import { listOf } from "./delivery.js";
import { isLiving, type Noted } from "./entries.js";
import type { LiveTimeline } from "./live-timeline.js";

const savePause = 500; // ms

/** Writes a timeline to the offline cache. While the timeline is not open, `CachedPages` keeps that page up to date instead. */
export class PageWriter {
  #owned: string | undefined; // the key under which `pages` leaves the page to this writer
  #saved: unknown[] = []; // what the stored page was made of
  #timer: Timer;

  constructor(
    private readonly timeline: LiveTimeline,
    private readonly pages: CachedPages | undefined,
  ) {}

  /** Saves the timeline soon if it is `following` the server, and otherwise gives up the page. Call it after every change. */
  update(following: boolean): void {
    const { pages, timeline } = this;
    if (!pages) return;
    if (following) {
      if (this.#owned) pages.live.delete(this.#owned); // the key of a thread changes when its first message becomes known
      this.#owned = timeline.key;
      pages.live.add(this.#owned);
      this.#timer ??= setTimeout(() => this.save(), savePause);
    } else if (this.#owned) {
      clearTimeout(this.#timer);
      pages.live.delete(this.#owned);
      pages.check(timeline.id);
      this.#owned = this.#timer = undefined;
      this.#saved = [];
    }
  }

  /** Stores the page now, or deletes it if the log cannot be stored. */
  save(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const { key, log, info, row, receipts, retention, cached } = this.timeline;
    const page = this.pages && !cached && log.page();
    if (!page) return;
    const quoted = new Set(page.entries.map(({ target = 0 }) => log.find(target) ?? this.timeline.quotes.all.get(target)));
    const quotes = [...quoted].filter((quote): quote is Noted => !!quote && isLiving(quote));
    const parts = [page.head, row.head, info, receipts, ...page.entries, ...quotes];
    if (parts.length === this.#saved.length && parts.every((part, i) => part === this.#saved[i])) return;
    this.#saved = parts;
    if (log.newest!.partial || !this.pages!.save(key, { ...page, info, quotes, receipts: listOf(receipts), retention })) void this.pages!.delete(key);
  }

  delete(): void {
    this.#saved = [];
    void this.pages?.delete(this.timeline.key);
  }
}
