import { type HttpRequest } from "./http.js";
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
export declare class Nodes {
    /** The base URL of the node that requests are currently sent to. */
    current: string;
    private readonly given;
    private learned;
    private asked;
    private asking;
    /**
     * @param addresses One or more node addresses, each a URL or `host:port`, which means https except on loopback.
     * @param options With `discover: false`, only the given addresses are used, for example those of a proxy.
     */
    constructor(addresses: string | string[], options?: {
        discover?: boolean;
    });
    /** The base URLs of all known nodes, starting with the given ones. */
    get all(): string[];
    /** Requests the list of nodes from the current node, at most once per minute. Never rejects. */
    discover(): Promise<void>;
    /** Reports that `node` is down. If it is still the current node, the next one becomes current. */
    failed(node: string): void;
    /**
     * Calls an HTTP route on the first available node. A POST without an idempotency key is not retried, because it may have
     * taken effect. The exceptions are the sign-in, refresh, sign-out and invitation preview routes. PUT, PATCH and DELETE requests
     * get a key if they have none, so that an attempt that is still on its way cannot undo a later change.
     */
    http<T>(method: string, path: string, request?: HttpRequest): Promise<T>;
    private ask;
}
