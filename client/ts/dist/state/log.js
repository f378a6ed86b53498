import { threadOf } from "../message.js";
import { changesMessage, isErased, isLiving, isMessage, noted, subjectOf, withNotes, withoutReply } from "./entries.js";
import { Observable } from "./observable.js";
const pageEntries = 60;
const newestMin = 200; // entries that remain when the newest run is cut
/**
 * The loaded part of a conversation or thread, with later changes applied to its messages. It has two runs: the one that the reader looks at,
 * and the newest entries. They are the same run unless the reader is far back.
 */
export class MessageLog extends Observable {
    read;
    self;
    /** The run that the reader looks at. It is null until the first page has arrived. */
    shown = null;
    newest = null;
    /** The reader's position, which keeps the entries around it. It is null while the reader follows the newest messages. */
    reading = null;
    /** The latest jump, until the reader returns to the newest messages. */
    target = null;
    /** Grows with every change. */
    version = 0;
    /** The maximum number of entries in a run. */
    entriesMax = 1200;
    /** The number of messages that are kept while the reader follows the newest ones. */
    followedMax = 300;
    #shows;
    #uncounted = new Set(); // thread-only replies that were already deleted when they arrived
    #asOf = new WeakMap(); // the latest entry that the note from a page reflects
    #arriving = new Set(); // for each pending page, the changes that it may not reflect
    #loading = { before: false, after: false };
    #jumps = 0; // the page of an earlier jump must not replace that of a later one
    #readingAtJump = null;
    /** Entries for which `shows` returns false are not kept, but are still applied to the messages that they change. */
    constructor(read, self, shows = Boolean) {
        super();
        this.read = read;
        this.self = self;
        this.#shows = shows;
    }
    /** The entries of the shown run. */
    get entries() {
        return this.shown?.entries ?? [];
    }
    /** The sequence number of the newest entry that the log reflects. */
    get high() {
        return this.newest?.high ?? 0;
    }
    get atNewest() {
        return this.shown === this.newest;
    }
    get #runs() {
        return [...new Set([this.shown, this.newest])].filter((run) => run !== null);
    }
    /**
     * Starts from a page of the newest entries, unless the log has newer ones. A reader who is further back keeps the shown run, which may
     * have missed changes, until {@link refresh} replaces it.
     */
    begin(page) {
        if (this.newest && this.newest.high >= page.head + Number(!!this.newest.partial))
            return;
        const low = page.from ?? page.entries[0]?.seq ?? page.head + 1;
        const run = { entries: this.#kept(withNotes(page)), low, high: page.head, first: !page.more };
        // A page of raw entries has no notes, but contains every change to its messages.
        if (page.from === undefined)
            for (const entry of page.entries)
                this.#apply(entry, [run]);
        if (this.shown && this.#position < low)
            this.shown.partial = true;
        else
            this.shown = run;
        this.newest = run;
        this.#notify();
    }
    /** Reads the entries around the reader again if they may have missed changes. */
    async refresh() {
        if (this.shown?.partial && !this.atNewest)
            await this.#showAround(this.#position);
    }
    get #position() {
        const hasMoved = this.reading && this.reading !== this.#readingAtJump;
        return ((!hasMoved && this.target) || this.reading)?.seq ?? Infinity;
    }
    /** Discards all entries. */
    clear() {
        this.shown = this.newest = this.reading = this.target = null;
        this.#uncounted.clear();
        this.#notify();
    }
    /** Adds live entries, in order. The type "skip" stands for the omitted entries up to its sequence number. */
    append(entries) {
        const run = this.newest;
        const fresh = entries.filter((entry) => entry.seq > this.high);
        if (!run || !fresh.length)
            return;
        const received = fresh.filter(({ type }) => type !== "skip");
        if (received.length < fresh.length)
            for (const loaded of this.#runs)
                loaded.partial = true;
        run.entries.push(...this.#kept(received));
        run.high = fresh.at(-1).seq;
        for (const entry of fresh)
            this.#apply(entry);
        for (const arrived of this.#arriving)
            arrived.push(...fresh);
        if (fresh.some(({ target }) => target === 1))
            for (const loaded of this.#runs)
                loaded.first = loaded.low < 2; // more history may be shared
        if (run !== this.shown && run.entries.length > 2 * newestMin)
            cutStart(run, newestMin);
        if (!this.reading)
            this.#dropOldest(run);
        if (run.entries.length > this.entriesMax)
            this.#cutAroundReader(run);
        this.#notify();
    }
    /** Adds a message that the server has skipped. */
    insert(message) {
        if (!this.newest?.partial || this.find(message.seq))
            return;
        this.newest.entries.splice(indexOf(this.newest.entries, message.seq), 0, message);
        this.#notify();
    }
    /** Reads a loaded message again, because the server has skipped changes to it. `read` returns a page that has the message. */
    async reread(seq, read) {
        await this.#load(read(), (_, [fresh]) => {
            for (const { entries } of this.#runs) {
                const at = indexOf(entries, seq);
                if (fresh?.seq === seq && entries[at]?.seq === seq)
                    entries[at] = fresh;
            }
        });
        this.#notify();
    }
    /** Applies a change for which no entry will arrive. */
    amend(change) {
        this.#apply(change);
        this.#notify();
    }
    /** Returns the number of messages after a read position, without those that are known to be deleted or the user's own. */
    countAfter({ seq, msg_no }) {
        if (!this.newest)
            return 0;
        const later = this.newest.entries.filter((entry) => entry.seq > seq && isMessage(entry));
        const unloaded = later[0] && this.newest.low > seq + 1 ? later[0].msg_no - 1 - msg_no : 0;
        return unloaded + later.filter((entry) => isLiving(entry) && entry.sender !== this.self).length;
    }
    /** Returns the message count at an entry, if it is known. The newest entry may be one that is not kept. */
    messagesUpTo(seq) {
        return (seq === this.high ? this.newest?.entries.at(-1) : this.find(seq))?.msg_no;
    }
    find(seq) {
        return this.#runs.map(({ entries }) => entries[indexOf(entries, seq)]).find((entry) => entry?.seq === seq);
    }
    async loadOlder() {
        if (!this.shown || this.shown.first)
            return;
        await this.#extend("before", this.shown.low, (run, page, entries) => {
            run.entries.unshift(...entries);
            run.low = page.from ?? page.entries[0]?.seq ?? run.low;
            run.first = !page.more;
            if (run.entries.length > this.entriesMax)
                this.#cutEnd(run);
        });
    }
    async loadNewer() {
        if (!this.shown || this.atNewest)
            return;
        if (this.shown.partial)
            return this.refresh();
        await this.#extend("after", this.shown.high, (run, page, entries) => {
            run.entries.push(...entries);
            run.high = page.to ?? page.entries.at(-1)?.seq ?? this.newest.low - 1;
            this.#join(run);
            if (run.entries.length > this.entriesMax)
                cutStart(run, this.entriesMax / 2);
        });
    }
    /** Shows the run around an entry. `early` may resolve to a page that was requested in advance. */
    show(seq, early) {
        this.target = { seq };
        this.#readingAtJump = this.reading;
        return this.#showAround(seq, early);
    }
    async #showAround(seq, early) {
        if (!this.shown || !this.newest)
            return;
        const jump = ++this.#jumps;
        if (seq >= this.newest.low)
            this.shown = this.newest;
        else if (this.shown.partial || !(this.shown.low <= seq && seq <= this.shown.high)) {
            const ready = early && (await early);
            // That page is outdated if it is older than the newest entries, or if keys for its unreadable entries may have arrived.
            const usable = ready && ready.head >= this.high && !ready.entries.some((entry) => entry.unreadable) && ready.from <= seq && seq <= ready.to;
            await this.#load(usable ? ready : this.read({ around: seq, limit: 2 * pageEntries }), (page, entries) => {
                if (!page.entries[0] || !this.newest || jump !== this.#jumps)
                    return;
                this.shown = { entries, low: page.from ?? page.entries[0].seq, high: page.to ?? page.entries.at(-1).seq, first: false };
                this.#join(this.shown);
            });
        }
        this.#notify();
    }
    showNewest() {
        this.#jumps++;
        this.target = null;
        if (this.atNewest)
            return;
        this.shown = this.newest;
        this.#notify();
    }
    /** Keeps only what a conversation needs while it is not displayed. */
    shrink() {
        this.showNewest();
        if (this.entries.length > newestMin)
            cutStart(this.newest, newestMin);
    }
    /** Removes the entries up to a time. */
    expire(time) {
        const runs = this.#runs.filter(({ entries }) => entries[0] && entries[0].time <= time);
        for (const run of runs) {
            run.entries = run.entries.filter((entry) => entry.time > time);
            run.low = run.entries[0]?.seq ?? run.high + 1;
            run.first = true;
        }
        if (!runs.length)
            return;
        if (!this.entries.length)
            this.shown = this.newest;
        this.#notify();
    }
    /** Returns the newest entries as a page that can be stored. Like a page from the server, it contains nothing of deleted messages. */
    page(limit = newestMin) {
        if (!this.newest)
            return null;
        const { entries, high, first } = this.newest;
        const all = entries.filter((entry) => isMessage(entry) || !changesMessage(entry));
        const kept = all.slice(-limit).map((entry) => (entry.type === "message" && isErased(entry) ? tombstoneOf(entry) : entry));
        return { entries: kept, from: kept[0]?.seq ?? high + 1, head: high, more: !first || kept.length < all.length };
    }
    #kept(entries) {
        for (const { only, type, seq } of entries)
            if (only && type === "erased")
                this.#uncounted.add(seq);
        return entries.filter(this.#shows);
    }
    #apply(by, runs = this.#runs) {
        if (!changesMessage(by))
            return;
        const change = (seq, next) => {
            for (const { entries } of runs) {
                const at = indexOf(entries, seq);
                const message = entries[at];
                if (message?.seq === seq && !(this.#asOf.get(message) >= by.seq))
                    entries[at] = next(message);
            }
        };
        if (by.type === "redact" && !this.#uncounted.has(by.target)) {
            // The deletion of a thread-only reply names its thread, because the log may not have that reply.
            const living = runs.flatMap((run) => run.entries).filter(isLiving);
            const deleted = living.find(({ seq }) => seq === by.target);
            const root = deleted ? threadOf(deleted) : by.title && JSON.parse(by.title).thread;
            change(root, (message) => withoutReply(message, living.filter((entry) => entry !== deleted && threadOf(entry) === root)));
        }
        change(subjectOf(by), (message) => noted(message, by, this.self));
    }
    /** Waits for a page, and passes on its entries as of the log's position. The page may be behind that position or ahead of it. */
    async #load(pending, take) {
        const arrived = [];
        this.#arriving.add(arrived);
        try {
            const page = await pending;
            const entries = withNotes(page).filter((entry) => entry.seq <= this.high && this.#shows(entry));
            for (const entry of entries)
                this.#asOf.set(entry, page.head);
            for (const entry of arrived)
                this.#apply(entry, [{ entries }]);
            take(page, entries);
        }
        finally {
            this.#arriving.delete(arrived);
        }
    }
    async #extend(side, seq, add) {
        const run = this.shown;
        if (this.#loading[side])
            return;
        this.#loading[side] = true;
        try {
            await this.#load(this.read({ [side]: seq, limit: pageEntries }), (page, entries) => {
                // The page does not adjoin a run that was cut during the request.
                if (run === this.shown && seq === (side === "before" ? run.low : run.high))
                    add(run, page, entries);
            });
        }
        finally {
            this.#loading[side] = false;
        }
        this.#notify(); // also for another run, whose request was omitted in the meantime
    }
    /** Merges a run with the newest one, if they touch. */
    #join(run) {
        const { entries, low, high, partial } = this.newest;
        if (run.high < low - 1)
            return;
        run.entries.push(...entries.slice(indexOf(entries, run.high + 1)));
        this.newest = this.shown = Object.assign(run, { high, partial });
    }
    /** Counts only messages, so that a burst of reactions cannot displace the visible ones. */
    #dropOldest(run) {
        const oldest = run.entries.filter(isMessage).at(-this.followedMax);
        if (oldest && oldest !== run.entries[0])
            cutStart(run, run.entries.length - indexOf(run.entries, oldest.seq));
    }
    /** A page may stay open for days, at the newest message or anywhere above it. */
    #cutAroundReader(run) {
        const below = run.entries.length - indexOf(run.entries, this.reading?.seq || Infinity);
        const keep = below + this.entriesMax / 4;
        if (keep < run.entries.length)
            cutStart(run, keep);
        if (run.entries.length > this.entriesMax)
            this.#cutEnd(run);
    }
    /** The reader has gone far back, so the newest entries become a run of their own. */
    #cutEnd(run) {
        if (run === this.newest) {
            const entries = run.entries.slice(-newestMin);
            this.newest = { entries, low: entries[0].seq, high: run.high, first: false };
        }
        run.entries.length = this.entriesMax / 2;
        run.high = run.entries.at(-1).seq;
    }
    #notify() {
        this.version++;
        this.changed();
    }
}
function cutStart(run, keep) {
    run.entries.splice(0, run.entries.length - keep);
    run.low = run.entries[0].seq;
    run.first = false;
}
function tombstoneOf({ seq, msg_no, time, sender, id, target, note }) {
    return { seq, msg_no, time, sender, id, target, note, type: "erased", was: "message", salt: "" };
}
/** Returns the index of the first entry whose sequence number is at least `seq`. */
export function indexOf(entries, seq) {
    let low = 0;
    let high = entries.length;
    while (low < high) {
        const middle = (low + high) >> 1;
        if (entries[middle].seq < seq)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}
