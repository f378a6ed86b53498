// The codes of docs/errors.md, in the order of their close codes.
const comeBack = [
    "internal", "shutting_down", "slow_reader", "busy", "rate_limited", "unavailable", "disk_full", "moved", "not_leader",
    "behind", "timeout", "canceled", "predecessor_missing", "stale_key",
];
const stayAway = [
    "invalid", "unauthenticated", "too_large", "invalid_utf8", "unknown_type", "unsupported_version", "forbidden",
    "not_found", "exists", "conflict", "expired", "member_limit", "last_owner", "already_member", "not_member",
    "fixed_members", "replaced", "wrong_cluster", "bad_join_token", "corrupt", "stale_login",
];
/** Every error of this package: `code` is for programs, `message` for people. */
export class ChatError extends Error {
    code;
    retryAfter;
    name = "ChatError";
    constructor(code, message, 
    /** The shortest wait in ms before another try, as the service said. */
    retryAfter = 0, options) {
        super(message, options);
        this.code = code;
        this.retryAfter = retryAfter;
    }
    /** Whether the same request may succeed later. */
    get retry() {
        return !stayAway.includes(this.code);
    }
}
/** Ends a subscription whose history a restored service has lost behind the entry `common`. Subscribe again from the next one. */
export class Rewound extends ChatError {
    common;
    constructor(common) {
        super("conflict", "the server was restored from a backup: reload the conversation");
        this.common = common;
    }
}
/** The code whose connections a node closes with the number n. */
export function codeOfClose(n) {
    return (n >= 4500 ? stayAway[n - 4500] : comeBack[n - 4000]) ?? "unavailable";
}
/** The error that a node's frame, or the body of an HTTP answer, tells of. */
export function errorOf(frame) {
    const wait = Number(frame.retry_after_ms);
    const text = frame.message ?? frame.detail ?? "the server rejected the request";
    return new ChatError(frame.code ?? "internal", text, wait > 0 ? Math.min(wait, 30_000) : 0);
}
/** Makes a ChatError of anything that was thrown. */
export function asChatError(cause, code, message) {
    return cause instanceof ChatError ? cause : new ChatError(code, message, 0, { cause });
}
