import { baseURL } from "../address.js";
import { ChatError } from "../errors.js";
import { http } from "../http.js";
import { newID } from "../ids.js";
import { pauseAfter } from "../retry.js";
import { Changes } from "./changes.js";
import { Channels } from "./channels.js";
import { Conversations } from "./conversations.js";
import { Messages } from "./messages.js";
import { sleep } from "./request.js";
import { SCIM } from "./scim.js";
import { Signer } from "./token.js";
import { Moderation } from "./moderation.js";
import { Imports } from "./imports.js";
import { Users } from "./users.js";
import { Webhooks } from "./webhooks.js";
const attemptTimeout = 20_000;
const retryFor = 30_000; // longer than an election
const ownTokenLife = 300; // seconds
/**
 * The client for an application's server. It issues tokens for the application's users, and manages users and conversations over HTTP. It holds no connection,
 * so it needs no closing. Never use it in a browser: its credentials give access to every conversation.
 *
 * @example
 * ```ts
 * import { Backend } from "@chatnode/client/backend";
 *
 * const backend = new Backend("http://127.0.0.1:7400", { secret: process.env.CHATNODE_AUTH_SECRET });
 * const token = await backend.token("ann", { can: ["read", "send"], confined: true });
 * ```
 */
export class Backend {
    /** Conversations and their members. */
    conversations = new Conversations(this);
    /** The messages of any conversation. */
    messages = new Messages(this, () => this.user);
    /** History imports from other chat systems. */
    imports = new Imports(this);
    /** Public channels and default channels. */
    channels = new Channels(this);
    /** SCIM groups and their mappings to conversations. */
    scim = new SCIM(this);
    /** Accounts, profiles and sessions. */
    users = new Users(this);
    /** The change stream: every entry of every conversation. */
    changes = new Changes(this);
    /** Cluster webhooks, which post the change stream to an endpoint. */
    webhooks = new Webhooks(this);
    /** Bans, restrictions, invite links and the report queue. */
    moderation = new Moderation(this);
    nodes;
    user;
    signer;
    #token;
    preferred = 0; // the index of the node to try first
    /** @param nodes The addresses of the nodes or of a reverse proxy. Additional addresses are used for failover. */
    constructor(nodes, { secret, audience, user = "app", token }) {
        this.nodes = [nodes].flat().map(baseURL);
        if (this.nodes.length === 0)
            throw new ChatError("invalid", "specify the address of at least one node");
        if (!secret === !token)
            throw new ChatError("invalid", "set exactly one of the options secret (the cluster's auth secret) and token");
        this.signer = secret ? new Signer(secret, audience) : undefined;
        this.user = user;
        this.#token = token;
    }
    /** Returns a token with which one of the application's users can connect. It is signed locally, and the user needs no account. */
    async token(user, options = {}) {
        if (!this.signer)
            throw new ChatError("invalid", "issuing a token or acting as a user requires the secret option");
        return this.signer.sign(user, options);
    }
    /** Sends a test email. If email is disabled or the SMTP server does not accept the message, it rejects with the code `conflict` and the server's reply. */
    async sendTestEmail(to) {
        await this.request("POST", "/v1/admin/email/test", { body: { to }, timeout: 180_000 });
    }
    /**
     * Calls any route of the HTTP API (docs/reference/http-api.md). If the request is safe to repeat, it is retried on the other nodes for up to 30 seconds
     * after a temporary error.
     */
    async request(method, path, options = {}) {
        const { query = {}, body, timeout = attemptTimeout, signal } = options;
        const key = options.key || (options.idempotent ? newID() : undefined); // so that an attempt that is still on its way cannot undo a later change
        const given = Object.entries(query).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]]));
        const target = given.length ? `${path}?${new URLSearchParams(given)}` : path;
        const repeatable = method === "GET" || !!key;
        const until = performance.now() + retryFor;
        for (let attempt = 0;; attempt++) {
            const token = await this.credentials(path, options);
            const node = this.preferred;
            try {
                return await withTimeout(timeout, signal, (signal) => http(this.nodes[node], method, target, { token, body, key, signal }));
            }
            catch (error) {
                if (!(error instanceof ChatError) || !error.retry || signal?.aborted)
                    throw error;
                this.preferred = (node + 1) % this.nodes.length;
                const untried = attempt + 1 < this.nodes.length;
                const pause = untried ? error.retryAfter : pauseAfter(error, Math.min(attempt, 3));
                if (!repeatable || (!untried && performance.now() + pause > until))
                    throw error;
                await sleep(pause, signal);
            }
        }
    }
    /** Returns the token for a request. A token has either the scope for the admin API or the application role, so the route decides. */
    async credentials(path, options) {
        // An undefined user is an error. The request must not get the application's rights instead.
        if ("user" in options)
            return this.token(options.user, { ttl: ownTokenLife });
        if (!this.signer)
            return typeof this.#token === "function" ? this.#token() : this.#token;
        return this.signer.sign(this.user, { ttl: ownTokenLife }, path.startsWith("/v1/admin/") && !options.asApp ? "admin" : "admin:app");
    }
}
/** Runs `work` with a signal that aborts after `ms`, or when the caller's signal does. */
async function withTimeout(ms, caller, work) {
    const controller = new AbortController();
    const abort = () => controller.abort();
    const timer = setTimeout(abort, ms);
    if (caller?.aborted)
        abort();
    caller?.addEventListener("abort", abort);
    try {
        return await work(controller.signal);
    }
    catch (cause) {
        if (!controller.signal.aborted || caller?.aborted)
            throw cause;
        throw new ChatError("timeout", "the request timed out; it may still have taken effect", 0, { cause });
    }
    finally {
        clearTimeout(timer);
        caller?.removeEventListener("abort", abort);
    }
}
