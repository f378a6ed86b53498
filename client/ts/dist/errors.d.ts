declare const comeBack: readonly ["internal", "shutting_down", "slow_reader", "busy", "rate_limited", "unavailable", "disk_full", "moved", "not_leader", "behind", "timeout", "canceled", "predecessor_missing", "stale_key"];
declare const stayAway: readonly ["invalid", "unauthenticated", "too_large", "invalid_utf8", "unknown_type", "unsupported_version", "forbidden", "not_found", "exists", "conflict", "expired", "member_limit", "last_owner", "already_member", "not_member", "fixed_members", "replaced", "wrong_cluster", "bad_join_token", "corrupt", "stale_login"];
/** A machine-readable error code; see docs/reference/errors.md. Newer servers may add codes. */
export type Code = (typeof comeBack)[number] | (typeof stayAway)[number] | (string & {});
/** The values that the explanation of an error's reason refers to. Only those that apply to the reason are set. */
export interface ErrorArgs {
    /** The limit that was exceeded. */
    limit?: number;
    /** When the cause ends, as a Unix time in milliseconds. */
    until?: number;
    /** The user that the error is about. */
    user?: string;
    /** Text from the request or from the application. Do not translate it. */
    text?: string;
}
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
export declare class ChatError extends Error {
    /** The machine-readable error code. */
    readonly code: Code;
    /** The minimum delay before a retry that the server requested, in milliseconds; 0 if unspecified. */
    readonly retryAfter: number;
    readonly name = "ChatError";
    /** The specific cause, as listed in docs/reference/errors.md. If it is missing or unknown, rely on `code`. */
    readonly reason?: string;
    /** The values that belong to `reason`. */
    readonly args?: ErrorArgs;
    constructor(
    /** The machine-readable error code. */
    code: Code, message: string, 
    /** The minimum delay before a retry that the server requested, in milliseconds; 0 if unspecified. */
    retryAfter?: number, options?: ErrorOptions);
    /** Whether the error is temporary, so that the same request may succeed later. */
    get retry(): boolean;
}
/**
 * The error that ends a subscription when the server was restored from a backup and has lost the entries after `common`.
 * Discard those entries, and subscribe again from `common + 1`.
 */
export declare class Rewound extends ChatError {
    readonly common: number;
    constructor(common: number);
}
/** Returns the error code for the WebSocket close code n. */
export declare function codeOfClose(n: number): Code;
/** Converts an error frame or the body of an HTTP error response to a ChatError. */
export declare function errorOf(frame: {
    code?: Code;
    reason?: string;
    args?: ErrorArgs;
    message?: string;
    detail?: string;
    retry_after_ms?: number;
}): ChatError;
/** Returns cause if it is a ChatError, and otherwise wraps it in one. */
export declare function asChatError(cause: unknown, code: Code, message: string): ChatError;
export {};
