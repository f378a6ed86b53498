import { schemeAdvice } from "./address.js";
import { ChatError, errorOf } from "./errors.js";
import { heardDate } from "./ids.js";
const answerWithin = 30_000;
/** Calls a route of the HTTP API (docs/reference/http-api.md), and returns the parsed JSON response. */
export async function http(base, method, path, request = {}, within = answerWithin) {
    const headers = {};
    if (request.token)
        headers["Authorization"] = `Bearer ${request.token}`;
    if (request.key)
        headers["Idempotency-Key"] = request.key;
    const { signal, timeout = signal ? Infinity : within } = request;
    const controller = new AbortController();
    const init = { method, headers, signal: controller.signal, body: JSON.stringify(request.body), keepalive: request.keepalive };
    const abort = () => controller.abort();
    const timer = timeout < 2 ** 31 ? setTimeout(abort, timeout) : undefined;
    if (signal?.aborted)
        abort();
    signal?.addEventListener("abort", abort);
    let response;
    let text;
    try {
        response = await fetch(base + path, init);
        text = await response.text();
    }
    catch (cause) {
        if (signal?.aborted)
            throw new ChatError("canceled", "the request was canceled", 0, { cause });
        throw new ChatError("unavailable", `no response from ${base}${schemeAdvice(base)}`, 0, { cause });
    }
    finally {
        clearTimeout(timer);
        signal?.removeEventListener("abort", abort);
    }
    heardDate(response.headers.get("Date"));
    let answer;
    try {
        answer = text === "" ? undefined : JSON.parse(text);
    }
    catch (cause) {
        // The response came from a proxy or from another kind of server.
        throw new ChatError("unavailable", `unexpected response from ${base} (HTTP ${response.status}, not JSON)`, 0, { cause });
    }
    if (!response.ok)
        throw errorOf((answer ?? {}));
    return answer;
}
