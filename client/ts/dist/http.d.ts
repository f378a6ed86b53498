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
    /** The time limit for the whole response, in milliseconds. The default is 30 seconds, or none for a long poll with a `signal`. */
    timeout?: number;
}
/** Returns whether the server may delay its response until something changes. */
export declare const isLongPoll: (path: string) => boolean;
/** Calls a route of the HTTP API (docs/reference/http-api.md), and returns the parsed JSON response. */
export declare function http<T>(base: string, method: string, path: string, request?: HttpRequest, within?: number): Promise<T>;
