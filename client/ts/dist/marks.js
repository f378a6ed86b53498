const pause = 1000; // minimum interval between requests, in ms
const marksMax = 100; // read positions per request
/** Batches the user's read positions, and sends them at most once per second. */
export class Marks {
    ask;
    waiting = new Map();
    timer;
    last = -pause;
    unanswered = new Set();
    constructor(ask) {
        this.ask = ask;
    }
    add(mark) {
        const old = this.waiting.get(mark.conv);
        const later = (a = 0, b = 0) => Math.max(a, b) || undefined;
        this.waiting.set(mark.conv, {
            ...(!mark.read && old), // a later "delivered" must not make a private "read" public
            ...mark,
            read: later(old?.read, mark.read),
            delivered: later(old?.delivered, mark.delivered),
        });
        this.timer ??= setTimeout(() => this.flush(), Math.max(0, this.last + pause - performance.now()));
    }
    /** Sends the batch immediately, for example before the page is hidden. */
    flush() {
        clearTimeout(this.timer);
        this.timer = undefined;
        const all = [...this.waiting.values()];
        this.waiting.clear();
        while (all.length) {
            const marks = all.splice(0, marksMax);
            this.last = performance.now();
            // Read positions never move backwards, so it is safe to retry a failed one after newer ones.
            const answer = this.ask(marks).finally(() => this.unanswered.delete(answer));
            this.unanswered.add(answer);
            answer.catch((error) => {
                if (error.retry && error.code !== "canceled")
                    for (const mark of marks)
                        this.add(mark);
            });
        }
    }
    /** Sends the batch immediately, and waits until the server has stored all read positions. */
    async stored() {
        this.flush();
        await Promise.all(this.unanswered);
    }
}
