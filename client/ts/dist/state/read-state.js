import { isUnconfirmed, receiptsMax } from "./delivery.js";
import { paced } from "./paced.js";
const crowdPause = 10_000; // ms between two marks; thousands of clients react to each entry of a crowded conversation
/** The number of unread messages above which the first one counts as far away. */
export const nearUnreadMax = 200;
/** The user's position in a conversation. It lasts while the timeline is open. */
export class ReadState {
    timeline;
    from;
    /** Whether unread messages are above what the reader sees. They stay unread until the reader returns to them. */
    skipped = false;
    /** Whether opening the conversation has removed its flag "marked as unread". */
    wasFlagged = false;
    #marked = 0;
    #sentAsSeen = new Set();
    #confirmed = 0; // the latest mark that was sent only for its receipt
    #marks = paced((seqs) => this.timeline.client.mark({ conv: this.timeline.id, read: seqs.at(-1) }), () => (this.timeline.crowded && this.timeline.opened ? crowdPause : 0));
    constructor(timeline) {
        this.timeline = timeline;
    }
    /** The sequence number up to which the user has read, or undefined if that is not known. */
    get position() {
        const { head, read } = this.timeline.row;
        return head ? Math.max(read, this.#marked) : undefined;
    }
    /** The number of unread messages. */
    get count() {
        return this.timeline.row.unread;
    }
    /** Whether there may be more unread messages than {@link count}. */
    get more() {
        return false;
    }
    /** Where the unread messages begin now. */
    get unread() {
        return { seq: this.position + 1, count: this.count, ...(this.more && { more: true }) };
    }
    /** Whether the shown messages begin early enough to include the first unread one. */
    get reached() {
        const { log: { shown, high }, row } = this.timeline;
        return !shown || shown.first || shown.low <= this.position + 1 || (!row.unread && !row.answer && row.head >= high);
    }
    /** Whether unread messages that are not loaded may be addressed to the user. */
    get mayBePersonal() {
        const { direct, row: { mentions, answer = 0, read } } = this.timeline;
        return direct || !!mentions || answer > read;
    }
    /** Whether the server has moved the position without a receipt, for example when the user was added. A mark then has an effect. */
    get owesReceipt() {
        const { log, row: { read }, size, me } = this.timeline;
        return read > Math.max(this.#confirmed, this.#marked) && size <= receiptsMax && isUnconfirmed(log, read, me);
    }
    /** Finds where the unread messages begin. The timeline calls it when it first has messages, and again when it has the server's row. */
    locate() {
        const { unread: count, read } = this.timeline.row;
        if (this.#marked || (this.from?.seq === read + 1 && this.from.count === count))
            return;
        this.from = count ? { seq: read + 1, count } : undefined;
    }
    /** Moves the position forward. */
    mark(seq) {
        const { row } = this.timeline;
        if (seq <= row.read && seq > this.#confirmed && this.owesReceipt)
            this.#marks.add([(this.#confirmed = seq)]);
        if (seq <= Math.max(row.read, this.#marked))
            return;
        this.#marked = seq;
        this.recount();
        this.#marks.add([seq]);
    }
    /** Stops counting a message as a mention or reply, although those before it stay unread. After a failure, the next call tries again. */
    markSeen(seq) {
        const { client, id } = this.timeline;
        if (this.#sentAsSeen.has(seq))
            return;
        this.#sentAsSeen.add(seq);
        client.request({ type: "mark_seen", conv: id, target: seq }).catch((error) => error.retry && this.#sentAsSeen.delete(seq));
    }
    /** Tells the inbox what remains unread until the server has the position. Call it after the user's own messages, which must not count. */
    recount() {
        const { id, log, row, inbox } = this.timeline;
        const seq = this.#marked;
        if (seq < row.read)
            return;
        const msg_no = seq === row.head ? row.msg_no : (log.messagesUpTo(seq) ?? row.read_no);
        const counted = row.head > log.high ? msg_no : (log.messagesUpTo(log.high) ?? row.msg_no) - log.countAfter({ seq, msg_no });
        inbox.noteRead({ conv: id, read: seq }, counted);
    }
    /** Marks everything that is loaded as read, because the user has asked for it. */
    markAll() {
        this.from = undefined;
        this.skipped = false;
        this.mark(this.timeline.log.high);
        this.timeline.changed();
    }
    setSkipped(skipped) {
        if (skipped === this.skipped)
            return;
        this.skipped = skipped;
        this.timeline.changed();
    }
    /** Removes the flag "marked as unread". After a failure, it remains. */
    clearFlag() {
        if (!this.timeline.row.marked_unread)
            return;
        this.wasFlagged = true;
        this.timeline.set({ marked_unread: false }).catch(() => { });
        this.timeline.changed();
    }
    /** Passes a delayed mark to the client. */
    flush() {
        this.#marks.flush();
    }
    /** Forgets everything, because the timeline was closed, or a restored server reuses its sequence numbers. */
    reset() {
        this.from = undefined;
        this.skipped = this.wasFlagged = false;
        this.#marked = this.#confirmed = 0;
        this.#sentAsSeen.clear();
    }
}
