import { ChatError } from "../errors.js";
/** A template tag that escapes each value as one segment of a URL path, as in path`/v1/conversations/${conv}`. */
export function path(parts, ...values) {
    const segments = values.map((value) => {
        // URL parsers resolve these segments even if they are escaped, so the request would go to another route.
        if (["", ".", ".."].includes(String(value)))
            throw new ChatError("invalid", `${JSON.stringify(value)} cannot be used as an ID in a URL`);
        return encodeURIComponent(value);
    });
    return String.raw({ raw: parts }, ...segments);
}
/** Resolves after `ms`, or when the signal aborts. */
export function sleep(ms, signal) {
    if (ms <= 0 || signal?.aborted)
        return Promise.resolve();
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
