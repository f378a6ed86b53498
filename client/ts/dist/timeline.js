import { applyToNote, contentOf } from "./content.js";
import { asChatError, Rewound } from "./errors.js";
import { structureOf, threadOf, writtenAt } from "./message.js";
import { ownReactions } from "./reactions.js";
import { tell } from "./retry.js";
import { streamTimeout } from "./stream.js";
const pageEntries = 50;
const keptMin = 1000; // messages that a timeline keeps before new messages displace the oldest ones
const loading = { status: "loading", messages: [], hasOlder: false, loadingOlder: false };
const timelines = new WeakMap();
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
export function timelineOf(client, conv) {
    const all = timelines.get(client) ?? new Map();
    const timeline = all.get(conv) ?? new Timeline(client, conv);
    timelines.set(client, all.set(conv, timeline));
    return timeline;
}
/**
 * A live list of a conversation's messages, with edits, deletions and reactions applied. It omits thread-only replies and entries that are not messages. While
 * it has subscribers, it uses the client's one subscription to the conversation. Get one from {@link timelineOf}.
 */
export class Timeline {
    client;
    conv;
    listeners = new Set();
    state = loading;
    generation = 0; // identifies the current load
    window;
    subscription;
    older; // the pending page may not reflect the entries that arrive meanwhile
    kept = keptMin;
    uncounted = new Set(); // thread-only replies that were already deleted when they arrived
    active = false;
    interruption;
    constructor(client, conv) {
        this.client = client;
        this.conv = conv;
    }
    /** Returns the current state. The result is the same object until the timeline changes. */
    getSnapshot = () => this.state;
    /** Calls `listener` after every change, and returns a function that removes it. The timeline stops when its last listener is removed. */
    subscribe = (listener) => {
        const own = () => listener(); // the same function may subscribe twice
        this.listeners.add(own);
        if (!this.active)
            void this.load();
        return () => {
            this.listeners.delete(own);
            // React unsubscribes and subscribes again in one step, which must not cause a reload.
            queueMicrotask(() => {
                if (this.listeners.size === 0)
                    this.reset();
            });
        };
    };
    /** Adds a page of earlier messages. Concurrent calls share one request. If the request fails, the promise rejects and the timeline stays live. */
    loadOlder = () => {
        if (!this.older && this.window?.hasOlder) {
            this.older = { done: this.extend(this.window), arrived: [] };
            this.publish();
        }
        return this.older?.done ?? Promise.resolve();
    };
    /** Discards the messages and loads the latest ones again. Use it to recover from the status `failed`. */
    reload = () => {
        if (this.active)
            void this.load();
    };
    reset() {
        this.generation++;
        this.subscription?.close();
        clearTimeout(this.interruption);
        this.uncounted.clear();
        this.window = this.subscription = this.older = undefined;
        this.active = false;
        this.kept = keptMin;
        this.state = loading;
    }
    async load() {
        const changed = this.state !== loading;
        this.reset();
        this.active = true;
        const { generation } = this;
        if (changed)
            this.notify();
        try {
            const window = await this.read();
            if (generation !== this.generation)
                return;
            this.window = window;
            this.subscription = this.client.subscribe(this.conv, {
                from: window.head + 1,
                entries: (entries) => this.take(window, entries),
                ended: (error) => (error instanceof Rewound ? this.reload() : this.publish(error)),
            });
            this.publish();
        }
        catch (cause) {
            if (generation !== this.generation)
                return;
            const error = asChatError(cause, "internal", "cannot load the timeline");
            if (error.code === "timeout")
                this.reload(); // the client is offline, and the next request waits for it to reconnect
            else
                this.publish(error);
        }
    }
    async extend(window) {
        try {
            const { items, low, hasOlder } = await this.read(window.low);
            if (window !== this.window)
                return;
            Object.assign(window, { items: [...items, ...window.items], low, hasOlder });
            this.kept = Math.max(this.kept, window.items.length + pageEntries);
            for (const entry of this.older.arrived)
                this.annotate(window, entry);
        }
        finally {
            if (window === this.window) {
                this.older = undefined;
                this.publish();
            }
        }
    }
    /** Reads pages backward until it finds a message or the beginning of the history. */
    async read(before) {
        for (let head = 0;;) {
            const page = await this.client.history(this.conv, { view: "timeline", limit: pageEntries, before });
            const low = page.from ?? page.entries[0]?.seq ?? 0;
            const hasOlder = page.more && low > 1 && low !== before;
            const items = await Promise.all(page.entries.filter(isMessage).map((entry) => this.itemOf(entry, page)));
            head ||= page.head;
            if (items.length || !hasOlder)
                return { items, low, head, hasOlder };
            before = low;
        }
    }
    async itemOf(entry, page) {
        let note = page.notes?.find(({ seq }) => seq === entry.seq) ?? { seq: entry.seq };
        if (note.edit && !note.text) {
            // The edit did not fit into the page.
            const [edit] = (await this.client.history(this.conv, { after: note.edit - 1, limit: 1 })).entries;
            if (edit?.seq === note.edit)
                note = applyToNote(note, edit, "");
        }
        return { entry, note, asOf: page.head, thread: threadOf(entry) };
    }
    take(window, entries) {
        this.older?.arrived.push(...entries);
        for (const entry of entries) {
            this.annotate(window, entry);
            if (!isMessage(entry))
                continue;
            if (!entry.only)
                window.items.push({ entry, note: { seq: entry.seq }, asOf: entry.seq, thread: threadOf(entry) });
            else if (entry.type === "erased")
                this.uncounted.add(entry.seq);
        }
        if (window.items.length > this.kept && !this.older) {
            const items = window.items.slice(-this.kept);
            Object.assign(window, { items, low: items[0].entry.seq, hasOlder: true });
        }
        this.publish();
    }
    /** Applies an entry to the messages that it changes, unless they already reflect it. */
    annotate({ items }, entry) {
        if (!entry.target)
            return;
        const find = (seq) => items.find((item) => item.entry.seq === seq);
        const change = (item, next) => {
            if (item && item.asOf < entry.seq)
                Object.assign(item, { note: next(item.note), asOf: entry.seq, view: undefined });
        };
        if (entry.type === "redact" && !this.uncounted.delete(entry.target)) {
            // The deletion of a thread-only reply names its thread, because the timeline does not have that reply.
            const root = find(entry.target)?.thread ?? structureOf({ ...entry, type: "message" }).thread;
            change(find(root), (note) => ({ ...note, replies: Math.max(0, (note.replies ?? 0) - 1) }));
        }
        change(find(threadOf(entry) || entry.target), (note) => applyToNote(note, entry, this.client.welcome?.user ?? ""));
    }
    publish(error = this.state.error) {
        const now = this.client.now();
        let next = Infinity; // when the next streamed message becomes interrupted
        const messages = (this.window?.items ?? []).map((item) => {
            const view = (item.view ??= viewOf(item));
            if (!view.more || view.interrupted)
                return view;
            if (now >= view.updated + streamTimeout)
                return (item.view = { ...view, interrupted: true });
            next = Math.min(next, view.updated + streamTimeout);
            return view;
        });
        clearTimeout(this.interruption);
        if (next !== Infinity)
            this.interruption = setTimeout(() => this.publish(), next - now);
        const old = this.state.messages;
        const same = messages.length === old.length && messages.every((message, i) => message === old[i]);
        this.state = { status: error ? "failed" : "live", messages: same ? old : messages, hasOlder: !!this.window?.hasOlder, loadingOlder: !!this.older, error };
        this.notify();
    }
    notify() {
        for (const listener of [...this.listeners])
            tell(listener);
    }
}
function isMessage({ type, was }) {
    return type === "message" || (type === "erased" && was === "message");
}
function viewOf({ entry, note }) {
    const content = contentOf(entry, note);
    const { seq, id, sender, target } = entry;
    const { reactions = [], own, replies = 0 } = note;
    const mine = { own: own || undefined, ownReactions: ownReactions(note) };
    const sent = content.deleted ? { attachments: [] } : { attachments: structureOf(entry).attachments ?? [], entry };
    return { seq, id, sender, time: writtenAt(entry), target, ...content, ...sent, reactions, ...mine, replies, interrupted: false };
}
