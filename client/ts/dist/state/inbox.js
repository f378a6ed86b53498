import { isMember } from "./cached-pages.js";
import { errorIn, keyOf, matches } from "./inbox-filter.js";
import { inboxRowsOf, inOrder } from "./inbox-rows.js";
import { perClient, reuse, Store } from "./store.js";
/** Returns whether a row belongs in the inbox. Blocking or muting someone creates an empty direct conversation, which does not. */
export const isListed = (row) => isMember(row) && !row.hidden && (row.msg_no > 0 || row.kind !== "direct");
const inboxesOf = /* @__PURE__ */ perClient(() => new Map());
/**
 * Returns the inbox of a client, or the part of it that matches a filter. Equal filters give the same object, which loads when it gets its
 * first subscriber. With up to eight filters, only the matching rows are downloaded.
 *
 * @example
 * ```ts
 * const tickets = inboxOf(chat, { data: { status: "open" } });
 * ```
 */
export const inboxOf = (client, filter) => {
    const [all, key] = [inboxesOf(client), keyOf(filter ?? {})];
    if (!all.has(key))
        all.set(key, new Inbox(client, JSON.parse(key)));
    return all.get(key);
};
/** Returns an inbox that has the row of a conversation. It is the whole inbox only if that is already in use. */
export const inboxWith = (client, conv) => inboxOf(client, inboxOf(client).running ? {} : { convs: [conv] });
/** The user's live conversation list, with unread counts, last messages and custom data. Get it from {@link inboxOf}. */
export class Inbox {
    client;
    /** Used by timelines: the cached messages, if the client has a cache. The inbox keeps them up to date. */
    pages;
    /** @internal The entries to request together with the list, for {@link watchAll}. */
    prefetch = {};
    #store = new Store({ status: "loading", rows: [], unread: 0 }, () => this.#run());
    #source;
    #filter;
    #watchers = new Set();
    constructor(client, filter = {}) {
        this.client = client;
        this.#filter = filter;
        this.#source = inboxRowsOf(client);
        this.pages = this.#source.pages;
    }
    /** @internal Whether the inbox has subscribers. */
    get running() {
        return this.#store.running;
    }
    /** Returns the current state. The result is the same object until the inbox changes. */
    getSnapshot = () => this.#store.snapshot;
    /** Calls `listener` after every change, and returns a function that removes it. The inbox stops when its last listener is removed. */
    subscribe = (listener) => this.#store.subscribe(listener);
    /** Returns the row of a conversation, even if it is hidden. */
    row(conv) {
        return this.#source.shown.get(conv);
    }
    /** Changes the user's settings for a conversation, for example to pin, mute or archive it. */
    async update(conv, settings) {
        if (settings.marked_unread)
            await this.client.marksStored(); // a later read position would clear the flag
        const version = this.#source.rows.get(conv)?.version;
        await this.client.http("PATCH", `/v1/feed/${encodeURIComponent(conv)}`, settings);
        const row = this.#source.rows.get(conv);
        if (row && row.version === version)
            this.#source.take([{ ...row, ...settings }]); // a newer row may have a later choice
    }
    /** @internal Like `subscribe`, but names the conversations whose rows have changed. The first call follows the reading of the cache. */
    watchAll(watcher) {
        this.#watchers.add(watcher);
        const unsubscribe = this.subscribe(() => { });
        return () => {
            this.#watchers.delete(watcher);
            unsubscribe();
        };
    }
    /** @internal Shows a read position before the server has it, also after a restart. `counted` messages are known not to be unread. */
    noteRead(mark, counted = 0) {
        this.#source.noteRead(mark, counted);
    }
    #run() {
        const [filter, key, error] = [this.#filter, keyOf(this.#filter), errorIn(this.#filter)];
        if (error) {
            this.#store.publish({ status: "failed", rows: [], unread: 0, error });
            return [];
        }
        const changed = (convs, pages) => {
            const own = filter.convs?.filter((conv) => convs.includes(conv)) ?? convs;
            this.#publish(key, own.length > 0);
            for (const watcher of [...this.#watchers])
                watcher(own, pages);
        };
        Object.assign(this.#source.prefetch, this.prefetch);
        return [this.#source.add({ key, filter, changed })];
    }
    /** `touched` says that `row` may return something new, even if the listed rows are the same. */
    #publish(key, touched) {
        const [{ shown, feeds }, filter, old, { state }] = [this.#source, this.#filter, this.getSnapshot(), this.client];
        const candidates = filter.convs ? [...new Set(filter.convs)].flatMap((conv) => shown.get(conv) ?? []) : [...shown.values()];
        const rows = reuse(old.rows, candidates.filter((row) => isListed(row) && matches(filter, row) && !feeds?.excludes(key, row.conv)).sort(inOrder));
        let { status = "loading", error } = state.phase === "stopped" ? { status: "failed", error: state.error } : (feeds?.progress(key, filter) ?? {});
        if (status === "loading" && feeds)
            ({ status, error } = old); // another list may be taking over
        if (!touched && rows === old.rows && status === old.status && error === old.error)
            return;
        this.#store.publish({ status, rows, unread: rows.reduce((sum, row) => sum + row.unread, 0), ...(status === "failed" && { error }) });
    }
}
