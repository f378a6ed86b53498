/** The options of an HTTP request. */
export interface HttpRequest {
    /** The bearer token. */
    token?: string;
    /** The request body, which is sent as JSON. */
    body?: unknown;
    /** An idempotency key, which makes it safe to retry a request that changes state. */
    key?: string;
    /** Cancels the request. */
    signal?: AbortSignal;
    /** The time limit for the whole response, in milliseconds. The default is 30 seconds, or none if there is a `signal`. */
    timeout?: number;
    /** Lets a small request finish after its page has been closed. */
    keepalive?: boolean;
}
/** Calls a route of the HTTP API (docs/reference/http-api.md), and returns the parsed JSON response. */
export declare function http<T>(base: string, method: string, path: string, request?: HttpRequest, within?: number): Promise<T>;
