import { blobOf, bufferOf, nameOf } from "../blob.js";
import { asChatError, errorOf } from "../errors.js";
import { isOtherCluster, timelessID } from "../ids.js";
import { isPrivate } from "../message.js";
import { previewPath } from "./paths.js";
import { cleanName, loadFileClient, prepare, withoutLocation } from "./prepare.js";
const trustedFor = 3_600_000; // ms after which the server is asked whether it still has an upload
const sealedGrowth = 1.064; // encryption pads a file by up to 1/16
const refusals = ["file_too_large", "file_unreadable", "file_location"]; // reasons that a retry does not change
const previewToCome = 1; // stands for the size of a thumbnail that does not exist yet
const problem = (reason, message) => errorOf({ code: "invalid", reason, message });
/** One file of a tray or of an unsent message. It is prepared at once, and uploaded while the client is connected. */
export class FileUpload {
    conv;
    record;
    state = "preparing";
    /** Why the upload has stopped. The SDK adds the reasons `file_unreadable`, `file_location`, `file_missing` and `file_different`. */
    error;
    /** The number of bytes that have been uploaded. */
    sent = 0;
    /** The file as it was selected. */
    source;
    /** @internal Whether later messages wait for the upload. It then fails after five minutes without progress. */
    blocking = false;
    /** @internal Whether the device has no copy of the file that would survive a restart. */
    unsaved = false;
    /** @internal Resolves when `source` has been copied or loaded. */
    loaded;
    /** @internal The text from which the file's ID is derived, so that an upload without a stored record resumes after a restart. */
    idSource;
    #all;
    #running;
    #ended = false;
    /** @internal */
    constructor(all, conv, 
    /** It is replaced, never modified. */
    record) {
        this.conv = conv;
        this.record = record;
        this.#all = all;
    }
    /** Identifies the upload, unlike `attachment.file`, which changes if it starts over. */
    get key() {
        return this.record.key;
    }
    /** The attachment that the file becomes, as far as it is known. */
    get attachment() {
        return this.record.attachment;
    }
    /** The share that has been uploaded, from 0 to 1. */
    get progress() {
        return this.state === "done" ? 1 : Math.min(1, this.sent / (this.attachment.size || 1));
    }
    /** Whether the file was removed or sent. */
    get ended() {
        return this.#ended;
    }
    /** Starts or resumes the upload. With `over`, it abandons what was uploaded. */
    start(over = false) {
        if (!this.source || this.#ended)
            return;
        this.#stop(over);
        if (over)
            this.idSource = undefined;
        this.record = { ...this.record, doneAt: 0, attachment: { ...this.attachment, ...(over && { file: timelessID() }) } };
        this.#set("preparing");
        if (this.#all.signal.aborted)
            return; // it resumes when the client starts
        const { signal } = (this.#running = new AbortController());
        this.#run(signal).catch((cause) => {
            if (signal.aborted)
                return;
            const error = asChatError(cause, "unavailable", "cannot upload the file");
            if (error.code === "conflict" && !over)
                return this.start(true); // the photo was encoded differently this time
            this.#set(refusals.includes(error.reason) ? "refused" : "failed", error);
        });
    }
    /** Provides the file of a `missing` upload. */
    supply(source) {
        if (nameOf(source) !== this.record.name || (source.size ?? 0) !== this.record.size) {
            return this.#set("missing", problem("file_different", `the file is not ${this.record.name}: select the original file`));
        }
        this.source = source;
        this.start();
    }
    /** Uploads a file that was refused with the reason `file_location`. Ask the user first, because its readers may learn where it was recorded. */
    allowLocation() {
        this.record = { ...this.record, locationAllowed: true };
        this.start();
    }
    /** Sets the alternative text. */
    describe(alt) {
        this.#update({ alt: alt || undefined });
    }
    /** Cancels the upload, and removes the file from its tray or message. A message that has no other file is discarded. */
    remove() {
        this.end(false);
    }
    /** @internal Deletes the file from the device, and also from the server unless a message may refer to it. */
    end(attached) {
        if (this.#ended)
            return;
        this.#ended = true;
        this.#stop(!attached);
        this.#all.delete(this);
    }
    /** @internal Continues after a restart. Unless the upload is `final`, it is verified if the server may have deleted it, or lost it in a restore. */
    resume(final = false) {
        const { cluster } = this.#all.client;
        const restored = cluster !== undefined && isOtherCluster(this.record.cluster, cluster);
        if (this.source && !final && (restored || Date.now() - this.record.doneAt > trustedFor))
            this.start();
        else if (this.record.doneAt)
            this.#set("done");
        else
            this.#set("missing", problem("file_missing", `the device could not store ${this.record.name}: select it again`));
    }
    /** @internal */
    pause() {
        this.#stop(false);
    }
    async #run(signal) {
        await this.loaded;
        const file = await readable(this.source);
        const measured = (shape) => this.#update({ ...shape, preview: previewToCome });
        const { blob, preview, fields } = await prepare(this.source, file, { original: !!this.record.original, signal, measured });
        const update = (change) => {
            if (signal.aborted)
                throw new Error("canceled");
            const path = previewPath(this.conv, { ...this.attachment, ...change });
            if (path && globalThis.document)
                this.#all.images.add(path, preview ?? blob);
            this.#update(change);
        };
        const name = blob.type === file.type ? this.record.name : this.record.name.replace(/(\.\w{1,5})?$/, blob.type === "image/png" ? ".png" : ".jpg");
        update({ ...typeOf(blob), ...fields, name: cleanName(name), size: blob.size, preview: preview?.size });
        update(await this.#transfer(blob, preview, signal));
        this.record = { ...this.record, doneAt: Date.now(), cluster: this.#all.client.cluster };
        this.#set("done");
    }
    /** Uploads the prepared file, waiting for a connection as often as necessary. */
    async #transfer(blob, preview, signal) {
        const all = this.#all;
        const progress = ({ sent, waiting }) => {
            if (signal.aborted)
                return;
            this.sent = sent;
            this.#set(waiting ? "waiting" : "sending");
        };
        while (!signal.aborted) {
            const limit = Math.floor((all.client.welcome?.limits.file_bytes ?? Infinity) / (isPrivate(this.conv) ? sealedGrowth : 1));
            const message = `the file is too large (limit: ${limit} bytes)`;
            if (blob.size > limit)
                throw errorOf({ code: "too_large", reason: "file_too_large", args: { limit }, message });
            this.#set(all.online ? "sending" : "waiting");
            try {
                if (all.online)
                    return await this.#send(blob, preview, { signal, progress });
                await all.connection(signal);
            }
            catch (error) {
                const { retry, code } = error;
                if (!retry || code === "disk_full" || (this.blocking && all.online))
                    throw error;
            }
        }
        return {};
    }
    /** Every file leaves the device here. Its location is removed only now, because loading the code for that needs a connection too. */
    async #send(file, preview, transfer) {
        const clean = (blob) => withoutLocation(blob, cleanName(this.record.name), !!this.record.locationAllowed);
        const [blob, [files, id]] = await Promise.all([clean(file), this.#destination()]);
        const options = { ...transfer, file: id, preview: preview && (await clean(preview)) };
        if (options.signal?.aborted)
            return {};
        if (!isPrivate(this.conv)) {
            const uploaded = await files.upload(this.conv, blob, options);
            return { ...uploaded, ...this.attachment, file: id, sha256: uploaded.sha256 };
        }
        const { newFileKey, uploadSealed } = await import("../sealed/files.js");
        this.record = { ...this.record, seed: this.record.seed ?? newFileKey() };
        this.#all.changed();
        return { sealed_preview: undefined, ...(await uploadSealed(files, this.conv, blob, { ...options, key: this.record.seed })) };
    }
    /** Loads the file client, and resolves with it and the ID that the file had on the server at the time of the call. */
    async #destination() {
        const { idSource, attachment } = this;
        const { filesOf, uploadID } = await loadFileClient();
        return [filesOf(this.#all.client), idSource ? uploadID(idSource) : attachment.file];
    }
    #stop(abandon) {
        this.#running?.abort();
        if (!abandon)
            return;
        this.sent = 0;
        if (this.#all.online)
            this.#destination().then(([files, id]) => files.abandon(this.conv, id)).catch(() => { }); // the server deletes it after a day anyway
    }
    #update(change) {
        this.record = { ...this.record, attachment: { ...this.attachment, ...change } };
        this.#all.changed();
    }
    #set(state, error) {
        this.state = state;
        this.error = error;
        this.#all.changed();
    }
}
/** Returns the `type` field of an attachment, if the file has a type that the server accepts. */
export function typeOf({ type = "" }) {
    const essence = type.split(";")[0];
    return /^[\w.+-]+\/[\w.+-]+$/.test(essence) && essence.length < 100 ? { type: essence } : {};
}
/** Opens a file and reads a byte, because a dropped folder looks like a file until then. */
async function readable(source) {
    try {
        const file = await blobOf(source);
        await bufferOf(file.slice(0, Math.min(1, file.size)));
        return file;
    }
    catch (error) {
        throw error.retry ? error : problem("file_unreadable", error.message);
    }
}
