// How the files of unsent messages are stored.
import { bufferOf, latin1Of } from "../blob.js";
import { prefix as outboxPrefix } from "../outbox.js";
import { withTimeout } from "../retry.js";
import { MemoryStorage } from "../storage.js";
// These prefixes hide rows from clients that would send the message without its files.
const prefix = "files/"; // the row contains the files
const uploadsPrefix = "uploads/"; // the row refers to files that media/uploads.ts has stored
const storageWithin = 30_000; // ms
export const copiedMax = 32 << 20; // bytes; Safari cannot always store a Blob, and a File becomes unreadable when its original changes
/** The contents that files had when they were first stored. */
const copies = /* @__PURE__ */ new WeakMap();
/** The outbox's view of a storage. It stores the files of messages too, and keeps each row's operations in order. */
export class FileOutboxStorage {
    /** The keys that this object has written and not deleted. */
    written = new Set();
    #withUploads = new Set();
    #storage;
    #keeps;
    #writes = new Map(); // the latest unfinished one for each key
    constructor(storage) {
        this.#storage = storage ?? new MemoryStorage();
        this.#keeps = !!storage;
    }
    async get(key) {
        return (await this.list(key)).find(([found]) => found === key)?.[1];
    }
    set(key, value) {
        const row = value;
        const { files, uploads } = row.message;
        const write = async () => {
            if (!this.#keeps)
                throw new Error("the client has no storage");
            if (uploads) {
                this.#withUploads.add(key);
                await this.#storage.set(uploadsPrefix + key, { ...row, message: { ...row.message, files: undefined } });
            }
            else if (files) {
                const stored = await Promise.all(files.map((file) => storedFormOf(file, !!this.#storage.binary)));
                await this.#storage.set(prefix + key, { ...row, message: { ...row.message, files: stored } });
            }
            else {
                await Promise.all([this.#storage.set(key, row), this.#withUploads.delete(key) && this.#storage.delete(uploadsPrefix + key)]);
            }
            this.written.add(key);
        };
        return this.#write(key, () => write().catch(write)); // the first attempt may have shared its transaction with a file that does not fit
    }
    delete(key) {
        return this.#write(key, async () => {
            this.written.delete(key);
            this.#withUploads.delete(key);
            await Promise.all(["", prefix, uploadsPrefix].map((start) => this.#storage.delete(start + key)));
        });
    }
    list(start) {
        return after(this.idle(), async () => {
            const rows = await this.#storage.list(start);
            for (const [key, row] of (await this.#storage.list(prefix + start))) {
                rows.push([key.slice(prefix.length), { ...row, message: { ...row.message, files: row.message.files.map(sourceOf) } }]);
            }
            for (const [stored, row] of await this.#storage.list(uploadsPrefix + start)) {
                const key = stored.slice(uploadsPrefix.length);
                if (!rows.some(([other]) => other === key))
                    rows.push([key, row]); // a crash can leave both forms
            }
            return rows.sort(([a], [b]) => (a < b ? -1 : 1));
        });
    }
    clear() {
        return after(this.idle(), () => this.#storage.clear());
    }
    /** Resolves when the writes so far have finished. */
    idle() {
        return Promise.all(this.#writes.values());
    }
    /** Writes of different messages do not wait for each other, because the page may be closed at any moment. */
    #write(key, work) {
        const done = after(this.#writes.get(key), work);
        const settled = done.catch(() => { }).then(() => this.#writes.get(key) === settled && this.#writes.delete(key));
        this.#writes.set(key, settled);
        return done;
    }
}
async function after(earlier, work) {
    await earlier;
    return withTimeout(work(), storageWithin, "the storage");
}
/** Deletes the unsent messages, files and verified histories of a user. Without a user, it deletes everyone's unsent messages. */
export async function deleteUserData(storage, user) {
    for (const form of ["", prefix, uploadsPrefix]) {
        for (const [key, row] of await storage.list(form + outboxPrefix))
            if (!user || row.user === user)
                await storage.delete(key);
    }
    for (const start of [`history/${user}/`, `user/${user}/batch/`, `user/${user}/chosen/`]) {
        for (const [key] of await storage.list(start))
            await storage.delete(key);
    }
}
export async function storedFormOf(file, binary) {
    const { name, type, width, height, duration_ms, preview } = file;
    if ("uri" in file)
        return { name, type, uri: file.uri, width, height, duration_ms, preview };
    if (binary && file.size > copiedMax)
        return { name, type, contents: file };
    const bytes = copies.get(file) ?? (await bufferOf(file));
    copies.set(file, bytes);
    return { name, type, contents: binary ? bytes : btoa(latin1Of(new Uint8Array(bytes))) };
}
export function sourceOf({ name, type, uri, contents, ...measured }) {
    if (uri)
        return { ...measured, uri, name, type };
    if (typeof contents === "string")
        return { uri: `data:application/octet-stream;base64,${contents}`, name, type };
    return Object.assign(new Blob([contents], { type }), { name });
}
/** Returns a file as it was when it was first stored. */
export function asStored(file) {
    const contents = copies.get(file);
    const { name, type } = file;
    return contents && "arrayBuffer" in file ? sourceOf({ name, type, contents }) : file; // React Native cannot create a Blob from bytes
}
