import { bufferOf } from "./blob.js";
import { asChatError, ChatError } from "./errors.js";
import { hex, newID } from "./ids.js";
import { isPrivate } from "./message.js";
import { Nodes } from "./nodes.js";
import { tell } from "./retry.js";
import { Sha256 } from "./sha256.js";
import { bounded, canStream, transfer } from "./transfer.js";
import { BodySize, json, Patience, Upload } from "./upload.js";
const bodiesMax = 3; // concurrent request bodies; the server accepts four per user
const rangeBytes = 512 << 10; // arrives within the timeout at 100 kbit/s
/** Returns the URL path of an uploaded file, which is valid on every node. Append `/preview` for its preview image. */
export function filePath(conv, file) {
    return `${uploadPath(conv)}/${encodeURIComponent(file)}`;
}
const uploadPath = (conv) => `/v1/files/${encodeURIComponent(conv)}`;
const picturePath = (conv) => (conv ? `/v1/conversations/${encodeURIComponent(conv)}/picture` : "/v1/profile/picture");
/**
 * Uploads and downloads attachments over HTTP. It does not need a `Client`. See docs/guides/attachments.md.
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
    /** Creates a file client that uses only the given addresses, unless they are a `Nodes` object. Either `session` or `token` is required. */
    constructor(nodes, { session, token }) {
        if (!token && !session)
            throw new ChatError("invalid", "the token or session option is required");
        this.nodes = nodes instanceof Nodes ? nodes : new Nodes(nodes, { discover: false });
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
    async *read(conv, { file, size, sha256 }, options = {}) {
        for await (const { bytes } of this.pieces(conv, { file, size, sha256 }, options))
            yield bytes;
    }
    /** Like {@link read}, but returns the whole file as a Blob. The file must fit in memory. */
    async download(conv, attachment, options) {
        const parts = [];
        for await (const { bytes, blob } of this.pieces(conv, attachment, options))
            parts.push(blob ?? bytes);
        // With any other type, or none, a browser might render the file as a page.
        return new Blob(parts, { type: "application/octet-stream" });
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
        const request = { headers: { "Idempotency-Key": newID() }, body: picture ? await bufferOf(picture) : undefined };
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
    async *pieces(conv, { file = "", size = 0, sha256 }, options = {}) {
        const hash = new Sha256();
        const patience = new Patience(options);
        const path = filePath(conv, file);
        let received = 0;
        do {
            try {
                for await (const piece of canStream() ? this.stream(path, received, options.signal) : this.ranges(path, received, options.signal)) {
                    hash.update(piece.bytes);
                    patience.progressed();
                    tell(options.progress, { sent: (received += piece.bytes.length), size });
                    yield piece;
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
    async *stream(path, offset, signal) {
        const response = await this.send(path, { method: "GET", headers: offset ? { Range: `bytes=${offset}-` } : {}, signal });
        let skip = response.status === 206 ? 0 : offset; // a proxy may ignore Range
        const reader = response.body.getReader();
        try {
            for (;;) {
                const { done, value } = await reader.read();
                if (done)
                    return;
                if (value.length > skip)
                    yield { bytes: value.subarray(skip) };
                skip = Math.max(0, skip - value.length);
            }
        }
        finally {
            reader.cancel().catch(() => { });
        }
    }
    /** Downloads one range per request. Without streams, this is what reports progress, detects a stall and makes a download resumable. */
    async *ranges(path, offset, signal) {
        for (let more = true; more;) {
            const response = await this.send(path, { method: "GET", headers: { Range: `bytes=${offset}-${offset + rangeBytes - 1}` }, signal });
            const partial = response.status === 206; // a proxy may ignore Range
            const blob = (await response.blob()).slice(partial ? 0 : offset);
            if (!blob.size)
                return;
            yield { bytes: new Uint8Array(await bufferOf(blob)), blob };
            offset += blob.size;
            more = partial && offset < Number(response.headers.get("Content-Range")?.split("/")[1]);
        }
    }
    /** Sends one request to the current node. If that node is down, later requests use the next one. */
    async send(path, request) {
        if (request.body && ++this.bodies > bodiesMax)
            await new Promise((turn) => this.queue.push(turn));
        const node = this.nodes.current;
        const attempt = async (refused) => {
            const token = await bounded(this.token(refused), "an access token", request.signal);
            return transfer(node + path, { ...request, headers: { ...request.headers, Authorization: `Bearer ${token}` } });
        };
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
