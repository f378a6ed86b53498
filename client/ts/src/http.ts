import { schemeAdvice } from "./address.js";
import { ChatError, errorOf } from "./errors.js";
import { heardDate } from "./ids.js";

const answerWithin = 30_000;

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
export async function http<T>(base: string, method: string, path: string, request: HttpRequest = {}, within = answerWithin): Promise<T> {
  const headers: Record<string, string> = {};
  if (request.token) headers["Authorization"] = `Bearer ${request.token}`;
  if (request.key) headers["Idempotency-Key"] = request.key;
  const { signal, timeout = signal ? Infinity : within } = request;
  const controller = new AbortController();
  const init = { method, headers, signal: controller.signal, body: JSON.stringify(request.body), keepalive: request.keepalive };
  const abort = () => controller.abort();
  const timer = timeout < 2 ** 31 ? setTimeout(abort, timeout) : undefined;
  if (signal?.aborted) abort();
  signal?.addEventListener("abort", abort);
  let response: Response;
  let text: string;
  try {
    response = await fetch(base + path, init);
    text = await response.text();
  } catch (cause) {
    if (signal?.aborted) throw new ChatError("canceled", "the request was canceled", 0, { cause });
    throw new ChatError("unavailable", `no response from ${base}${schemeAdvice(base)}`, 0, { cause });
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", abort);
  }
  heardDate(response.headers.get("Date"));
  let answer: unknown;
  try {
    answer = text === "" ? undefined : JSON.parse(text);
  } catch (cause) {
    // The response came from a proxy or from another kind of server.
    throw new ChatError("unavailable", `unexpected response from ${base} (HTTP ${response.status}, not JSON)`, 0, { cause });
  }
  if (!response.ok) throw errorOf((answer ?? {}) as Parameters<typeof errorOf>[0]);
  return answer as T;
}
