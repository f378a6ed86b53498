// The codes of docs/errors.md, in the order of their close codes.
const comeBack = [
  "internal", "shutting_down", "slow_reader", "busy", "rate_limited", "unavailable", "disk_full", "moved", "not_leader",
  "behind", "timeout", "canceled", "predecessor_missing", "stale_key",
] as const;
const stayAway = [
  "invalid", "unauthenticated", "too_large", "invalid_utf8", "unknown_type", "unsupported_version", "forbidden",
  "not_found", "exists", "conflict", "expired", "member_limit", "last_owner", "already_member", "not_member",
  "fixed_members", "replaced", "wrong_cluster", "bad_join_token", "corrupt", "stale_login",
] as const;

/** What went wrong, for programs. A newer service may have further codes. */
export type Code = (typeof comeBack)[number] | (typeof stayAway)[number] | (string & {});

/** Every error of this package: `code` is for programs, `message` for people. */
export class ChatError extends Error {
  override readonly name = "ChatError";

  constructor(
    readonly code: Code,
    message: string,
    /** The shortest wait in ms before another try, as the service said. */
    readonly retryAfter = 0,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }

  /** Whether the same request may succeed later. */
  get retry(): boolean {
    return !(stayAway as readonly string[]).includes(this.code);
  }
}

/** Ends a subscription whose history a restored service has lost behind the entry `common`. Subscribe again from the next one. */
export class Rewound extends ChatError {
  constructor(readonly common: number) {
    super("conflict", "the server was restored from a backup: reload the conversation");
  }
}

/** The code whose connections a node closes with the number n. */
export function codeOfClose(n: number): Code {
  return (n >= 4500 ? stayAway[n - 4500] : comeBack[n - 4000]) ?? "unavailable";
}

/** The error that a node's frame, or the body of an HTTP answer, tells of. */
export function errorOf(frame: { code?: Code; message?: string; detail?: string; retry_after_ms?: number }): ChatError {
  const wait = Number(frame.retry_after_ms);
  const text = frame.message ?? frame.detail ?? "the server rejected the request";
  return new ChatError(frame.code ?? "internal", text, wait > 0 ? Math.min(wait, 30_000) : 0);
}

/** Makes a ChatError of anything that was thrown. */
export function asChatError(cause: unknown, code: Code, message: string): ChatError {
  return cause instanceof ChatError ? cause : new ChatError(code, message, 0, { cause });
}
