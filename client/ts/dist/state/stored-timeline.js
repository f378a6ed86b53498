import { fromLeader } from "../leader-read.js";
import { isPrivate } from "../message.js";
import { partnerOf } from "../names.js";
import { idleTimer } from "../retry.js";
import { listOf, withReceipts } from "./delivery.js";
import { changesMessage, isLiving, isMessage } from "./entries.js";
import { pageEntries, readPage, readToMessage } from "./history.js";
import { inboxWith } from "./inbox.js";
import { MessageLog } from "./log.js";
import { extendToMessage, isCrowded, isJoinOrLeave, sizeOf } from "./membership.js";
import { Observable } from "./observable.js";
import { newestOf } from "./paced.js";
import { Quotes } from "./quotes.js";
import { routerOf } from "./router.js";
const savePause = 500; // ms
/**
 * What a device has of a conversation or thread, and how it gets there from the server's history and from the offline cache. `LiveTimeline`
 * keeps it up to date.
 */
export class StoredTimeline extends Observable {
    client;
    id;
    log;
    quotes = new Quotes((seq) => this.readPage({ after: seq - 1, limit: 1, view: "messages" }), () => {
        this.maintain();
        this.changed();
    });
    /** The conversation's row in the inbox. Its `head` is 0 while there is none. */
    row = { unread: 0, head: 0, msg_no: 0, read: 0, read_no: 0, time: 0 };
    /** The settings and members, from the server or the cache. */
    info;
    receipts = new Map();
    /** Whether the log comes from the cache, and has not been compared with the server since. */
    cached = false;
    inbox;
    pageSize = pageEntries;
    #restored;
    #owned; // the key of the cached page that this timeline keeps up to date
    #saved = []; // what that page was made of
    #retention = 0; // ms
    #saving;
    #expiry;
    constructor(client, id) {
        super();
        this.client = client;
        this.id = id;
        this.inbox = inboxWith(client, id);
        // Every entry of an encrypted page must be decrypted, and one page fills a screen.
        const read = (query) => this.read({ ...query, limit: this.pageSize * (query.around && !this.private ? 2 : 1) });
        this.log = new MessageLog(read, client.user, (entry) => this.keeps(entry));
    }
    get me() {
        return this.client.user;
    }
    /** Whether the conversation is end-to-end encrypted. */
    get private() {
        return isPrivate(this.id);
    }
    /** The other user of a direct conversation, or "". */
    get other() {
        return partnerOf(this.id, this.me);
    }
    get direct() {
        return !!this.other;
    }
    /** The number of members, or Infinity if it is unknown. */
    get size() {
        const { other } = this;
        if (other)
            return other === this.me ? 1 : 2;
        return sizeOf(this) || Infinity;
    }
    get crowded() {
        return isCrowded(this);
    }
    /** The number of entries that the server has beyond the log. */
    get behind() {
        return this.row.head - this.log.high;
    }
    /** Returns a quoted message, null if it is gone, or undefined while it is being read. */
    quote(seq) {
        return this.log.find(seq) ?? this.quotes.get(seq, this.me);
    }
    /** Reads the settings and members. After a failure, the known ones remain. `opening` says that a new subscription delivers later changes. */
    async loadInfo(opening = false) {
        const again = ({ code }) => code === "timeout" && this.current && this.client.state.phase === "online" && void this.loadInfo();
        await this.#readInfo(opening).catch(again);
        this.maintain();
        this.changed();
    }
    #readInfo = newestOf((opening) => {
        const read = (level) => this.client.info(this.id, { level });
        const { high } = this.log;
        return opening ? fromLeader(read, ({ head }) => head >= high) : read();
    }, (info) => {
        if (JSON.stringify(info) !== JSON.stringify(this.info))
            this.info = info; // a new object makes views render all messages again
        this.#retention = info.retention_ms ?? 0;
    });
    /** Fills in from the cache what the server has not provided yet. */
    restore() {
        return (this.#restored ??= this.readCache().then((page) => {
            this.info ??= page?.info;
            if (!page || this.log.version)
                return;
            this.receipts = withReceipts(this.receipts, page.receipts ?? []);
            this.#retention = page.retention;
            this.begin(page, true);
        }));
    }
    /** The key of the cached page. */
    get key() {
        return this.id;
    }
    /** Returns whether the log keeps an entry. Edits and reactions are applied even if it does not. */
    keeps(entry) {
        return !entry.only && (isMessage(entry) || (entry.type !== "erased" && !changesMessage(entry)));
    }
    /** Called with the entries of each page, as the server sent them. */
    check(_entries) { }
    async readCache() {
        return this.inbox.pages?.get(this.key);
    }
    /** Reads a page for the log. In a crowded conversation, it skips long runs of joins and departures. */
    read(first) {
        const entryAt = async (seq) => (await this.client.history(this.id, { before: seq + 1, limit: 1 })).entries[0];
        return readToMessage(async (query) => {
            const page = await this.readPage(query);
            const onlyJoins = page.more && page.to && page.entries.some(isJoinOrLeave) && !page.entries.some(isMessage);
            return onlyJoins && this.crowded && !query.around ? extendToMessage(page, query.after ? 1 : -1, entryAt) : page;
        }, first);
    }
    async readPage(query) {
        if (this.private)
            await routerOf(this.client).followKeys();
        const page = await readPage(this.client, this.id, query, (entries) => this.check(entries));
        if (this.size === Infinity && page.more && page.entries.some(isJoinOrLeave))
            await this.loadInfo(); // it may be crowded
        return page;
    }
    /** Starts the log from a page of the newest entries, unless it has newer ones. */
    begin(page, cached = false) {
        const { log } = this;
        if (this.cached && page.head > log.high)
            this.receipts = new Map(); // members may have left
        this.cached = cached;
        log.self = this.me;
        // The entries that the log has missed may have changed the quotes and the older messages.
        if (page.head > log.high || log.newest?.partial)
            this.quotes.reset(page.quotes);
        if (page.head > log.high && !log.shown?.partial)
            log.showNewest();
        if (page.head === log.high && !page.more)
            log.expire((page.entries[0]?.time ?? Infinity) - 1); // expiry adds no entry
        log.begin(page);
        this.maintain();
    }
    /** Discards the messages, also those in the cache. */
    clear() {
        this.cached = false;
        this.#saved = [];
        void this.inbox.pages?.delete(this.key);
        this.quotes.reset();
        this.log.clear();
    }
    /** Removes expired messages, and updates the cache soon. Call it after every change. */
    maintain() {
        const { client, log, info, row: { head, last } } = this;
        if (info && info.head >= head)
            this.#retention = info.retention_ms ?? 0;
        else if (last)
            this.#retention = last.expires ? last.expires - last.time : 0;
        const retention = this.#retention;
        if (retention)
            for (const part of [this.quotes, log])
                part.expire(client.now() - retention);
        clearTimeout(this.#expiry);
        if (client.state.phase === "closed")
            return;
        const [oldest] = log.entries;
        if (retention && oldest && this.current)
            this.#expiry = idleTimer(() => this.maintain(), Math.max(oldest.time + retention - client.now(), 100));
        const { pages } = this.inbox;
        if (this.#owned && !this.current) {
            pages?.live.delete(this.#owned);
            pages?.check(this.id);
        }
        this.#owned = this.current ? this.key : undefined;
        if (!pages || !this.#owned)
            return;
        pages.live.add(this.#owned);
        this.#saving ??= setTimeout(() => this.save(), savePause);
    }
    /** Updates the cached page, or deletes it if the log cannot be stored. */
    save() {
        clearTimeout(this.#saving);
        this.#saving = undefined;
        const { log, info, inbox } = this;
        const page = this.#owned && !this.cached && log.page();
        if (!page)
            return;
        const quoted = new Set(page.entries.map(({ target = 0 }) => log.find(target) ?? this.quotes.all.get(target)));
        const quotes = [...quoted].filter((quote) => !!quote && isLiving(quote));
        const parts = [page.head, this.row.head, info, this.receipts, ...page.entries, ...quotes];
        if (parts.length === this.#saved.length && parts.every((part, i) => part === this.#saved[i]))
            return;
        this.#saved = parts;
        const stored = { ...page, info, quotes, receipts: listOf(this.receipts), retention: this.#retention };
        if (log.newest.partial || !inbox.pages?.save(this.key, stored))
            void inbox.pages?.delete(this.key);
    }
}
