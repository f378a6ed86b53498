import { asChatError, ChatError } from "./errors.js";
import { hex, newID } from "./ids.js";
import { isPrivate } from "./message.js";
import { Nodes } from "./nodes.js";
import { tell } from "./retry.js";
import { Sha256 } from "./sha256.js";
import { canceled, transfer, watchdog } from "./transfer.js";
import { BodySize, json, Patience, Upload } from "./upload.js";
const bodiesMax = 3; // concurrent request bodies; the server accepts four per user
/** Returns the URL path of an uploaded file, which is valid on every node. Append `/preview` for its preview image. */
export function filePath(conv, file) {
    return `${uploadPath(conv)}/${encodeURIComponent(file)}`;
}
const uploadPath = (conv) => `/v1/files/${encodeURIComponent(conv)}`;
const picturePath = (conv) => (conv ? `/v1/conversations/${encodeURIComponent(conv)}/picture` : "/v1/profile/picture");
/**
 * Uploads and downloads attachments over HTTP. It does not need a `Client`, and requires the server feature `files`. See
 * docs/guides/attachments.md.
 *
 * @example
 * ```ts
 * const files = new Files("http://127.0.0.1:7400", { token });
 * const uploaded = await files.upload("tea", new Blob(["Green tea: 2 minutes"]));
 * await chat.send({ conv: "tea", text: "", attachments: [{ ...uploaded, name: "recipe.txt" }] });
 * ```
 */
export class Files {
    nodes;
    token;
    bodySize = new BodySize();
    bodies = 0;
    queue = [];
    /** Creates a file client for the given node addresses. Either `session` or `token` is required. */
    constructor(nodes, { session, token }) {
        if (!token && !session)
            throw new ChatError("invalid", "the token or session option is required");
        this.nodes = nodes instanceof Nodes ? nodes : new Nodes(nodes);
        this.token = typeof token === "string" ? () => token : (token ?? ((refused) => session.token(refused)));
    }
    /**
     * Uploads a file for a message to `conv`, resuming after connection and node failures. Add a `name` to the result and
     * send it in a message's `attachments` within a day. For a private conversation, use `uploadSealed` instead.
     */
    upload(conv, blob, options = {}) {
        if (isPrivate(conv) && !options.sealed) {
            return Promise.reject(new ChatError("invalid", "files in encrypted conversations must be encrypted: use uploadSealed"));
        }
        return new Upload((path, request) => this.send(path, request), this.bodySize, uploadPath(conv), blob, options).run();
    }
    /** Deletes an upload that has not been attached to a message. */
    async abandon(conv, file) {
        await this.request("DELETE", filePath(conv, file));
    }
    /**
     * Streams the contents of an attachment, resuming after connection and node failures. Throws `corrupt` at the end if the
     * contents do not match the attachment's checksum.
     */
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
    /** Like {@link read}, but returns the whole file as a Blob. The file must fit in memory. */
    async download(conv, attachment, options) {
        const chunks = [];
        for await (const chunk of this.read(conv, attachment, options))
            chunks.push(chunk);
        // With any other type, or none, a browser might render the file as a page.
        return new Blob(chunks, { type: "application/octet-stream" });
    }
    /**
     * Returns a signed URL that downloads the file without a token. It is valid for an hour, or until the user leaves the
     * conversation.
     */
    async link(conv, { file = "", name }) {
        const { url } = await this.request("POST", `${filePath(conv, file)}/link`).then(json);
        return this.nodes.current + url + (name ? `&name=${encodeURIComponent(name)}` : "");
    }
    /**
     * Sets the avatar image of `conv`, or of the user if `conv` is omitted, and returns the new `avatar` value. Pass null to
     * remove it.
     */
    async setPicture(picture, conv) {
        const request = { headers: { "Idempotency-Key": newID() }, body: await picture?.arrayBuffer() };
        const { avatar = "" } = await this.request(picture ? "PUT" : "DELETE", picturePath(conv), request).then(json);
        return avatar;
    }
    /**
     * Sends an authenticated, idempotent request to the first available node. Use it to fetch a preview image or an `avatar`
     * path.
     */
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
                const dog = watchdog(signal); // times only the wait for the network, not a slow consumer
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
    /** Sends one request to the current node. If that node is down, later requests use the next one. */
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
