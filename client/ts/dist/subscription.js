import { ChatError, errorOf, Rewound } from "./errors.js";
import { serviceTime } from "./ids.js";
import { isPrivate } from "./message.js";
import { jitter, tell } from "./retry.js";
const queueMax = 256; // entries buffered for the iterator
const unopenedMax = 100; // frames of an encrypted conversation that may wait for decryption
const behindMax = 20; // retries after `behind`; the entries may be lost permanently
/**
 * Delivers a conversation's entries without gaps, duplicates or reordering, and resumes automatically after a reconnect.
 * Create one with `Client.subscribe`. Read it with `for await (const entry of subscription)`, which applies backpressure,
 * or with the `entries` callback.
 */
export class Subscription {
    conv;
    options;
    write;
    changed;
    left;
    sealer;
    /** The latest sequence number that the server has reported. */
    head = 0;
    /**
     * The next sequence number that the subscription expects. Without `from`, it is 0 until the server confirms the
     * subscription.
     */
    next;
    /** Why the subscription ended; undefined while it is active. */
    error;
    /**
     * Used by the client after a restore: the last delivered entry, or only a time by which all entries before `next`
     * existed.
     */
    seen;
    /** Used by the client: the number of restores for which the history comparison is pending. */
    doubts = 0;
    state = "closed";
    opening = 0; // identifies the current subscribe request
    started = false; // an entry has arrived since that request
    refusals = 0;
    behind = 0;
    paused = false; // unsubscribed because the queue is full
    queue = [];
    wake = () => { };
    timer;
    turn = Promise.resolve(); // resolves when all received entries are decrypted
    unopened = 0;
    constructor(conv, 
    /** The options that the subscription was created with. */
    options, write, changed, left, sealer) {
        this.conv = conv;
        this.options = options;
        this.write = write;
        this.changed = changed;
        this.left = left;
        this.sealer = sealer;
        this.next = options.from ?? 0;
    }
    /** Whether all entries that the server has reported have been delivered. */
    get current() {
        return this.state === "open" && this.next > this.head && !this.unopened;
    }
    /** Used by the client: whether the subscription expects entries from the server. */
    get listening() {
        return this.state.startsWith("open") && !this.error;
    }
    /** Ends the subscription. */
    close() {
        this.stop(new ChatError("canceled", "the subscription is closed"));
    }
    /**
     * Yields the entries. It returns when the subscription is closed, and throws if it ends with an error. Leaving the loop
     * closes it.
     */
    async *[Symbol.asyncIterator]() {
        try {
            for (;;) {
                const entry = this.queue.shift();
                if (entry) {
                    if (this.paused && this.queue.length <= queueMax / 2) {
                        this.paused = false;
                        this.open();
                    }
                    yield entry;
                }
                else if (this.error) {
                    if (this.error.code === "canceled")
                        return;
                    throw this.error;
                }
                else {
                    await new Promise((resolve) => (this.wake = resolve));
                }
            }
        }
        finally {
            this.close();
        }
    }
    /** Used by the client to subscribe on the server, starting at `next`. */
    open() {
        if (this.state === "ended" || this.paused || this.doubts)
            return;
        clearTimeout(this.timer);
        const opening = ++this.opening;
        this.state = "opening";
        this.started = false;
        const { marks, live } = this.options;
        this.write({ type: "subscribe", conv: this.conv, from: this.next || undefined, marks: !!marks || undefined, live }, (frame) => {
            if (opening === this.opening && this.state === "opening")
                this.opened(frame);
        });
    }
    /** Used by the client to resume or end the subscription after a restore. `common` is the last unchanged entry. */
    settle(common) {
        this.doubts--;
        if (common < this.next - 1)
            this.end(new Rewound(common));
        else
            this.open();
    }
    /** Used by the client when the connection is lost. */
    disconnected() {
        clearTimeout(this.timer);
        if (this.state !== "ended")
            this.state = "closed";
    }
    /** Used by the client to deliver entries that the server pushed. */
    take(entries, head) {
        if (this.state !== "open")
            return; // the entries belong to an earlier subscribe request
        if (this.unopened > unopenedMax) {
            this.state = "closed";
            return void this.turn.then(() => this.open());
        }
        this.head = Math.max(this.head, head);
        const from = this.next;
        const fresh = [];
        let gap = false;
        for (const entry of entries) {
            if (!Number.isSafeInteger(entry.seq))
                throw new TypeError("the server sent an entry without a valid seq");
            if (entry.seq < this.next)
                continue;
            // The first entry after a subscribe may be later than requested, because the user may not read earlier
            // ones.
            if (entry.seq > this.next && this.started) {
                gap = true;
                break;
            }
            this.started = true;
            this.next = entry.seq + 1;
            fresh.push(entry);
        }
        this.hand(fresh, from);
        if (gap)
            this.open();
        this.changed(gap);
    }
    /**
     * Used by the client when the server skips entries. Like an entry, the range must directly follow what was already
     * delivered.
     */
    skip(from, to) {
        if (this.state !== "open" || !(to >= this.next))
            return;
        const gap = from > this.next && this.started;
        if (gap)
            this.open();
        else {
            from = Math.max(from, this.next);
            this.started = true;
            this.next = to + 1;
            this.seen = { time: serviceTime() };
            this.inTurn(() => tell(this.options.skipped, from, to));
        }
        this.changed(gap);
    }
    /** Used by the client to deliver read receipts. */
    takeMarks(marks) {
        tell(this.options.marks, marks);
    }
    /** Used by the client when the server ends the subscription. */
    unsubscribed(frame) {
        if (this.state === "open")
            this.refused(errorOf(frame));
    }
    opened(frame) {
        if (frame.type === "subscribed") {
            this.refusals = this.behind = 0;
            this.state = "open";
            this.head = Math.max(this.head, Number(frame.head) || 0);
            this.next ||= Math.max(Number(frame.from) || 0, this.head + 1);
            this.seen ??= { time: serviceTime() };
            this.changed(false);
            return;
        }
        const error = errorOf(frame);
        if (error.code === "not_found" && this.next > 0)
            this.readRest(error);
        else
            this.refused(error);
    }
    /** Fetches the entry that removed the user, which a subscription that was open at the time would have delivered. */
    readRest(why) {
        const opening = this.opening;
        this.write({ type: "history", conv: this.conv, after: this.next - 1 }, (frame) => {
            if (opening !== this.opening || this.state !== "opening")
                return;
            if (frame.type !== "page")
                return this.refused(errorOf(frame));
            const { entries, more } = frame;
            const from = this.next;
            const fresh = entries.filter((e) => e.seq >= from);
            if (fresh.length)
                this.next = fresh[fresh.length - 1].seq + 1;
            this.hand(fresh, from);
            if (this.paused)
                return; // resumes when the queue has space, after the next subscribe is rejected
            if (more && fresh.length)
                this.readRest(why);
            else
                this.end(why);
        });
    }
    refused(error) {
        if (error.code === "behind")
            this.behind++;
        if (!error.retry || this.behind >= behindMax)
            return this.end(error);
        this.state = "closed";
        this.timer = setTimeout(() => this.open(), Math.max(error.retryAfter, jitter(this.refusals++)));
    }
    hand(entries, from) {
        if (entries.length === 0)
            return;
        this.seen = entries.at(-1);
        this.inTurn((opened) => this.deliver(opened), entries, from);
    }
    /**
     * Runs `work` in order with earlier deliveries. In a private conversation, it waits until the earlier entries are
     * decrypted.
     */
    inTurn(work, entries = [], from = 0) {
        if (!isPrivate(this.conv))
            return work(entries);
        this.unopened++;
        this.turn = this.turn.then(async () => {
            try {
                const opened = this.error ? [] : await (await this.sealer()).unseal(this.conv, entries, from);
                if (!this.error)
                    work(opened);
            }
            catch (error) {
                this.stop(error, this.options.ended);
            }
            this.unopened--;
            this.changed(false);
        });
    }
    deliver(entries) {
        if (this.options.entries) {
            tell(this.options.entries, entries);
            return;
        }
        this.queue.push(...entries);
        this.wake();
        if (this.queue.length >= queueMax && !this.paused && this.state !== "ended") {
            this.paused = true;
            this.state = "closed";
            this.write({ type: "unsubscribe", conv: this.conv }, () => { });
        }
    }
    /** Ends the subscription after all received entries have been delivered. */
    end(error) {
        if (this.state === "ended")
            return;
        this.leave();
        this.inTurn(() => this.stop(error, this.options.ended));
    }
    stop(error, ended) {
        if (this.error)
            return;
        this.error = error;
        if (this.state.startsWith("open"))
            this.write({ type: "unsubscribe", conv: this.conv }, () => { });
        if (this.state !== "ended")
            this.leave();
        this.wake();
        tell(ended, error);
    }
    leave() {
        clearTimeout(this.timer);
        this.state = "ended";
        this.left();
    }
}
