import { threadOf } from "../../sdk/index.js";
import { Observable } from "../lib/observable.js";
import { changesMessage, isLiving, isMessage, noted, subjectOf, withNotes, withoutAnswer } from "../messages/entries.js";

const pageEntries = 60;
const entriesMax = 1200; // of one run
const followedMax = 300; // messages that are kept while the user follows the newest ones; more than the timeline renders
const newestMin = 200; // of them stay when the run is cut, and are kept on the device

// Entries that follow each other: all that may be read from low to high.
class Run {
  partial = false; // the server has skipped entries, which may have edited or deleted these

  constructor(entries, low, high, first) {
    this.entries = entries;
    this.low = low;
    this.high = high;
    this.first = first; // nothing before it may be read
  }
}

// What is loaded of one conversation: the run that the reader looks at, and the newest entries.
// They are the same run unless the reader is far back.
export class MessageLog extends Observable {
  #me;
  #shows;
  #uncounted = new Set(); // answers that came erased, and so were never counted
  #loading = { before: false, after: false };
  /** @type {Run | null} */
  shown = null; // the run that the reader looks at; null until something is loaded
  /** @type {Run | null} */
  newest = null;
  /** @type {{seq: number, y: number} | null} */
  reading = null; // what stands where in the window; null at the newest
  version = 0; // of the entries in it

  // read gives a page of the history: {entries, notes, from, to, head, more}.
  // Entries for which shows is false are not kept, but still count for the messages that they answer.
  /** @param {(entry: any) => boolean} shows */
  constructor(read, me, shows = Boolean) {
    super();
    this.read = read;
    this.#me = me;
    this.#shows = shows;
  }

  get entries() {
    return this.shown?.entries ?? [];
  }

  // The number of the newest entry that is loaded.
  get high() {
    return this.newest?.high ?? 0;
  }

  get #runs() {
    return [...new Set([this.shown, this.newest])].filter((run) => run !== null);
  }

  get atNewest() {
    return this.shown === this.newest;
  }

  // Begins with a page of the newest entries, unless newer ones are there.
  begin(page) {
    if (this.newest && this.newest.high >= page.head + Number(this.newest.partial)) return;
    const low = page.from ?? page.entries[0]?.seq ?? page.head + 1;
    const run = new Run(this.#kept(withNotes(page)), low, page.head, !page.more);
    // A page without notes has all changes of its messages, since they came later.
    if (page.from === undefined) for (const entry of page.entries) if (changesMessage(entry)) this.#note(entry, [run]);
    if (this.shown?.partial ? !this.reading : this.atNewest) this.shown = run;
    this.newest = run;
    this.#tell();
  }

  // Takes live entries, in order. The type "skip" stands for omitted entries up to its number.
  append(entries) {
    const run = this.newest;
    const fresh = entries.filter((entry) => entry.seq > this.high);
    if (!run || !fresh.length) return;
    const received = fresh.filter(({ type }) => type !== "skip");
    if (received.length < fresh.length) for (const loaded of this.#runs) loaded.partial = true;
    run.entries.push(...this.#kept(received));
    run.high = fresh.at(-1).seq;
    for (const entry of fresh) if (changesMessage(entry)) this.#note(entry);
    if (fresh.some(({ target }) => target === 1)) for (const loaded of this.#runs) loaded.first = loaded.low < 2; // more history may be shared
    if (run !== this.shown && run.entries.length > 2 * newestMin) this.#cutStart(run, newestMin);
    if (!this.reading) this.#dropUnrendered(run);
    if (run.entries.length > entriesMax) this.#cutAroundReader(run);
    this.#tell();
  }

  /** Adds a message that the server has skipped. */
  insert(message) {
    if (!this.newest?.partial || this.find(message.seq)) return;
    this.newest.entries.splice(indexOf(this.newest.entries, message.seq), 0, message);
    this.#tell();
  }

  #kept(entries) {
    for (const { only, type, seq } of entries) if (only && type === "erased") this.#uncounted.add(seq);
    return entries.filter(this.#shows);
  }

  // Applies a change for which no entry will come.
  amend(change) {
    this.#note(change);
    this.#tell();
  }

  #note(by, runs = this.#runs) {
    const subject = subjectOf(by);
    if (by.type === "redact") this.#uncount(by, runs);
    for (const run of runs) {
      const at = indexOf(run.entries, subject);
      if (run.entries[at]?.seq === subject) run.entries[at] = noted(run.entries[at], by, this.#me);
    }
  }

  // Takes a message that is about to be deleted out of the count of its thread. The deletion of a thread-only answer names
  // that thread, since the conversation's log has none of these answers.
  #uncount({ target: seq, title }, runs) {
    if (this.#uncounted.delete(seq)) return;
    const living = runs.flatMap((run) => run.entries).filter(isLiving);
    const gone = living.find((entry) => entry.seq === seq);
    const root = gone ? threadOf(gone) : title && JSON.parse(title).thread;
    const answers = living.filter((entry) => entry.seq !== seq && threadOf(entry) === root);
    for (const { entries } of runs) {
      const at = indexOf(entries, root);
      if (entries[at]?.seq === root) entries[at] = withoutAnswer(entries[at], answers);
    }
  }

  /** How many messages follow a mark, less those known to be deleted. @param {{seq: number, msg_no: number}} mark */
  countAfter({ seq, msg_no: number }) {
    if (!this.newest) return 0;
    const later = this.newest.entries.filter((entry) => entry.seq > seq && isMessage(entry));
    const unloaded = later.length && this.newest.low > seq + 1 ? later[0].msg_no - 1 - number : 0;
    return unloaded + later.filter(isLiving).length;
  }

  /** The message count at an entry, if it is known. The newest entry may be one that is not kept. @param {number} seq */
  messagesUpTo(seq) {
    return (seq === this.high ? this.newest?.entries.at(-1) : this.find(seq))?.msg_no;
  }

  find(seq) {
    for (const run of [this.shown, this.newest]) {
      const entry = run?.entries[indexOf(run.entries, seq)];
      if (entry?.seq === seq) return entry;
    }
    return undefined;
  }

  async loadOlder() {
    if (!this.shown || this.shown.first) return;
    await this.#extend("before", this.shown.low, (run, page) => {
      run.entries.unshift(...withNotes(page).filter(this.#shows));
      run.low = page.from ?? page.entries[0]?.seq ?? run.low;
      run.first = !page.more;
      if (run.entries.length > entriesMax) this.#cutEnd(run);
    });
  }

  async loadNewer() {
    if (!this.shown || this.atNewest || this.shown.partial) return;
    await this.#extend("after", this.shown.high, (run, page) => {
      run.entries.push(...withNotes(page).filter(this.#shows));
      run.high = page.to ?? page.entries.at(-1)?.seq ?? (this.newest ?? run).low - 1;
      this.#join(run);
      if (run.entries.length > entriesMax) this.#cutStart(run, entriesMax / 2);
    });
  }

  async #extend(side, seq, add) {
    const run = this.shown;
    if (!run || this.#loading[side]) return;
    this.#loading[side] = true;
    try {
      const page = await this.read({ [side]: seq, limit: pageEntries });
      // The page does not adjoin a run that was cut during the request.
      if (run === this.shown && seq === (side === "before" ? run.low : run.high)) add(run, page);
    } finally {
      this.#loading[side] = false; // in the same microtask as `add`, or a render in between would request the page again
    }
    this.#tell(); // also for another run, whose request was left out meanwhile
  }

  // Makes the run around an entry the one that is shown. `early` may give a page that was asked for before.
  async show(seq, early) {
    if (!this.shown || !this.newest) return;
    if (seq >= this.newest.low) this.shown = this.newest;
    else if (this.shown.partial || !(this.shown.low <= seq && seq <= this.shown.high)) {
      let page = early && (await early);
      // The early page is outdated if it is older than the newest entries, or if keys for its unreadable entries may have arrived.
      const current = page?.head >= this.high && !page.entries.some((entry) => entry.unreadable);
      if (!(current && page.from <= seq && seq <= page.to)) page = await this.read({ around: seq, limit: 2 * pageEntries });
      const entries = withNotes(page);
      if (!entries.length) return;
      const run = new Run(entries.filter(this.#shows), page.from ?? entries[0].seq, page.to ?? entries.at(-1).seq, false);
      this.shown = run;
      this.#join(run);
    }
    this.#tell();
  }

  showNewest() {
    if (this.atNewest) return;
    this.shown = this.newest;
    this.#tell();
  }

  // Keeps only what a conversation that is not open needs.
  shrink() {
    this.showNewest();
    if (this.entries.length > newestMin) this.#cutStart(this.newest, newestMin);
  }

  // Takes out what was written up to a moment.
  expire(time) {
    let some = false;
    for (const run of this.#runs) {
      const n = run.entries.findLastIndex((entry) => entry.time <= time) + 1;
      if (!n) continue;
      some = true;
      run.entries.splice(0, n);
      run.low = run.entries[0]?.seq ?? run.high + 1;
      run.first = true;
    }
    if (!some) return;
    if (!this.entries.length) this.shown = this.newest;
    this.#tell();
  }

  // The newest entries as a page, to begin with next time.
  page() {
    if (!this.newest) return null;
    const { entries, high, first } = this.newest;
    const kept = entries.slice(-newestMin);
    return { entries: kept, from: kept[0]?.seq ?? high + 1, head: high, more: !first || kept.length < entries.length };
  }

  // Makes one run of this and the newest one, if they touch.
  #join(run) {
    if (!this.newest || run.high < this.newest.low - 1) return;
    const { entries } = this.newest;
    run.entries.push(...entries.slice(indexOf(entries, run.high + 1)));
    run.high = this.newest.high;
    run.partial = this.newest.partial;
    this.newest = this.shown = run;
  }

  #cutStart(run, keep) {
    run.entries.splice(0, run.entries.length - keep);
    run.low = run.entries[0].seq;
    run.first = false;
  }

  // Counts only messages, so that a burst of reactions cannot push the visible messages out.
  #dropUnrendered(run) {
    let messages = 0;
    const first = run.entries.findLastIndex((entry) => isMessage(entry) && ++messages === followedMax);
    if (first > 0) this.#cutStart(run, run.entries.length - first);
  }

  // A page may stay open for days, at the newest message or anywhere above it.
  #cutAroundReader(run) {
    const below = run.entries.length - indexOf(run.entries, this.reading?.seq || Infinity);
    const keep = below + entriesMax / 4;
    if (keep < run.entries.length) this.#cutStart(run, keep);
    if (run.entries.length > entriesMax) this.#cutEnd(run);
  }

  // The reader goes back: the newest entries become a run of their own.
  #cutEnd(run) {
    if (run === this.newest) {
      const entries = run.entries.slice(-newestMin);
      this.newest = new Run(entries, entries[0].seq, run.high, false);
    }
    run.entries.length = entriesMax / 2;
    run.high = run.entries.at(-1).seq;
  }

  #tell() {
    this.version++;
    this.changed();
  }
}

// Where the first entry with this number, or a later one, is.
export function indexOf(entries, seq) {
  let low = 0;
  let high = entries.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (entries[middle].seq < seq) low = middle + 1;
    else high = middle;
  }
  return low;
}
