import { asChatError, ChatError } from "./errors.js";
import { hex, newID } from "./ids.js";
import { isPrivate } from "./message.js";
import { Nodes } from "./nodes.js";
import { tell } from "./retry.js";
import { Sha256 } from "./sha256.js";
import { canceled, transfer, watchdog } from "./transfer.js";
import { BodySize, json, Patience, Upload } from "./upload.js";
const bodiesMax = 3; // at once; a node takes four of one user
/** The path of an uploaded file on any node. Its preview is at this path with `/preview` added. */
export function filePath(conv, file) {
    return `${uploadPath(conv)}/${encodeURIComponent(file)}`;
}
const uploadPath = (conv) => `/v1/files/${encodeURIComponent(conv)}`;
const picturePath = (conv) => (conv ? `/v1/conversations/${encodeURIComponent(conv)}/picture` : "/v1/profile/picture");
/** Uploads and downloads files. It needs the feature `files`, and no connection of a `Client`. */
export class Files {
    nodes;
    token;
    bodySize = new BodySize();
    bodies = 0;
    queue = [];
    constructor(nodes, { session, token }) {
        if (!token && !session)
            throw new ChatError("invalid", "the token or session option is required");
        this.nodes = nodes instanceof Nodes ? nodes : new Nodes(nodes);
        this.token = typeof token === "string" ? () => token : (token ?? ((refused) => session.token(refused)));
    }
    /** Uploads a file for a message to `conv`, over broken connections and lost nodes. Name the result in `attachments` within a day. */
    upload(conv, blob, options = {}) {
        if (isPrivate(conv) && !options.sealed) {
            return Promise.reject(new ChatError("invalid", "files in private conversations must be encrypted: use uploadSealed"));
        }
        return new Upload((path, request) => this.send(path, request), this.bodySize, uploadPath(conv), blob, options).run();
    }
    /** Deletes an upload that no message names. */
    async abandon(conv, file) {
        await this.request("DELETE", filePath(conv, file));
    }
    /** Yields the bytes of a file, over broken connections and lost nodes. Throws `corrupt` at the end if they lack the attachment's hash. */
    async *read(conv, { file = "", size = 0, sha256 }, options = {}) {
        const hash = new Sha256();
        const patience = new Patience(options);
        let received = 0;
        do {
            try {
                for await (const chunk of this.readFrom(filePath(conv, file), received, options.signal)) {
                    hash.update(chunk);
                    patience.progressed();
                    tell(options.progress, { sent: (received += chunk.length), size });
                    yield chunk;
                }
                break;
            }
            catch (error) {
                await patience.wait(error, received, size);
            }
        } while (!size || received < size);
        if (sha256 && sha256 !== hex(hash.sum()))
            throw new ChatError("corrupt", "the downloaded file does not match its checksum: download it again");
    }
    /** Like `read`, for a file that fits into memory. */
    async download(conv, attachment, options) {
        const chunks = [];
        for await (const chunk of this.read(conv, attachment, options))
            chunks.push(chunk);
        return new Blob(chunks, { type: "application/octet-stream" }); // with another type, or none, a browser could make a page of it
    }
    /** An address that opens the file without a token, for an hour or until the user leaves the conversation. */
    async link(conv, { file = "", name }) {
        const { url } = await this.request("POST", `${filePath(conv, file)}/link`).then(json);
        return this.nodes.current + url + (name ? `&name=${encodeURIComponent(name)}` : "");
    }
    /** Sets the picture of a conversation, or else of the user, and returns the new `avatar`. With null it removes the picture. */
    async setPicture(picture, conv) {
        const request = { headers: { "Idempotency-Key": newID() }, body: await picture?.arrayBuffer() };
        const { avatar = "" } = await this.request(picture ? "PUT" : "DELETE", picturePath(conv), request).then(json);
        return avatar;
    }
    /** Makes a request that may be repeated, at the first node that answers: for a preview, or an `avatar` that is a path. */
    async request(method, path, request = {}) {
        if (!path.startsWith("/"))
            throw new ChatError("invalid", "expected a path that starts with /, so that the token is sent only to the server");
        for (let left = this.nodes.all.length - 1;; left--) {
            try {
                return await this.send(path, { headers: {}, ...request, method });
            }
            catch (error) {
                if (left <= 0 || !isGone(error))
                    throw error;
            }
        }
    }
    async *readFrom(path, offset, signal) {
        const response = await this.send(path, { method: "GET", headers: offset ? { Range: `bytes=${offset}-` } : {}, signal });
        let skip = response.status === 206 ? 0 : offset; // a proxy may ignore Range
        const reader = response.body.getReader();
        try {
            for (;;) {
                const dog = watchdog(signal); // only while the reader waits for the network, however slow the caller is
                dog.signal.onabort = () => void reader.cancel().catch(() => { });
                const { done, value } = await reader.read().finally(dog.stop);
                dog.signal.throwIfAborted();
                if (done)
                    return;
                if (value.length > skip)
                    yield value.subarray(skip);
                skip = Math.max(0, skip - value.length);
            }
        }
        catch (cause) {
            throw signal?.aborted ? canceled(cause) : asChatError(cause, "unavailable", "the download was interrupted");
        }
        finally {
            reader.cancel().catch(() => { });
        }
    }
    /** Makes one request to the present node, and moves on to the next node if that one is gone. */
    async send(path, request) {
        if (request.body && ++this.bodies > bodiesMax)
            await new Promise((turn) => this.queue.push(turn));
        const node = this.nodes.current;
        const attempt = async (refused) => transfer(node + path, { ...request, headers: { ...request.headers, Authorization: `Bearer ${await this.token(refused)}` } });
        try {
            const response = await attempt(false).catch((error) => (error.code === "unauthenticated" ? attempt(true) : Promise.reject(error)));
            void this.nodes.discover();
            return response;
        }
        catch (cause) {
            const error = asChatError(cause, "unavailable", "cannot get an access token");
            if (isGone(error))
                this.nodes.failed(node);
            throw error;
        }
        finally {
            if (request.body) {
                this.bodies--;
                this.queue.shift()?.();
            }
        }
    }
}
const isGone = ({ code, cause }) => code === "shutting_down" || (code === "unavailable" && !!cause);
