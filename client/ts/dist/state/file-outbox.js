import { ChatError } from "../errors.js";
import { Outbox, prefix } from "../outbox.js";
/**
 * The outbox of `createClient`. It uploads the files of a message before sending it. While its client is stopped, other clients may take over
 * its stored messages, because a stopped client may never start again.
 */
export class FileOutbox extends Outbox {
    uploads = true;
    #upload;
    #running = new Map();
    #paused = false; // since the last load
    constructor(upload, ...args) {
        super(...args);
        this.#upload = upload;
    }
    pause() {
        for (const upload of this.#running.values())
            upload.abort();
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
                item.reject(new ChatError("canceled", "another client has taken over the message"));
                this.discarded(item.message);
            }
        }
        await super.load(user);
    }
    retry(id) {
        // The server may have deleted the uploads since, unless the message may have been sent with them.
        const item = this.failed.find(({ message }) => message.id === id && message.error?.code !== "timeout");
        if (item)
            item.message = { ...item.message, uploaded: undefined, progress: undefined };
        super.retry(id);
    }
    adopt(key, message) {
        super.adopt(key, message);
        // A message whose files are not uploaded has not been transmitted, so it can be discarded.
        if (message.files && !message.uploaded)
            for (const item of this.waiting())
                if (item.key === key)
                    item.doubt = false;
    }
    store(item) {
        // A message that fails during a pause may belong to another client.
        if (this.release || item.message.state !== "failed")
            super.store(item);
    }
    remove(item) {
        this.#running.get(item)?.abort();
        super.remove(item);
    }
    prepared(item) {
        const { files, uploaded, progress: _, ...message } = item.message;
        if (!files)
            return message;
        if (uploaded)
            return { ...message, attachments: [...(message.attachments ?? []), ...uploaded] };
        if (!this.#running.has(item))
            void this.#run(item);
        return undefined;
    }
    async #run(item) {
        const upload = new AbortController();
        this.#running.set(item, upload);
        const update = (change) => upload.signal.aborted || this.changed((item.message = { ...item.message, ...change }));
        try {
            const uploaded = await this.#upload(item.message, upload.signal, (progress) => update({ progress }));
            if (!upload.signal.aborted) {
                item.stored = false; // after a reload, the message must be resent with the same attachments
                update({ uploaded });
            }
            if (!upload.signal.aborted)
                this.store(item);
        }
        catch (error) {
            // An upload that fails while the client is offline starts again with the next connection.
            if (!upload.signal.aborted && (this.online || !error.retry))
                this.fail(item, error);
        }
        this.#running.delete(item);
        this.fill(this.lane(item.message));
    }
}
