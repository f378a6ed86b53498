import { ChatError } from "../errors.js";
import { serviceTime } from "../ids.js";
import { Outbox, prefix } from "../outbox.js";
import { reuse } from "./store.js";
import { asStored } from "./unsent-files.js";
/**
 * The outbox of `createClient`. It sends a message once its files are uploaded. A message from a tray brings running `uploads`, whereas those of
 * plain `files` start when it is the message's turn. While the client is stopped, other clients may take over its stored messages, because a
 * stopped client may never start again.
 */
export class FileOutbox extends Outbox {
    uploads = true;
    #all; // a function, because the outbox is created before its client
    #followed = new Map();
    #paused = false; // since the last load
    #scheduled = false;
    constructor(uploads, ...args) {
        super(...args);
        this.#all = uploads;
    }
    start() {
        super.start();
        this.#all().start();
    }
    close() {
        this.#all().pause();
        this.#all().images.trim(0);
        this.#followed.clear();
        super.close();
    }
    pause() {
        this.#all().pause();
        const { release } = this;
        this.release = undefined;
        this.loaded = false;
        this.#paused = true;
        void this.storage.idle().then(release);
    }
    /** Also forgets the messages that another client has taken over during a pause, and may have sent or discarded. */
    async load(user) {
        if (this.#paused) {
            const written = new Set(this.storage.written);
            const rows = (await this.storage.list(prefix).catch(() => undefined));
            if (!this.release)
                return;
            this.#paused = false;
            const own = new Set(rows?.filter(([, row]) => row.owner === this.owner).map(([key]) => key) ?? written);
            for (const item of [...this.waiting(), ...this.failed].filter(({ key }) => written.has(key) && !own.has(key))) {
                if (!this.takeFailed(item.message.id))
                    this.remove(item);
                for (const upload of this.#unfollow(item))
                    this.#all().release(upload);
                item.reject(new ChatError("canceled", "another client has taken over the message"));
                this.discarded(item.message);
            }
            this.#schedule();
        }
        await super.load(user);
    }
    retry(id) {
        const item = this.failed.find(({ message }) => message.id === id);
        if (!item)
            return;
        // The server may have deleted the uploads since, unless the message may have been sent with them.
        const over = !!item.message.uploaded && item.message.error?.code !== "timeout";
        if (over)
            item.message = { ...item.message, uploaded: undefined, progress: undefined };
        // The new item follows the same uploads. Those of plain files are created again, and resume if the message keeps its ID.
        for (const upload of this.#unfollow(item)) {
            if (!item.message.uploads)
                upload.end(item.message.error?.code === "timeout");
            else if (over || upload.error)
                upload.start(over);
        }
        super.retry(id);
    }
    /** Treats a tray's message that failed because of a location like one whose files were all removed, so that its text returns to the draft. */
    discard(id) {
        const item = this.failed.find(({ message }) => message.id === id);
        if (item?.message.uploads && item.message.error?.reason === "file_location")
            item.message = { ...item.message, uploads: [] };
        return super.discard(id);
    }
    /** A message whose files are not uploaded has not been transmitted. */
    adopt(key, row) {
        const { files, uploads, uploaded } = row.message;
        super.adopt(key, (files || uploads) && !uploaded ? { ...row, untried: true } : row);
    }
    isVolatile(item) {
        return super.isVolatile(item) || !!this.#followed.get(item)?.uploads.some(({ unsaved, ended, state }) => unsaved && !ended && state !== "done");
    }
    store(item) {
        const { uploads, uploaded } = item.message;
        if (uploads && !this.#followed.has(item))
            this.#follow(item, uploads.map((record) => this.#all().open(super.lane(item.message), record, !!uploaded)));
        // A message that fails during a pause may belong to another client.
        if (this.release || item.message.state !== "failed")
            super.store(item);
    }
    unstore(item) {
        for (const upload of this.#unfollow(item))
            upload.end(!!item.message.uploaded);
        super.unstore(item);
    }
    /** A background message has a lane of its own, so that nothing waits for it. */
    lane(message) {
        return super.lane(message) + (message.background ? ` ${message.id}` : "");
    }
    prepared(item) {
        const { files, uploads, uploaded, progress: _progress, background: _background, ...message } = item.message;
        if (!files && !uploads)
            return message;
        if (uploaded)
            return { ...message, attachments: [...(message.attachments ?? []), ...uploaded] };
        if (files && !this.#followed.has(item)) {
            const created = files.map((file) => this.#all().create(super.lane(message), asStored(file), true));
            this.#follow(item, created);
            for (const [i, upload] of created.entries()) {
                upload.idSource = `${message.id} ${i}`;
                upload.start();
            }
        }
        return undefined;
    }
    #follow(item, uploads) {
        this.#followed.set(item, { uploads });
        if (item.message.background)
            item.until = Infinity;
        else
            for (const upload of uploads)
                upload.blocking = true;
        this.#all().listen(this.#schedule);
        this.#schedule();
    }
    #unfollow(item) {
        const uploads = this.#followed.get(item)?.uploads ?? [];
        this.#followed.delete(item);
        return uploads;
    }
    /** Updates the messages in a microtask, because uploads also change in the middle of the outbox's own operations. */
    #schedule = () => {
        if (this.#scheduled)
            return;
        this.#scheduled = true;
        queueMicrotask(() => {
            this.#scheduled = false;
            if (!this.#paused)
                for (const item of this.#followed.keys())
                    this.#update(item);
        });
    };
    /** Copies the state of a message's uploads into the message, and sends, fails or discards it accordingly. */
    #update(item) {
        this.reportVolatile(item);
        const followed = this.#followed.get(item);
        if (!followed)
            return; // a listener has discarded the message
        const before = item.message;
        const uploads = followed.uploads.filter(({ ended }) => !ended);
        const records = before.uploads && reuse(before.uploads, uploads.map(({ record }) => record));
        const states = uploads.map(({ state, progress }) => state + Math.floor(100 * progress)).join();
        if (records === before.uploads && states === followed.states)
            return;
        followed.states = states;
        const progress = uploads.reduce((sum, upload) => sum + upload.progress / uploads.length, 0);
        item.message = { ...before, progress, ...(records && { uploads: records, files: uploads.flatMap(({ source }) => source ?? []) }) };
        if (!uploads.length && this.discard(before.id))
            return;
        const waiting = before.state === "waiting" && !before.uploaded;
        const error = waiting && !before.background && uploads.find((upload) => upload.error)?.error;
        if (error) {
            this.fail(item, error);
            return this.fill(this.lane(before));
        }
        const finished = waiting && uploads.every(({ state }) => state === "done");
        if (finished)
            this.#finish(item, uploads);
        if (finished || records !== before.uploads)
            this.store(item);
        this.changed(item.message);
    }
    #finish(item, uploads) {
        item.stored = false; // after a reload, the message must be resent with the same attachments
        item.message = { ...item.message, uploaded: uploads.map(({ attachment }) => attachment) };
        if (!item.message.background)
            return;
        // It becomes an ordinary message at the end of its conversation's lane.
        this.remove(item);
        item.message = { ...this.prepared(item), time: serviceTime() };
        item.until = performance.now() + this.within;
        this.push(item);
        for (const upload of this.#unfollow(item))
            upload.end(true);
    }
}
