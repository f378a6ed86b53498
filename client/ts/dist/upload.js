import { bufferOf } from "./blob.js";
import { asChatError, ChatError } from "./errors.js";
import { hex, timelessID } from "./ids.js";
import { pauseAfter, tell } from "./retry.js";
import { Sha256 } from "./sha256.js";
import { canceled, pause } from "./transfer.js";
const bodyMax = 8 << 20;
const bodyBehindProxy = 900_000; // below nginx's default limit of 1 MiB
const bodyMin = 32 << 10;
const hashStep = 1 << 20; // small enough not to block the page
const nativeHashMax = 64 << 20; // crypto.subtle needs the whole file in memory
/** Adapts the chunk size of uploads to the limits of proxies. All uploads of one `Files` object share it. */
export class BodySize {
    bytes = bodyMax;
    limit = bodyMax;
    /** Lowers the limit after a proxy rejected a body. Returns whether a smaller body is worth trying. */
    refused(bytes) {
        this.limit = Math.min(this.limit, bytes > bodyBehindProxy ? bodyBehindProxy : Math.max(bodyMin, bytes >> 1));
        this.bytes = Math.min(this.bytes, this.limit);
        return bytes > bodyMin;
    }
    /**
     * Halves the size after a connection error. A rejection can look like one, if the proxy closes the connection or omits
     * the CORS headers.
     */
    broken() {
        this.bytes = Math.max(bodyMin, this.bytes >> 1);
    }
    accepted() {
        this.bytes = Math.min(this.limit, Math.ceil(this.bytes * 1.25));
    }
}
/** The retry policy of a transfer: decides whether to retry after an error, and waits for the backoff. */
export class Patience {
    options;
    failures = 0;
    since = performance.now();
    constructor(options) {
        this.options = options;
    }
    progressed() {
        this.failures = 0;
        this.since = performance.now();
    }
    async wait(error, sent, size) {
        const { within = 300_000, signal, progress } = this.options;
        if (this.failures === 0)
            this.since = performance.now();
        if (!error.retry || error.code === "disk_full" || signal?.aborted || performance.now() - this.since > within)
            throw error;
        tell(progress, { sent, size, waiting: error });
        await pause(pauseAfter(error, Math.min(this.failures++, 3)), signal);
    }
}
const read = (blob, from, to) => bufferOf(blob.slice(from, to));
async function digestOf(blob, signal) {
    if (globalThis.crypto?.subtle && blob.size <= nativeHashMax) {
        return new Uint8Array(await crypto.subtle.digest("SHA-256", await read(blob, 0, blob.size)));
    }
    const hash = new Sha256();
    for (let at = 0; at < blob.size; at += hashStep) {
        if (signal.aborted)
            throw canceled();
        hash.update(new Uint8Array(await read(blob, at, at + hashStep)));
    }
    return hash.sum();
}
/** One resumable upload, using the tus protocol. After a failure, it requests the current offset and continues from there. */
export class Upload {
    send;
    size;
    path;
    blob;
    options;
    file;
    ended = new AbortController();
    digest;
    patience;
    state; // undefined at the start and after a failure
    reached = 0;
    begunAnew = false;
    constructor(send, size, path, blob, options) {
        this.send = send;
        this.size = size;
        this.path = path;
        this.blob = blob;
        this.options = options;
        this.file = options.file ?? timelessID();
        this.patience = new Patience(options);
        this.digest = digestOf(blob, this.ended.signal); // runs concurrently, because only the last request needs it
        this.digest.catch(() => { });
    }
    async run() {
        try {
            for (;;) {
                try {
                    return await this.attempt();
                }
                catch (error) {
                    this.state = undefined;
                    await this.patience.wait(error, this.reached, this.blob.size);
                }
            }
        }
        finally {
            this.ended.abort();
        }
    }
    async attempt() {
        const { preview, signal } = this.options;
        while (!this.state?.sha256) {
            this.state = await (this.state ? this.append(this.state.offset) : this.begin());
            if (!this.state)
                continue;
            if (this.state.offset > this.reached)
                this.patience.progressed();
            this.report((this.reached = this.state.offset));
        }
        const { offset: _, sha256, ...uploaded } = this.state;
        if (sha256 !== hex(await this.digest))
            throw new ChatError("conflict", "a different file was already uploaded with this ID: use a new ID");
        if (preview)
            await this.send(`${this.path}/${this.file}/preview`, { method: "PUT", headers: {}, body: await read(preview, 0, preview.size), signal });
        return { ...uploaded, sha256 };
    }
    /** Creates the upload, or returns its current state if it exists. */
    begin() {
        const headers = { "Idempotency-Key": this.file, "Upload-Length": String(this.blob.size) };
        return this.send(this.path, { method: "POST", headers, signal: this.options.signal }).then(json);
    }
    /** Sends one chunk. Returns undefined if the offset must be requested again. */
    async append(offset) {
        const end = Math.min(this.blob.size, offset + this.size.bytes);
        const last = end === this.blob.size;
        const headers = { "Content-Type": "application/offset+octet-stream", "Upload-Offset": String(offset) };
        if (last)
            headers["Repr-Digest"] = `sha-256=:${btoa(String.fromCharCode(...(await this.digest)))}:`;
        const body = await read(this.blob, offset, end);
        const request = { method: "PATCH", headers, body, signal: this.options.signal, progress: (sent) => this.report(offset + sent) };
        try {
            const state = await this.send(`${this.path}/${this.file}`, request).then(json);
            this.size.accepted();
            return state;
        }
        catch (error) {
            const { code, cause, message } = error;
            if (code === "too_large" && cause && this.size.refused(end - offset))
                return undefined;
            if (code === "unavailable" && cause)
                this.size.broken();
            // The server has a different offset, or has discarded the upload.
            if (code === "conflict" || code === "not_found")
                throw new ChatError("behind", message);
            // The server discarded the upload because the checksum did not match: data was corrupted, or the ID was
            // used for another file. Restart once.
            if (code !== "invalid" || !last || this.begunAnew)
                throw error;
            this.begunAnew = true;
            return undefined;
        }
    }
    report(sent) {
        tell(this.options.progress, { sent, size: this.blob.size });
    }
}
export function json(response) {
    return response.json().catch((cause) => {
        throw asChatError(cause, "unavailable", "the server's response is not valid JSON");
    });
}
