import { ChatError } from "../errors.js";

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
export function path(parts: TemplateStringsArray, ...values: (string | number)[]): string {
  const segments = values.map((value) => {
    // URL parsers resolve these segments even if they are escaped, so the request would go to another route.
    if (["", ".", ".."].includes(String(value))) throw new ChatError("invalid", `${JSON.stringify(value)} cannot be used as an ID in a URL`);
    return encodeURIComponent(value);
  });
  return String.raw({ raw: parts }, ...segments);
}

/** Resolves after `ms`, or when the signal aborts. */
export function sleep(ms: number, signal: AbortSignal | undefined): Promise<void> {
  if (ms <= 0 || signal?.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const done = () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", done);
      resolve();
    };
    const timer = setTimeout(done, ms);
    signal?.addEventListener("abort", done);
  });
}
