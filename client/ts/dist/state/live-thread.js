import { structureOf, threadOf } from "../message.js";
import { idleTimer } from "../retry.js";
import { followThread, threadState } from "../threads.js";
import { isLiving, isMessage } from "./entries.js";
import { LiveTimeline } from "./live-timeline.js";
import { ThreadReadState } from "./thread-read-state.js";
import { userGroupsOf } from "./user-groups.js";
const retryAfter = 3000; // ms
/** Returns what a page of a conversation has of a thread. */
const excerptOf = (page, root) => ({ ...page, entries: page.entries.filter((entry) => entry.seq === root || threadOf(entry) === root), head: 0, more: false });
/** The timeline of a thread: its first message, followed by the replies. */
export class LiveThread extends LiveTimeline {
    of;
    /** The thread's first message, as far as is known. */
    root;
    /** Whether new replies notify the user. */
    following = false;
    reads = new ThreadReadState(this);
    #pagedUpTo = 0; // the server has selected the entries up to here; deleted ones no longer name their thread
    #cachedUpTo = 0; // the page from the cache has all replies up to this entry of the conversation
    /** `of` is any message in the thread. */
    constructor(client, conv, of) {
        super(client, conv);
        this.of = of;
        this.root = of;
        const groups = userGroupsOf(client);
        const involves = (entry) => threadOf(entry) === this.root && (entry.sender === this.me || groups.includeMe(structureOf(entry).mentions));
        this.live.add((entries) => {
            if (!this.following && entries.some(involves))
                this.#setFollowing(true);
        });
    }
    get key() {
        return `${this.id}/${this.root}`;
    }
    /** The inbox does not say which thread a new reply belongs to, so any entry that the cache lacks may be one. */
    get incomplete() {
        return this.cached && this.row.head > this.#cachedUpTo;
    }
    /** What a new reply refers to. A member who joined after the thread began may not see its first message. */
    get target() {
        return this.log.newest?.first && !this.log.find(this.root) ? this.of : this.root;
    }
    async follow(following) {
        await followThread(this.client, this.id, this.of, following);
        this.#setFollowing(following);
    }
    keeps(entry) {
        return entry.seq <= this.#pagedUpTo || (isMessage(entry) && threadOf(entry) === this.root);
    }
    awaits({ target = 0 }) {
        return target === this.root || !!this.log.find(target);
    }
    takeRow(row) {
        const ownChange = row.version !== this.row.version && row.head === this.row.head; // such as unfollowing on another device
        super.takeRow(row);
        this.reads.mark(0);
        if (ownChange && this.subscription)
            void this.#readState(this.log.high);
    }
    /** A thread that is not cached starts from what the cached conversation has of it, so that the user can reply offline. */
    async readCache() {
        const { pages } = this.inbox;
        const conversation = await pages?.get(this.id);
        const message = conversation?.entries.find(({ seq }) => seq === this.of);
        const own = (await pages?.get(`${this.id}/${(message && threadOf(message)) || this.root}`)) ?? (await pages?.threadWith(this.id, this.of));
        const page = own ?? (message && excerptOf(conversation, threadOf(message) || this.of));
        if (!page)
            return undefined;
        // The conversation's page is kept more current, and its count of replies shows whether the thread has grown.
        const root = page.entries.map(threadOf).find(Boolean) ?? this.of;
        const counted = conversation?.entries.find(({ seq }) => seq === root);
        const replies = page.entries.filter((entry) => entry.seq !== root && isLiving(entry)).length;
        const hasAll = counted && (counted.note?.replies ?? 0) === replies;
        this.#cachedUpTo = Math.max(page.head, hasAll ? conversation.head : 0);
        return page;
    }
    read(query) {
        return super.read({ ...query, view: "thread", target: this.of });
    }
    async readNewest() {
        const page = await super.readNewest();
        await this.#readState(page.head);
        return page;
    }
    begin(page, cached) {
        this.root = page.entries.map(threadOf).find(Boolean) ?? this.root;
        this.#pagedUpTo = page.head || Infinity;
        super.begin(page, cached);
    }
    clear() {
        this.reads.reset(); // a restored server reuses sequence numbers
        super.clear();
    }
    /** `head` is the newest entry before the request. After a failure, the known state remains. */
    async #readState(head) {
        const state = await threadState(this.client, this.id, this.of).catch(() => undefined);
        // Without a position, nothing becomes read.
        if (!state)
            return void idleTimer(() => this.subscription && !this.reads.position && void this.#readState(this.log.high), retryAfter);
        this.root = state.thread ?? this.root;
        this.reads.take(state.unread_from ? state.unread_from - 1 : head);
        this.#setFollowing(!!state.following);
    }
    #setFollowing(following) {
        this.following = following;
        this.changed();
    }
}
