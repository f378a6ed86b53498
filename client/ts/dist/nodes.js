import { baseURL } from "./address.js";
import { ChatError } from "./errors.js";
import { http } from "./http.js";
import { newID } from "./ids.js";
const learnedMax = 10;
const discoverEvery = 60_000;
const readWithin = 10_000; // shorter timeout for reads when another node could be tried
/**
 * A list of a cluster's nodes, with failover and discovery. It starts with the given addresses, and adds those from `GET
 * /v1/frontends`. Pass it instead of an address to `connect`, `Session` or `Files`, so that they switch to another node
 * when the current one is down.
 *
 * @example
 * ```ts
 * const nodes = new Nodes(["https://chat1.example.org", "https://chat2.example.org"]);
 * const session = await Session.signIn(nodes, { user: "ann", password });
 * const chat = connect(nodes, { session });
 * ```
 */
export class Nodes {
    /** The base URL of the node that requests are currently sent to. */
    current;
    given;
    learned = [];
    asked = -discoverEvery; // when the nodes were last requested; Infinity disables discovery
    asking;
    /**
     * @param addresses One or more node addresses, each a URL or `host:port`, which means https except on loopback.
     * @param options With `discover: false`, only the given addresses are used, for example those of a proxy.
     */
    constructor(addresses, options) {
        if (options?.discover === false)
            this.asked = Infinity;
        this.given = [addresses].flat().map(baseURL);
        if (!this.given[0])
            throw new ChatError("invalid", "at least one server address is required");
        this.current = this.given[0];
    }
    /** The base URLs of all known nodes, starting with the given ones. */
    get all() {
        return [...new Set([...this.given, ...this.learned])];
    }
    /** Requests the list of nodes from the current node, at most once per minute. Never rejects. */
    async discover() {
        if (performance.now() - this.asked >= discoverEvery) {
            this.asked = performance.now();
            this.asking = this.ask(this.current).catch(() => { }); // on failure, keep the known nodes
        }
        await this.asking;
    }
    /** Reports that `node` is down. If it is still the current node, the next one becomes current. */
    failed(node) {
        const { all } = this;
        if (node === this.current)
            this.current = all[(all.indexOf(node) + 1) % all.length];
    }
    /**
     * Calls an HTTP route on the first available node. A POST without an idempotency key is not retried, because it may have
     * taken effect. The exceptions are the sign-in, refresh, sign-out and invitation preview routes. PUT, PATCH and DELETE requests
     * get a key if they have none, so that an attempt that is still on its way cannot undo a later change.
     */
    async http(method, path, request = {}) {
        if (method !== "GET" && method !== "POST")
            request = { ...request, key: request.key || newID() };
        const repeatable = method !== "POST" || request.key || ["/v1/login", "/v1/refresh", "/v1/logout", "/v1/invitation"].includes(path);
        for (let left = this.all.length - 1;; left--) {
            const node = this.current;
            const quick = left > 0 && method === "GET" && !/[?&]wait=/.test(path);
            try {
                const answer = await http(node, method, path, request, quick ? readWithin : undefined);
                void this.discover();
                return answer;
            }
            catch (error) {
                // An error without a cause is a response from a running node.
                const { code, cause } = error;
                const gone = code === "shutting_down" || (code === "unavailable" && cause);
                if (gone)
                    this.failed(node);
                if (!gone || !repeatable || !left)
                    throw error;
            }
        }
    }
    async ask(node) {
        // A page that is served through a proxy must keep using that proxy. Send the page's origin so that the node
        // can detect this.
        const page = globalThis.location?.origin;
        const query = this.given.includes(page) ? `?page=${encodeURIComponent(page)}` : "";
        const { frontends } = await http(node, "GET", `/v1/frontends${query}`);
        const named = frontends.map(({ url }) => baseURL(url.replace(/\/v1\/ws$/, "")));
        // Never downgrade from TLS, which would expose the token.
        const safe = named.filter((url) => node.startsWith("http:") || url.startsWith("https:"));
        this.learned = [...new Set([...safe, ...this.learned])].slice(0, learnedMax);
    }
}
