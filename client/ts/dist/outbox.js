import { ChatError, errorOf } from "./errors.js";
import { isOtherCluster, newID, serviceTime, timelessID } from "./ids.js";
import { checkMessage, conversationOf, isPrivate } from "./message.js";
import { closedOwners, holdOwner } from "./owner.js";
import { jitter, mayBeDone, pauseAfter, withTimeout } from "./retry.js";
const unackedMax = 32; // the server's limit per conversation
const waitingMax = 10_000;
const optionalFields = [
    "conv", "to", "content_type", "after", "only", "everyone", "forward", "preview", "data", "more", "target", "mentions", "attachments", "files",
    "buttons", "click", "inline", "poll",
];
const storageWithin = 5000; // ms; a storage that hangs must not block sending
export const prefix = "outbox/";
/**
 * Sends messages in the order of the calls. A message keeps its ID across retries, so it is stored only once, and its
 * `after` field references the previous unacknowledged message. After a temporary error, a conversation waits for all
 * outstanding responses and then resumes at the first failed message.
 *
 * If there is a storage, each message is saved before it is sent, and stays there until it is acknowledged or discarded.
 * The next page load takes over the messages that a closed page left behind.
 */
export class Outbox {
    write;
    changed;
    storage;
    within;
    sealer;
    cluster;
    discarded;
    storeDecrypted;
    uploads = false; // whether messages may have files
    lanes = new Map();
    failed = [];
    online = false;
    loaded = false;
    user = "";
    owner = newID();
    release;
    error; // why new messages are rejected
    deadline;
    constructor(write, changed, storage, within, // send timeout in ms
    sealer, cluster, discarded, storeDecrypted) {
        this.write = write;
        this.changed = changed;
        this.storage = storage;
        this.within = within;
        this.sealer = sealer;
        this.cluster = cluster;
        this.discarded = discarded;
        this.storeDecrypted = storeDecrypted;
    }
    /** Claims the stored messages of this outbox, so that no other tab takes them over. */
    start() {
        if (this.storage)
            this.release ??= holdOwner(this.owner);
    }
    /** Called when the client is stopped. */
    pause() { }
    /** Returns the unsent and failed messages in the order of the calls. */
    list(conv) {
        const items = [...this.waiting(), ...this.failed].sort((a, b) => (a.key < b.key ? -1 : 1));
        return items.map((i) => i.message).filter((m) => conv === undefined || conversationOf(m, this.user) === conv);
    }
    /** Whether messages outlast a permanent connection error. */
    get durable() {
        return !!this.storage;
    }
    /** Whether any message is waiting to be acknowledged. */
    get sending() {
        return this.waiting().length > 0;
    }
    send(message) {
        checkMessage(message);
        if (this.error)
            throw this.error;
        if ((message.uploads ?? message.files)?.length && !this.uploads)
            throw new ChatError("invalid", "sending files requires createClient");
        if (this.waiting().length >= waitingMax)
            throw new ChatError("busy", `too many unsent messages (limit: ${waitingMax})`);
        const outgoing = { id: message.id ?? newID(), text: message.text, time: serviceTime(), state: "waiting", cluster: message.cluster };
        for (const name of optionalFields) {
            const value = message[name];
            if (Array.isArray(value) ? value.length : value)
                Object.assign(outgoing, { [name]: value });
        }
        if (message.uploads?.length)
            Object.assign(outgoing, { uploads: message.uploads, background: message.background });
        const item = this.item(prefix + newID(), outgoing, message.id === undefined);
        const answer = new Promise((resolve, reject) => Object.assign(item, { resolve, reject }));
        answer.catch(() => { }); // avoid an unhandled rejection if the caller uses outbox events instead
        this.push(item);
        this.changed(outgoing);
        this.store(item);
        if (!this.online)
            this.expire();
        return answer;
    }
    /** Resends a failed message, after all messages that are already waiting. */
    retry(id) {
        const item = this.takeFailed(id);
        if (!item)
            return;
        // A message that may have been stored keeps its ID. Any other needs a new ID, because the server remembers
        // the rejection.
        const again = item.message.error?.code === "timeout" ? id : newID();
        const { error: _, ...message } = item.message;
        const next = this.item(prefix + newID(), { ...message, id: again, time: serviceTime(), state: "waiting" }, true);
        next.doubt = again === id;
        this.push(next);
        this.discarded(item.message);
        this.changed(next.message);
        this.store(next);
        this.unstore(item);
    }
    /** Removes a message that has failed or has not been transmitted yet. Returns whether it did. */
    discard(id) {
        const item = this.takeFailed(id) ?? this.waiting().find((i) => i.message.id === id && !i.wired && !i.doubt);
        if (!item)
            return false;
        if (item.message.state === "waiting")
            this.remove(item);
        this.unstore(item);
        item.reject(new ChatError("canceled", "the message was discarded"));
        this.discarded(item.message);
        this.fill(this.lane(item.message)); // later messages may have waited for its files
        return true;
    }
    /** Assigns the outbox to a user, and takes over that user's stored messages from closed tabs. */
    async load(user) {
        const first = this.user !== user;
        this.user = user;
        if (first)
            this.regroup(this.waiting());
        const rows = (this.storage ? await withTimeout(this.storage.list(prefix), storageWithin, "reading").catch(() => []) : []);
        const others = rows.filter(([, row]) => row.user === user && row.owner !== this.owner);
        const closed = await closedOwners(new Set(others.map(([, row]) => row.owner)));
        if (this.error)
            return;
        const known = new Set([...this.waiting(), ...this.failed].map((i) => i.key));
        for (const [key, row] of others)
            if (closed.has(row.owner) && !known.has(key))
                this.adopt(key, row);
        if (!this.loaded)
            this.regroup(this.waiting().sort((a, b) => (a.key < b.key ? -1 : 1)));
        for (const item of this.waiting())
            if (!item.stored || item.message.cluster === undefined)
                this.store(item);
        this.loaded = true;
        this.fillAll();
    }
    adopt(key, { message, untried }) {
        const item = this.item(key, message, false);
        item.doubt = !untried;
        item.until -= Math.max(0, serviceTime() - message.time);
        const { error } = message;
        if (error)
            item.message = { ...message, error: errorOf(error) };
        if (message.state === "failed")
            this.failed.push(item);
        else
            this.push(item);
        this.store(item);
        this.changed(item.message);
    }
    /** Discards the encrypted frames after a restore, because they refer to keys by sequence number. */
    restored() {
        for (const item of this.waiting())
            item.sealed = undefined;
    }
    connected() {
        this.online = true;
        clearTimeout(this.deadline);
        this.fillAll();
    }
    disconnected() {
        this.online = false;
        for (const lane of this.lanes.values()) {
            clearTimeout(lane.timer);
            Object.assign(lane, { wired: 0, stalled: false, until: 0, timer: undefined });
            for (const item of lane.items) {
                item.doubt ||= item.wired;
                item.wired = false;
            }
        }
        this.expire();
    }
    /** Handles a permanent connection error. It fails all messages, unless a storage keeps them for a later attempt. */
    stop(error) {
        this.disconnected();
        if (!this.storage)
            for (const item of this.waiting())
                this.fail(item, error);
    }
    close() {
        this.disconnected();
        this.release?.();
        clearTimeout(this.deadline);
        this.error = new ChatError("canceled", "the client is closed");
        for (const item of this.waiting()) {
            item.reject(new ChatError("canceled", "the client is closed; the message may have been sent"));
        }
        this.lanes.clear();
    }
    waiting() {
        return [...this.lanes.values()].flatMap((lane) => lane.items);
    }
    item(key, message, drawn) {
        const none = () => { };
        const until = performance.now() + this.within;
        return { key, message, drawn, stored: false, wired: false, doubt: false, until, resolve: none, reject: none };
    }
    lane(message) {
        return conversationOf(message, this.user);
    }
    push(item) {
        const name = this.lane(item.message);
        let lane = this.lanes.get(name);
        if (!lane) {
            lane = { items: [], wired: 0, refusals: 0, stalled: false, until: 0, timer: undefined };
            this.lanes.set(name, lane);
        }
        lane.items.push(item);
    }
    regroup(items) {
        this.lanes = new Map();
        for (const item of items)
            this.push(item);
    }
    store(item) {
        item.message.cluster ??= this.cluster(); // unknown before the first connection; load fills it in later
        const write = (item.write = {});
        const done = () => {
            if (write !== item.write)
                return;
            item.stored = true;
            this.fill(this.lane(item.message));
        };
        if (!this.storage)
            return done();
        if (!this.user)
            return; // load stores the message once the user is known
        item.untried = (!this.online && !item.doubt) || undefined;
        const row = { owner: this.owner, user: this.user, message: plain(item.message), untried: item.untried };
        const settle = (saved) => {
            if (write !== item.write)
                return;
            item.unsaved = !saved;
            this.reportVolatile(item);
        };
        if (isPrivate(item.message.conv) && !this.storeDecrypted)
            return void Promise.resolve(false).then(settle).then(done);
        // The message is sent even if the storage fails, as in a private window. A slow write may still succeed after the timeout.
        withTimeout(this.storage.set(item.key, row).then(() => settle(true)), storageWithin, "writing").catch(() => settle(false)).then(done, done);
    }
    /** Returns whether a restart would lose any part of a message. */
    isVolatile(item) {
        return !!item.unsaved;
    }
    reportVolatile(item) {
        const { volatile = false, ...message } = item.message;
        if (volatile === this.isVolatile(item) || !(this.lanes.get(this.lane(message))?.items.includes(item) || this.failed.includes(item)))
            return;
        item.message = volatile ? message : { ...message, volatile: true };
        this.changed(item.message);
    }
    unstore(item) {
        this.storage?.delete(item.key).catch(() => { });
    }
    fillAll() {
        for (const name of [...this.lanes.keys()])
            this.fill(name);
    }
    fill(name) {
        const lane = this.lanes.get(name);
        if (!lane || !this.online || !this.loaded || lane.stalled)
            return;
        while (lane.wired < Math.min(unackedMax, lane.items.length)) {
            const item = lane.items[lane.wired];
            if (item.untried)
                this.storeAsTried(lane);
            if (!item.stored || item.sealing)
                return;
            const message = this.prepared(item);
            if (!message)
                return;
            const { time: _time, state: _state, error: _error, volatile: _volatile, after, cluster, ...fields } = message;
            // After a restore, the referenced seq may be a different message. Check here, because stored and retried
            // messages also pass through.
            if ((fields.target || fields.forward) && isOtherCluster(cluster, this.cluster())) {
                this.fail(item, new ChatError("conflict", "the server was restored from a backup: reload the conversation"));
                continue;
            }
            if (isPrivate(fields.conv) && item.sealed?.id !== fields.id)
                return void this.seal(item, message);
            const before = lane.items[lane.wired - 1]?.message.id ?? after;
            lane.wired++;
            item.wired = true;
            this.write({ type: "send", ...(item.sealed ?? fields), after: before }, (frame) => this.answered(lane, item, frame));
        }
    }
    storeAsTried(lane) {
        for (const item of lane.items.filter(({ untried }) => untried)) {
            item.stored = false;
            this.store(item);
        }
    }
    /** Returns the message to transmit, or undefined if it is not ready. */
    prepared(item) {
        return item.message;
    }
    /** Encrypts a message. The ciphertext is not stored, because the server recognizes a retry by its ID alone. */
    async seal(item, message) {
        item.sealing = true;
        try {
            item.sealed = await (await this.sealer()).seal(message, !!item.sealed);
        }
        catch (error) {
            if (error.retry !== false)
                await new Promise((again) => setTimeout(again, jitter(3)));
            else if (this.waiting().includes(item))
                this.fail(item, error);
            this.expire();
        }
        item.sealing = false;
        this.fill(this.lane(item.message));
    }
    answered(lane, item, frame) {
        lane.wired--;
        item.wired = false;
        if (frame.type === "ack") {
            lane.refusals = 0;
            const ack = frame;
            // Without its cluster, a message that is lost in a restore can be resent as it is.
            const { error: _, volatile: _volatile, cluster: _cluster, ...message } = item.message;
            item.message = { ...message, conv: message.conv ?? ack.conv ?? "", state: "sent", ack };
            this.remove(item);
            this.unstore(item);
            this.changed(item.message);
            item.resolve(ack);
        }
        else {
            this.refused(lane, item, errorOf(frame));
        }
        this.resume(lane);
    }
    refused(lane, item, error) {
        const first = lane.items[0] === item;
        if (!error.retry && item.drawn && !item.doubt && (error.code === "expired" || error.code === "invalid")) {
            // The timestamp in the ID was rejected because the device's or the node's clock is wrong. Retry with an ID
            // that has none.
            const { message } = item;
            item.message = { ...message, id: timelessID() };
            this.discarded(message);
            item.drawn = false;
        }
        else if (!error.retry || (first && item.message.after && error.code === "predecessor_missing")) {
            this.fail(item, error);
            return;
        }
        item.doubt ||= mayBeDone(error);
        const stale = error.code === "stale_key";
        if (stale)
            for (const other of lane.items)
                other.sealed = {}; // the later messages use the same stale key
        const follows = stale || error.code === "predecessor_missing";
        const pause = follows && lane.refusals === 0 ? error.retryAfter : pauseAfter(error, lane.refusals);
        if (!lane.stalled)
            lane.refusals++;
        lane.stalled = true;
        lane.until = Math.max(lane.until, performance.now() + pause);
        if (!follows) {
            item.message = { ...item.message, error };
            this.changed(item.message);
        }
        this.expire();
    }
    resume(lane) {
        if (lane.stalled && lane.wired === 0) {
            const wait = lane.until - performance.now();
            if (wait > 0) {
                lane.timer ??= setTimeout(() => {
                    lane.timer = undefined;
                    this.resume(lane);
                }, wait);
                return;
            }
            lane.stalled = false;
            lane.until = 0;
        }
        if (lane.items[0])
            this.fill(this.lane(lane.items[0].message));
    }
    /** Fails the messages that are past their deadline. While the client is offline, it repeats at the next deadline. */
    expire() {
        let next = Infinity;
        for (const item of this.waiting()) {
            const left = item.until - performance.now();
            if (left >= 0)
                next = Math.min(next, left);
            else if (!item.wired)
                this.fail(item, new ChatError("timeout", "sending timed out; the message may still have been sent"));
        }
        clearTimeout(this.deadline);
        if (this.online || next > 2 ** 30)
            return;
        this.deadline = setTimeout(() => this.expire(), next + 1);
        this.deadline.unref?.(); // a stopped client must not keep Node.js running
    }
    fail(item, error) {
        this.remove(item);
        item.message = { ...item.message, state: "failed", error };
        if (this.storage) {
            this.failed.push(item);
            this.store(item);
        }
        this.changed(item.message);
        item.reject(error);
    }
    remove(item) {
        const name = this.lane(item.message);
        const lane = this.lanes.get(name);
        const at = lane?.items.indexOf(item) ?? -1;
        if (!lane || at < 0)
            return;
        lane.items.splice(at, 1);
        if (lane.items.length === 0 && lane.wired === 0) {
            clearTimeout(lane.timer);
            this.lanes.delete(name);
        }
    }
    takeFailed(id) {
        const at = this.failed.findIndex((i) => i.message.id === id);
        return at < 0 ? undefined : this.failed.splice(at, 1)[0];
    }
}
/** Converts a message to plain JSON data, which every storage can keep. */
function plain(message) {
    const { error, volatile: _, ...rest } = message;
    return error ? { ...rest, error: { code: error.code, reason: error.reason, args: error.args, message: error.message } } : rest;
}
