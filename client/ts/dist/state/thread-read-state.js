import { markThread } from "../threads.js";
import { isLiving } from "./entries.js";
import { ReadState } from "./read-state.js";
/** The user's position in a thread. The server reports only the first unread reply, and only if the user follows the thread. */
export class ThreadReadState extends ReadState {
    #stored;
    #seen = 0;
    #reported = 0;
    get position() {
        return this.#stored && Math.max(this.#stored, this.#seen);
    }
    get count() {
        const { log, me } = this.timeline;
        const read = this.position ?? Infinity;
        return log.newest?.entries.filter((entry) => entry.seq > read && isLiving(entry) && entry.sender !== me).length ?? 0;
    }
    get more() {
        const { newest } = this.timeline.log;
        return !!newest && !newest.first && newest.low > this.position + 1;
    }
    get mayBePersonal() {
        return true;
    }
    get owesReceipt() {
        return false;
    }
    /** Takes the server's position. */
    take(position) {
        this.#stored = position;
    }
    locate() {
        if (this.count)
            this.from ??= this.unread;
    }
    /** The position is sent once the inbox shows unread replies. */
    mark(seq) {
        const { client, id, of, log, row } = this.timeline;
        const lastReply = seq > 0 && seq === log.high ? log.newest?.entries.at(-1)?.seq : undefined; // other entries must not cause requests
        this.#seen = Math.max(this.#seen, lastReply ?? seq);
        if (this.#seen <= this.#reported || !row.answer)
            return;
        this.#reported = this.#seen;
        markThread(client, id, this.#seen, of).catch(() => (this.#reported = 0));
    }
    /** A thread counts once, however many of its replies are unread. */
    markSeen() { }
    /** The flag belongs to the conversation. */
    clearFlag() { }
    reset() {
        super.reset();
        this.#stored = undefined;
        this.#seen = this.#reported = 0;
    }
}
