import { draftKey, placeOf } from "../compose/draft-storage.js";
import { draftOf } from "../compose/drafts.js";
import { ChatError } from "../errors.js";
import { newID } from "../ids.js";
import { checkMessage } from "../message.js";
import { destinationOf } from "../names.js";
import { exclusively } from "../owner.js";
import { storageOf } from "../state/device.js";
import { Observable } from "../state/observable.js";
import { perClient, reuse } from "../state/store.js";
import { kindOf } from "./kinds.js";
import { storedMax, uploadsOf } from "./uploads.js";
/** The server's limit of attachments per message. */
export const filesMax = 10;
/** The number of files that a tray takes. */
export const trayMax = 100;
const prefixOf = (client) => `user/${client.user}/batch/`;
/** The files for the next message to a conversation or thread. They survive a restart if the client has a storage. Get it from {@link trayOf}. */
export class Tray extends Observable {
    conv;
    root;
    /** The files in the order in which they were added. The array is replaced whenever one of them changes. */
    uploads = [];
    /** The attachments that {@link send} would send. Refused files are left out. */
    attachments = [];
    /** Whether photos keep their size and format. Their location is removed in any case. */
    original = false;
    #id = newID();
    #client;
    #stored = [];
    #lockedUntil;
    /** @internal */
    constructor(client, conv, root) {
        super();
        this.conv = conv;
        this.root = root;
        this.#client = client;
    }
    /** The size of the photos as they were selected, or 0 if {@link setOriginal} would make no difference. */
    get originalBytes() {
        const photos = this.uploads.filter(({ attachment }) => kindOf(attachment) === "photo");
        const scaled = this.original || photos.some(({ attachment, record }) => attachment.size !== record.size);
        return scaled ? photos.reduce((sum, { record }) => sum + record.size, 0) : 0;
    }
    get #sendable() {
        return this.uploads.filter(({ state }) => state !== "refused");
    }
    /** Adds files, up to a total of 100. `fields` are set on their attachments. */
    add(files, fields) {
        const added = [...files].slice(0, Math.max(0, trayMax - this.uploads.length));
        this.take(added.map((file) => startUpload(this.#client, this.conv, file, this.original, fields)));
    }
    /** Sets {@link original}, and uploads the photos again. */
    setOriginal(original) {
        this.original = original;
        for (const upload of this.uploads.filter(({ attachment }) => kindOf(attachment) === "photo")) {
            upload.record = { ...upload.record, original };
            upload.start(true);
        }
        this.refresh();
    }
    /**
     * Puts a message with the tray's files into the outbox, or throws and keeps them. More than 10 files become further messages without text.
     *
     * By default, later messages wait for the files, and the message fails if one of them does. With `background`, later messages overtake it,
     * and it waits until each failed file has been retried or removed.
     */
    send(message, { background = false } = {}) {
        const rest = this.#sendable;
        for (const upload of rest)
            if (upload.state === "done" || upload.state === "failed")
                upload.resume();
        if (!background)
            for (const upload of rest)
                if (upload.record.size > storedMax && upload.source)
                    uploadsOf(this.#client).store(upload);
        const { conv, to, target, only, cluster } = message;
        do {
            const taken = rest.splice(0, filesMax - (message.attachments?.length ?? 0));
            enqueue(this.#client, { ...message, background, uploads: taken.map(({ record }) => record), files: taken.flatMap(({ source }) => source ?? []) });
            this.uploads = this.uploads.filter((upload) => !taken.includes(upload));
            this.original = false;
            this.refresh();
            message = { conv, to, target, only, cluster, text: "" };
        } while (rest.length);
    }
    /** @internal */
    take(uploads) {
        this.uploads = [...this.uploads, ...uploads];
        this.refresh();
    }
    /** @internal */
    moveTo(other) {
        other.take([...this.uploads]);
        this.uploads = [];
        this.refresh();
    }
    /** @internal Stores and announces the current state. */
    refresh() {
        const all = uploadsOf(this.#client);
        this.uploads = this.uploads.filter(({ ended }) => !ended);
        const pieces = reuse(this.#stored, this.#sendable.map(({ record }) => record));
        const { conv, root, original: full, attachments: before } = this;
        this.attachments = reuse(before, pieces.map(({ attachment }) => attachment));
        if (this.attachments !== before)
            draftOf(this.#client, conv, root).setUploads([...this.attachments]);
        const storage = all.storage(conv);
        if (storage && this.#lockedUntil !== all.signal) {
            const signal = (this.#lockedUntil = all.signal);
            exclusively(`batch ${this.#id}`, signal, () => new Promise((release) => signal.addEventListener("abort", release)));
        }
        if (storage && pieces !== this.#stored) {
            this.#stored = pieces;
            const row = { id: this.#id, conv, draft: draftKey(conv, root), full, pieces };
            const key = prefixOf(this.#client) + row.id;
            (pieces.length ? storage.set(key, row) : storage.delete(key)).catch(() => { }); // the tray then lasts until the next restart
        }
        this.changed();
    }
}
/** Creates, stores and starts an upload. */
export function startUpload(client, conv, file, original, fields) {
    const upload = uploadsOf(client).create(conv, file, original, fields);
    if (upload.record.size <= storedMax)
        uploadsOf(client).store(upload);
    else
        upload.unsaved = true;
    upload.start();
    return upload;
}
/** Puts a message into the outbox, or throws. The outbox reports later failures. */
function enqueue(client, message) {
    checkMessage(message);
    let queued = false;
    const off = client.on("outbox", () => (queued = true));
    client.send(message).catch(() => { });
    off();
    if (!queued)
        throw new ChatError("invalid", "cannot send files: the client is closed, has too many unsent messages, or is not from createClient");
}
/** All trays of a client. */
export class Trays {
    #all = new Map();
    #client;
    #loadedUntil;
    #following = false;
    constructor(client) {
        this.#client = client;
        uploadsOf(client).listen(() => {
            for (const tray of this.#all.values())
                if (tray.uploads.length)
                    tray.refresh();
        });
    }
    get(conv, root) {
        const key = `${root} ${conv}`;
        if (!this.#all.has(key))
            this.#all.set(key, new Tray(this.#client, conv, root));
        return this.#all.get(key);
    }
    /** Takes over the stored trays, each as soon as no other tab has it. It does so again whenever the client has restarted. */
    load() {
        const client = this.#client;
        const { signal } = uploadsOf(client);
        if (!this.#following) {
            this.#following = true;
            client.on("state", () => queueMicrotask(() => this.load())); // the first connection may reveal the user
            uploadsOf(client).listen(() => this.load());
        }
        if (!client.user || signal.aborted || this.#loadedUntil === signal)
            return;
        this.#loadedUntil = signal;
        const adoptAll = (rows) => {
            for (const [key, row] of rows)
                exclusively(`batch ${row.id}`, signal, () => this.#adopt(key, signal));
        };
        storageOf(client)?.list(prefixOf(client)).then(adoptAll).catch(() => { });
    }
    async #adopt(key, signal) {
        const client = this.#client;
        const [storage, all] = [storageOf(client), uploadsOf(client)];
        const row = (await storage.get(key));
        if (!row || signal.aborted)
            return; // its tab has sent it in the meantime
        const { id, conv, message } = row;
        const uploads = row.pieces.map((record) => ({ original: row.full, ...record }));
        if (!message) {
            if (uploads.some((record) => all.get(record.key)))
                return; // the row is this client's own
            const tray = this.get(...placeOf(row.draft));
            tray.original = row.full;
            tray.take(uploads.map((record) => all.open(conv, record)));
        }
        else if (!client.outbox().some((other) => other.id === id)) {
            enqueue(client, { ...destinationOf(conv, client.user), ...message, id, uploads, background: true });
        }
        await storage.delete(key);
    }
}
/** Returns the trays of a client. Call `load` to restore the stored ones. */
export const traysOf = /* @__PURE__ */ perClient((client) => new Trays(client));
/** Returns the tray of a conversation, or of the thread that starts at `root`. */
export const trayOf = (client, conv, root = 0) => traysOf(client).get(conv, root);
