import { caches } from "./cache.js";
import { CachedPages, isMember } from "./cached-pages.js";
import { onConnected, perClient, reuse, Store } from "./store.js";
const key = "inbox";
const cachedRowsMax = 1000;
const savePause = 250; // ms
/** Returns whether a row belongs in the inbox. Blocking or muting someone creates an empty direct conversation, which does not. */
export const isListed = (row) => isMember(row) && !row.hidden && (row.msg_no > 0 || row.kind !== "direct");
const inOrder = (a, b) => Number(!!b.pinned) - Number(!!a.pinned) || b.time - a.time || (a.conv < b.conv ? -1 : 1);
/** Returns the inbox of a client. Every call returns the same object, which loads when it gets its first subscriber. */
export const inboxOf = /* @__PURE__ */ perClient((client) => new Inbox(client));
/** The user's live conversation list, with unread counts, last messages and custom data. Get it from {@link inboxOf}. */
export class Inbox {
    client;
    /** Used by timelines: the cached messages, if the client has a cache. The inbox keeps them up to date. */
    pages;
    #store = new Store({ status: "loading", rows: [], unread: 0 }, () => this.#run());
    #cache;
    #feed;
    #rows = new Map();
    #marks = new Map(); // read positions that the rows do not reflect yet
    #asRead = new WeakMap();
    #cachedToken;
    #generation = 0; // identifies the current run
    #expiry;
    #saving;
    constructor(client) {
        this.client = client;
        this.#cache = caches.get(client);
        this.pages = this.#cache && new CachedPages(client, this.#cache, (conv) => this.row(conv));
    }
    /** Returns the current state. The result is the same object until the inbox changes. */
    getSnapshot = () => this.#store.snapshot;
    /** Calls `listener` after every change, and returns a function that removes it. The inbox stops when its last listener is removed. */
    subscribe = (listener) => this.#store.subscribe(listener);
    /** Returns the row of a conversation, even if it is hidden. */
    row(conv) {
        return this.#rows.get(conv);
    }
    #run() {
        const { client } = this;
        void this.#load();
        const restart = () => {
            this.#end();
            this.#publish("loading");
            queueMicrotask(() => this.#store.running && void this.#load());
        };
        const stop = () => {
            if (this.#saving !== undefined)
                this.#save();
            this.#end();
        };
        const failed = client.on("state", ({ phase, error }) => phase === "stopped" && this.#publish("failed", error));
        const marked = client.on("marked", (mark) => this.#note(mark));
        return [onConnected(client, () => this.#feed || void this.#load()), client.on("restored", restart), failed, marked, stop];
    }
    /** Shows the cached rows. The feed starts only on a connection, because only then is it known whether those rows are from this cluster. */
    async #load() {
        const generation = ++this.#generation;
        const connected = !!this.client.welcome;
        const cached = (await this.#cache?.get(key));
        if (generation !== this.#generation)
            return;
        this.#rows = new Map(cached?.rows.map((row) => [row.conv, row]));
        this.#cachedToken = cached?.token;
        for (const mark of cached?.marks ?? []) {
            if (connected)
                this.client.mark(mark);
            else
                this.#note(mark);
        }
        if (connected)
            this.#follow(cached?.token ? cached : undefined);
        const { phase, error } = this.client.state;
        if (phase === "stopped")
            this.#publish("failed", error);
        else
            this.#publish("loading");
    }
    #follow(cached) {
        const feed = this.client.follow({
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
    #note(mark) {
        if (!mark.read || mark.read <= (this.#marks.get(mark.conv)?.read ?? 0))
            return;
        this.#marks.set(mark.conv, mark);
        this.#publish();
        if (this.#rows.has(mark.conv))
            this.#saveSoon();
    }
    #withMark(row) {
        const read = this.#marks.get(row.conv)?.read ?? 0;
        if (read <= row.read)
            this.#marks.delete(row.conv);
        if (read <= row.read || !row.unread || read < (row.last?.seq ?? row.head))
            return row;
        if (!this.#asRead.has(row))
            this.#asRead.set(row, { ...row, unread: 0, mentions: undefined, mentioned: undefined });
        return this.#asRead.get(row);
    }
    #end() {
        this.#marks.clear();
        this.#generation++;
        this.#feed?.close();
        clearTimeout(this.#expiry);
        clearTimeout(this.#saving);
        this.#feed = this.#saving = undefined;
        this.#rows = new Map();
    }
    #publish(status = this.getSnapshot().status, error = this.getSnapshot().error) {
        this.#expire();
        const rows = reuse(this.getSnapshot().rows, [...this.#rows.values()].filter(isListed).map((row) => this.#withMark(row)).sort(inOrder));
        this.#store.publish({ status, rows, unread: rows.reduce((sum, row) => sum + row.unread, 0), ...(status === "failed" && { error }) });
    }
    /** Removes the last messages that have expired, and repeats when the next one does. */
    #expire() {
        const now = this.client.now();
        let next = Infinity;
        for (const row of this.#rows.values()) {
            const expires = row.last?.expires ?? Infinity;
            if (expires > now)
                next = Math.min(next, expires);
            else {
                this.#rows.set(row.conv, { ...row, last: undefined });
                this.pages?.check(row.conv);
                this.#saveSoon();
            }
        }
        clearTimeout(this.#expiry);
        if (next < Infinity && this.#store.running)
            this.#expiry = setTimeout(() => this.#publish(), Math.min(next - now, 2 ** 30));
    }
    #saveSoon() {
        if (this.#cache)
            this.#saving ??= setTimeout(() => this.#save(), savePause);
    }
    #save() {
        clearTimeout(this.#saving);
        this.#saving = undefined;
        const rows = [...this.#rows.values()].filter(isMember).sort(inOrder);
        const token = rows.length <= cachedRowsMax ? (this.#feed?.token ?? this.#cachedToken) : undefined;
        const marks = rows.flatMap(({ conv }) => this.#marks.get(conv) ?? []);
        void this.#cache.set(key, { rows: rows.slice(0, cachedRowsMax), marks, token });
    }
}
