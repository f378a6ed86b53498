import { listOf } from "./delivery.js";
import { isLiving } from "./entries.js";
const savePause = 500; // ms
/** Writes a timeline to the offline cache. While the timeline is not open, `CachedPages` keeps that page up to date instead. */
export class PageWriter {
    timeline;
    pages;
    #owned; // the key under which `pages` leaves the page to this writer
    #saved = []; // what the stored page was made of
    #timer;
    constructor(timeline, pages) {
        this.timeline = timeline;
        this.pages = pages;
    }
    /** Saves the timeline soon if it is `following` the server, and otherwise gives up the page. Call it after every change. */
    update(following) {
        const { pages, timeline } = this;
        if (!pages)
            return;
        if (following) {
            if (this.#owned)
                pages.live.delete(this.#owned); // the key of a thread changes when its first message becomes known
            this.#owned = timeline.key;
            pages.live.add(this.#owned);
            this.#timer ??= setTimeout(() => this.save(), savePause);
        }
        else if (this.#owned) {
            clearTimeout(this.#timer);
            pages.live.delete(this.#owned);
            pages.check(timeline.id);
            this.#owned = this.#timer = undefined;
            this.#saved = [];
        }
    }
    /** Stores the page now, or deletes it if the log cannot be stored. */
    save() {
        clearTimeout(this.#timer);
        this.#timer = undefined;
        const { key, log, info, row, receipts, retention, cached } = this.timeline;
        const page = this.pages && !cached && log.page();
        if (!page)
            return;
        const quoted = new Set(page.entries.map(({ target = 0 }) => log.find(target) ?? this.timeline.quotes.all.get(target)));
        const quotes = [...quoted].filter((quote) => !!quote && isLiving(quote));
        const parts = [page.head, row.head, info, receipts, ...page.entries, ...quotes];
        if (parts.length === this.#saved.length && parts.every((part, i) => part === this.#saved[i]))
            return;
        this.#saved = parts;
        if (log.newest.partial || !this.pages.save(key, { ...page, info, quotes, receipts: listOf(receipts), retention }))
            void this.pages.delete(key);
    }
    delete() {
        this.#saved = [];
        void this.pages?.delete(this.timeline.key);
    }
}
