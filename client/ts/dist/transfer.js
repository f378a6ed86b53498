import { asChatError, ChatError, errorOf } from "./errors.js";
const silenceMax = 45_000; // timeout in ms without data in either direction; the server's is 60 s
const stepBytes = 64 << 10;
/** Returns a signal that aborts when `outer` aborts, or when `alive` has not been called for `silenceMax` ms. */
export function watchdog(outer) {
    const controller = new AbortController();
    const abort = () => controller.abort();
    let timer = setTimeout(abort, silenceMax);
    outer?.addEventListener("abort", abort);
    if (outer?.aborted)
        abort();
    return {
        signal: controller.signal,
        alive() {
            clearTimeout(timer);
            timer = setTimeout(abort, silenceMax);
        },
        stop() {
            clearTimeout(timer);
            outer?.removeEventListener("abort", abort);
        },
    };
}
export const canceled = (cause) => new ChatError("canceled", "the transfer was canceled", 0, { cause });
/** Waits for `work`, but rejects after `silenceMax` ms or when `signal` aborts. */
export function bounded(work, what, signal) {
    const dog = watchdog(signal);
    return new Promise((resolve, reject) => {
        const fail = () => reject(signal?.aborted ? canceled() : new ChatError("timeout", `timed out waiting for ${what}`));
        if (dog.signal.aborted)
            fail();
        dog.signal.addEventListener("abort", fail);
        Promise.resolve(work).then(resolve, reject);
    }).finally(dog.stop);
}
/** Returns whether a response can be read piece by piece. In React Native it cannot. */
export const canStream = () => !!new Response("-").body;
/** Sends one request and returns the response if it succeeded. An error has a `cause` if it did not come from a node. */
export async function transfer(url, request) {
    const dog = watchdog(request.signal);
    let ended = false;
    const progress = (sent) => {
        if (ended)
            return; // Node.js may keep reading the body after the request has failed
        dog.alive();
        request.progress?.(sent);
    };
    try {
        const send = request.body && globalThis.XMLHttpRequest ? byXHR : byFetch;
        const response = await send(url, { ...request, signal: dog.signal, progress });
        if (!response.ok)
            throw await refusal(response);
        if (!canStream())
            return new Response((await (request.method === "GET" ? response.blob() : response.text())) || null, response);
        return response.body && response.status !== 204 ? new Response(boundedBody(response.body, request.signal), response) : response;
    }
    catch (cause) {
        if (request.signal?.aborted)
            throw canceled(cause);
        throw cause instanceof ChatError ? cause : new ChatError("unavailable", `no response from ${new URL(url).origin}`, 0, { cause });
    }
    finally {
        ended = true;
        dog.stop();
    }
}
/** Returns a stream that fails when the network stalls or `signal` aborts. The time that a slow consumer takes does not count. */
function boundedBody(body, signal) {
    const reader = body.getReader();
    const cancel = () => void reader.cancel().catch(() => { });
    const pull = async (stream) => {
        try {
            const { done, value } = await bounded(reader.read(), "the response", signal);
            if (done)
                stream.close();
            else
                stream.enqueue(value);
        }
        catch (cause) {
            cancel();
            throw asChatError(cause, "unavailable", "the response was interrupted");
        }
    };
    return new ReadableStream({ pull, cancel }, { highWaterMark: 0 });
}
async function refusal(response) {
    const problem = await response.json().catch(() => null);
    if (problem?.code)
        return errorOf(problem);
    // The response has no error body, because it came from a proxy or the request was HEAD.
    const code = { 401: "unauthenticated", 404: "not_found", 410: "expired", 413: "too_large" }[response.status] ?? "unavailable";
    return new ChatError(code, `the request failed with HTTP status ${response.status}`, 0, { cause: response });
}
/** Sends with XMLHttpRequest, the only browser API that reports upload progress. */
function byXHR(url, { method, headers, body, signal, progress }) {
    return new Promise((resolve, reject) => {
        if (signal?.aborted)
            throw canceled();
        const xhr = new XMLHttpRequest();
        xhr.open(method, url);
        // React Native for Android rejects a body without a type.
        const typed = Object.keys(headers).some((name) => /^content-type$/i.test(name));
        if (!typed)
            xhr.setRequestHeader("Content-Type", "application/octet-stream");
        for (const [name, value] of Object.entries(headers))
            xhr.setRequestHeader(name, value);
        xhr.upload.onprogress = ({ loaded }) => progress?.(loaded);
        xhr.onload = () => resolve(new Response(xhr.responseText || null, { status: xhr.status }));
        xhr.onerror = xhr.onabort = xhr.ontimeout = reject;
        signal?.addEventListener("abort", () => xhr.abort());
        xhr.send(body);
    });
}
/** Sends with fetch. Node.js reads a streamed body only as fast as it sends it, which gives the upload progress. */
function byFetch(url, { method, headers, body, signal = undefined, progress }) {
    if (!body?.byteLength || "WorkerGlobalScope" in globalThis)
        return fetch(url, { method, headers, body, signal });
    let sent = 0;
    const pull = (stream) => {
        progress?.(sent);
        if (sent === body.byteLength)
            return stream.close();
        const step = Math.min(stepBytes, body.byteLength - sent);
        stream.enqueue(new Uint8Array(body, sent, step));
        sent += step;
    };
    const sized = { ...headers, "Content-Length": String(body.byteLength) };
    return fetch(url, { method, headers: sized, body: new ReadableStream({ pull }), duplex: "half", signal });
}
/** Waits for `ms`, or until the device comes back online or the caller aborts. */
export function pause(ms, signal) {
    return new Promise((resolve, reject) => {
        const end = () => {
            clearTimeout(timer);
            globalThis.removeEventListener?.("online", end);
            signal?.removeEventListener("abort", end);
            if (signal?.aborted)
                reject(canceled());
            else
                resolve();
        };
        const timer = setTimeout(end, signal?.aborted ? 0 : ms);
        globalThis.addEventListener?.("online", end);
        signal?.addEventListener("abort", end);
    });
}
