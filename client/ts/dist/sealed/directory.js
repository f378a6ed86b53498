// Reads the logs of keys from the service, and follows those of users.
import { ChatError } from "../errors.js";
import { jitter } from "../retry.js";
import { queue } from "./secret.js";
import { UserLog } from "./userlog.js";
const logsMax = 200; // of one request
const patience = 60_000;
export const isLogged = ({ type }) => ["created", "key", "member_added", "member_removed", "role_changed"].includes(type);
/** Gives what pauses between tries, and throws after a minute. A log that cannot be had is not a wrong log. */
export function patiently(what) {
    const until = performance.now() + patience;
    let tries = 0;
    return async () => {
        if (performance.now() > until)
            throw new ChatError("unavailable", `timed out waiting for the server to return ${what}`);
        await new Promise((again) => setTimeout(again, jitter(Math.min(tries++, 3))));
    };
}
/** What the service has given of one log, checked or not. */
export class Source {
    conv;
    entries = [];
    boxes = new Map();
    /** Up to here no entry is missing. 0 for a log that does not exist. */
    head = 0;
    /** When it was last read to its end, by performance.now; below 0 for never. */
    readAt = -1;
    /** How many entries were judged. */
    taken = 0;
    inTurn = queue();
    constructor(conv) {
        this.conv = conv;
    }
    get last() {
        return this.entries.at(-1)?.seq ?? 0;
    }
    /** Reports whether the answer had anything new. */
    add({ entries = [], boxes = [], head = 0, more }) {
        const was = this.last;
        for (const entry of entries)
            if (entry.seq > this.last && isLogged(entry))
                this.entries.push(entry);
        for (const box of boxes)
            if (box.seq > was)
                this.boxes.set(box.seq, [...(this.boxes.get(box.seq) ?? []), box]);
        this.head = Math.max(this.head, this.last, more ? 0 : head);
        if (!more)
            this.readAt = performance.now();
        return this.last > was;
    }
}
export class Directory {
    read;
    events;
    users = new Map();
    constructor(read, events = {}) {
        this.read = read;
        this.events = events;
    }
    /** The log of a user as far as it has been read. */
    log = (user) => this.of(user)[0];
    source(user) {
        return this.of(user)[1];
    }
    /** Reads the logs of users to their ends, but for those that were read within some ms. `along` is fetched with them. */
    async readUsers(users, within = 0, along = []) {
        const all = [...new Set(users)];
        const old = all.map((user) => this.source(user)).filter(({ readAt }) => readAt < 0 || performance.now() - readAt >= within);
        await this.fetch([...along, ...old]);
        await Promise.all(all.map((user) => this.advance(...this.of(user))));
    }
    async fetch(sources) {
        const batches = Array.from({ length: Math.ceil(sources.length / logsMax) }, (_, i) => sources.slice(i * logsMax, (i + 1) * logsMax));
        await Promise.all(batches.map((batch) => this.fetchBatch(batch)));
    }
    async fetchBatch(sources) {
        const pause = patiently("the conversation's keys");
        while (sources.length) {
            const { logs } = await this.read(sources.map(({ conv, last }) => ({ conv, after: last })));
            let progress = false;
            sources = sources.filter((source, i) => {
                const log = logs[i];
                if (log?.conv !== source.conv || (log.code && log.code !== "not_found"))
                    return true;
                progress = source.add(log) || progress;
                return log.more;
            });
            if (sources.length && !progress)
                await pause();
        }
    }
    advance(log, source) {
        return source.inTurn(async () => {
            const fresh = source.entries.slice(source.taken);
            if (!fresh.length)
                return;
            await this.events.growing?.(log);
            for (const entry of fresh) {
                if (entry.type === "key")
                    await log.add(entry, source.boxes.get(entry.seq));
                source.taken++;
            }
            await this.events.grown?.(log);
        });
    }
    of(user) {
        if (!this.users.has(user))
            this.users.set(user, [new UserLog(user), new Source(`d~${user}`)]);
        return this.users.get(user);
    }
}
