/** The options of {@link Requester.request}. */
export interface RequestOptions {
    /** The query parameters. Undefined values are omitted. */
    query?: Record<string, string | number | boolean | undefined>;
    /** The request body, which is sent as JSON. */
    body?: unknown;
    /** An idempotency key from `newID`, which makes it safe to retry a request that changes state. */
    key?: string;
    /** Allows retries without a key, because repeating the request has no further effect. GET requests are always retried. */
    idempotent?: boolean;
    /** The time limit for one attempt, in milliseconds. The default is 20 seconds. */
    timeout?: number;
    /** Cancels the request. */
    signal?: AbortSignal;
    /** Sends the request with a token for this user instead of the application's. It requires the `secret` option. An explicit undefined is an error. */
    user?: string;
    /** Uses the application role even for an admin route, so that the request cannot affect an administrator. */
    asApp?: boolean;
}
/** Calls the routes of the HTTP API. {@link Backend} implements it. */
export interface Requester {
    /** Sends a request and returns the parsed JSON response. It rejects with a `ChatError`. */
    request<T>(method: string, path: string, options?: RequestOptions): Promise<T>;
}
/** A template tag that escapes each value as one segment of a URL path, as in path`/v1/conversations/${conv}`. */
export declare function path(parts: TemplateStringsArray, ...values: (string | number)[]): string;
/** Resolves after `ms`, or when the signal aborts. */
export declare function sleep(ms: number, signal: AbortSignal | undefined): Promise<void>;
