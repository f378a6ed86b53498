import { unfiltered } from "./inbox-filter.js";
// A connection can follow 16 filtered lists. Some remain for `Client.follow`.
const filtersMax = 8;
const namedMax = 4; // lists of conversations that are selected by ID
const convsMax = 100; // IDs in one list
const idleMax = 4; // filters that are followed although no inbox uses them
const idleLife = 7 * 86_400_000; // ms
const isConvID = (conv) => /^([\w.:@~+-]{1,64}|d~\S+)$/.test(conv);
/**
 * Decides which lists a client follows for its inboxes. Recently used filters stay followed, also after a restart, so that their rows remain
 * available offline and still lose deleted messages. The whole list replaces all others. It is also the fallback if the server cannot filter.
 */
export class InboxFeeds {
    client;
    owner;
    #lists = new Map(); // by the key of the filter
    #recent;
    #active = [];
    constructor(client, owner, saved) {
        this.client = client;
        this.owner = owner;
        this.#recent = saved;
    }
    /** Whether the whole list is followed. */
    get whole() {
        return this.#lists.has(unfiltered);
    }
    /** Whether all lists have been read. */
    get complete() {
        return this.#lists.size > 0 && [...this.#lists.values()].every(({ status }) => status === "live");
    }
    /** Returns whether some list keeps a conversation's row up to date. */
    has(conv) {
        return [...this.#lists.values()].some(({ feed }) => feed.rows.has(conv));
    }
    /** Returns whether the server has left a conversation out of a filtered list. */
    excludes(key, conv) {
        const list = this.#lists.get(key);
        return list?.status === "live" && !list.feed.rows.has(conv);
    }
    progress(key, { convs }) {
        const named = convs?.filter(isConvID).every((conv) => this.#naming(conv)?.status === "live");
        return this.#lists.get(unfiltered) ?? this.#lists.get(key) ?? { status: named ? "live" : "loading" };
    }
    /** Follows the filters with the given keys, and the rows of `convs`. */
    follow(keys, convs) {
        const { client } = this;
        this.#touch();
        this.#active = keys;
        const idle = this.#recent.filter(({ key, used }) => !keys.includes(key) && used > client.now() - idleLife).sort((a, b) => b.used - a.used);
        const active = keys.map((key) => this.#recent.find((one) => one.key === key) ?? { key, used: 0 });
        const wanted = [...active, ...idle.slice(0, Math.max(0, Math.min(idleMax, filtersMax - keys.length)))];
        const named = [...new Set(convs)].filter(isConvID);
        const tooMany = keys.length > filtersMax || named.length > (namedMax - 1) * convsMax;
        if (this.whole || tooMany || wanted.some(({ key }) => key === unfiltered))
            this.#followWhole();
        else if (client.welcome) {
            this.close((list, key) => !list.named && !wanted.some((one) => one.key === key));
            for (const { key } of wanted)
                this.#open(key);
            this.#followNamed(named);
        }
        else
            return; // filtered lists start with the first connection
        this.#recent = wanted;
    }
    /** Returns the state to cache together with the rows. */
    save() {
        this.#touch();
        if (!this.#lists.size)
            return this.#recent;
        const fallback = this.whole && !this.#recent.some(({ key }) => key === unfiltered) ? [{ key: unfiltered, used: 0 }] : [];
        return [...this.#recent, ...fallback].map(({ key, used }) => {
            const feed = this.#lists.get(key)?.feed;
            const rows = feed && key !== unfiltered ? [...feed.rows.values()] : undefined;
            return { key, used, token: feed?.token, convs: rows?.filter((row) => !row.deleted).map(({ conv }) => conv) };
        });
    }
    close(which = () => true) {
        for (const [key, list] of this.#lists)
            if (which(list, key) && this.#lists.delete(key))
                list.feed.close();
    }
    #touch() {
        for (const one of this.#recent)
            if (this.#active.includes(one.key))
                one.used = this.client.now();
    }
    #naming(conv) {
        return [...this.#lists.values()].find(({ named }) => named?.includes(conv));
    }
    #followWhole() {
        this.close((_, key) => key !== unfiltered);
        this.#open(unfiltered);
    }
    /** Adds a list for the conversations that have none. If that makes too many lists, it replaces them all. */
    #followNamed(convs) {
        let missing = convs.filter((conv) => !this.#naming(conv));
        if ([...this.#lists.values()].filter(({ named }) => named).length + missing.length / convsMax > namedMax) {
            this.close(({ named }) => named);
            missing = convs;
        }
        for (let i = 0; i < missing.length; i += convsMax)
            this.#open(JSON.stringify({ convs: missing.slice(i, i + convsMax) }));
    }
    #open(key) {
        if (this.#lists.has(key))
            return;
        const { owner } = this;
        const filter = key === unfiltered ? undefined : JSON.parse(key);
        const { token, convs } = this.#recent.find((one) => one.key === key) ?? {};
        const settle = (status, error) => {
            Object.assign(list, { status, error });
            if (error && filter && this.client.state.phase === "online")
                this.#followWhole();
            owner.settle();
        };
        const feed = this.client.follow({
            ...(filter ? { filter } : owner.prefetch),
            ...(token && { token, rows: convs?.flatMap((conv) => owner.rows.get(conv) ?? []) ?? owner.rows.values() }),
            changed: (rows, pages) => owner.take(rows, pages),
            excluded: () => owner.settle(),
            synchronized: () => settle("live"),
            failed: (error) => settle("failed", error),
        });
        const list = { feed, status: "loading", named: filter?.convs };
        this.#lists.set(key, list);
    }
}
