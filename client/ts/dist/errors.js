// The codes of docs/reference/errors.md, in the order of their WebSocket close codes: first the retryable ones,
// then the permanent ones.
const comeBack = [
    "internal", "shutting_down", "slow_reader", "busy", "rate_limited", "unavailable", "disk_full", "moved", "not_leader",
    "behind", "timeout", "canceled", "predecessor_missing", "stale_key",
];
const stayAway = [
    "invalid", "unauthenticated", "too_large", "invalid_utf8", "unknown_type", "unsupported_version", "forbidden",
    "not_found", "exists", "conflict", "expired", "member_limit", "last_owner", "already_member", "not_member",
    "fixed_members", "replaced", "wrong_cluster", "bad_join_token", "corrupt", "stale_login",
];
/**
 * The error type of this package. Branch on `code` and `reason`; `message` is for people and may change between releases.
 *
 * @example
 * ```ts
 * try {
 *   await chat.send({ conv: "tea", text: "Hello" });
 * } catch (error) {
 *   if (error instanceof ChatError && error.code === "forbidden") console.log("You cannot post here.");
 *   else throw error;
 * }
 * ```
 */
export class ChatError extends Error {
    code;
    retryAfter;
    name = "ChatError";
    constructor(
    /** The machine-readable error code. */
    code, message, 
    /** The minimum delay before a retry that the server requested, in milliseconds; 0 if unspecified. */
    retryAfter = 0, options) {
        super(message, options);
        this.code = code;
        this.retryAfter = retryAfter;
    }
    /** Whether the error is temporary, so that the same request may succeed later. */
    get retry() {
        return !stayAway.includes(this.code);
    }
}
/**
 * The error that ends a subscription when the server was restored from a backup and has lost the entries after `common`.
 * Discard those entries, and subscribe again from `common + 1`.
 */
export class Rewound extends ChatError {
    common;
    constructor(common) {
        super("conflict", "the server was restored from a backup: reload the conversation");
        this.common = common;
    }
}
/** Returns the error code for the WebSocket close code n. */
export function codeOfClose(n) {
    return (n >= 4500 ? stayAway[n - 4500] : comeBack[n - 4000]) ?? "unavailable";
}
/** Converts an error frame or the body of an HTTP error response to a ChatError. */
export function errorOf(frame) {
    const { reason, args } = frame;
    const wait = Number(frame.retry_after_ms);
    const text = frame.message ?? frame.detail ?? "the server rejected the request";
    return Object.assign(new ChatError(frame.code ?? "internal", text, wait > 0 ? Math.min(wait, 30_000) : 0), reason && { reason, args });
}
/** Returns cause if it is a ChatError, and otherwise wraps it in one. */
export function asChatError(cause, code, message) {
    return cause instanceof ChatError ? cause : new ChatError(code, message, 0, { cause });
}
