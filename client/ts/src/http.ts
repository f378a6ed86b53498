import { ChatError, errorOf } from "./errors.js";
import { heardDate } from "./ids.js";

const answerWithin = 30_000;

export interface HttpRequest {
  token?: string;
  /** Sent as JSON. */
  body?: unknown;
  /** Makes a request that changes something safe to repeat. */
  key?: string;
  signal?: AbortSignal;
}

/** Calls a route of docs/http.md or docs/accounts.md, and gives its JSON. */
export async function http<T>(base: string, method: string, path: string, request: HttpRequest = {}, within = answerWithin): Promise<T> {
  const headers: Record<string, string> = {};
  if (request.token) headers["Authorization"] = `Bearer ${request.token}`;
  if (request.key) headers["Idempotency-Key"] = request.key;
  const late = AbortSignal.timeout(within);
  const init: RequestInit = { method, headers, signal: request.signal ?? late };
  if (request.body !== undefined) init.body = JSON.stringify(request.body);
  let response: Response;
  let text: string;
  try {
    response = await fetch(base + path, init);
    text = await response.text();
  } catch (cause) {
    if (request.signal?.aborted) throw new ChatError("canceled", "the request was canceled", 0, { cause });
    throw new ChatError("unavailable", `no response from ${base}`, 0, { cause });
  }
  heardDate(response.headers.get("Date"));
  let answer: unknown;
  try {
    answer = text === "" ? undefined : JSON.parse(text);
  } catch (cause) {
    // A proxy answered, or something that is no node.
    throw new ChatError("unavailable", `unexpected response from ${base} (HTTP ${response.status}, not JSON)`, 0, { cause });
  }
  if (!response.ok) throw errorOf((answer ?? {}) as Parameters<typeof errorOf>[0]);
  return answer as T;
}
