// Which unread messages are meant for the user, and which of them notify. internal/content/attention implements the same rule for the server, and
// client/testdata/attention.json tests both.
import type { FeedRow, Notify } from "./protocol.js";

/** The value of `muted_until` for a mute without an end. */
export const mutedForever = /* @__PURE__ */ Date.UTC(9999, 0);

/**
 * Returns the effective notification preference of a conversation, ignoring any mute. `groups` is the value of the user's
 * `notify` setting. By default, a direct conversation notifies for every message, a group conversation follows `groups`,
 * and a channel notifies at most for mentions.
 */
export function notifyOf({ notify, kind }: Pick<FeedRow, "notify" | "kind">, groups?: Notify): Notify {
  if (notify && notify !== "default") return notify;
  if (kind !== "direct" && groups === "none") return groups;
  return kind === "channel" || (kind !== "direct" && groups === "mentions") ? "mentions" : "all";
}

/** Returns whether the user has left, hidden or deleted a conversation, so that nothing in it is meant for them. */
export const isDismissed = (row: FeedRow): boolean => row.role === "none" || !!row.hidden || !!row.deleted;

/** Returns whether nothing in a conversation notifies the user at the time `now`. */
export function isSilenced(row: FeedRow, groups: Notify | undefined, now: number): boolean {
  return isDismissed(row) || (row.muted_until ?? 0) > now || notifyOf(row, groups) === "none";
}

/**
 * Returns the number of unread mentions and of followed threads with unread replies, whatever the user's preferences. A row that an earlier
 * release wrote does not count the replies that also appear in the conversation, so these count as one if there is nothing else.
 */
export function addressedOf(row: FeedRow): number {
  const { mentions = 0, threads = 0, replies = 0, answer } = row;
  return isDismissed(row) ? 0 : mentions + threads + replies || (answer ? 1 : 0);
}

/** Returns whether a message in the main timeline is after the user's read position, and has not been seen on its own. */
export const isUnseen = ({ read, seen }: Pick<FeedRow, "read" | "seen">, seq: number): boolean => seq > read && !seen?.includes(seq);

/** Returns the number of items in the user's inbox of mentions and replies. */
export const addressedTotalOf = (rows: readonly FeedRow[]): number => rows.reduce((sum, row) => sum + addressedOf(row), 0);

/**
 * Returns how many unread items of a conversation may notify the user, as counted in the badge of push notifications. A
 * thread counts once.
 */
export function wantedOf(row: FeedRow, groups?: Notify): number {
  const notify = notifyOf(row, groups);
  if (notify === "mentions") return addressedOf(row);
  return notify === "all" ? row.unread + (row.threads ?? 0) : 0;
}

/** Returns the number for a row of the list: what notifies the user, or the mentions and replies if the conversation is silenced. */
export function meantForUserOf(row: FeedRow, groups: Notify | undefined, now: number): number {
  return isSilenced(row, groups, now) ? addressedOf(row) : wantedOf(row, groups);
}

/** Returns the number on the app's icon for the rows of an inbox. Conversations that are silenced at the time `now` do not count. */
export function badgeOf(rows: readonly FeedRow[], groups: Notify | undefined, now: number): number {
  return rows.reduce((sum, row) => (isSilenced(row, groups, now) ? sum : sum + wantedOf(row, groups)), 0);
}

/** Returns whether the message of a notification is still unread and meant for the user. `thread` is set for a thread-only reply. */
export function isOutstanding(row: FeedRow, { seq, thread }: { seq: number; thread?: number }, groups?: Notify): boolean {
  if (isDismissed(row)) return false;
  if (row.head < seq) return true; // a notification can be ahead of the list
  if (thread) return !!row.threads && (row.answer ?? 0) >= seq;
  const meant = notifyOf(row, groups) === "all" || addressedOf(row) > 0 || (row.here ?? 0) >= seq;
  return meant && isUnseen(row, seq) && row.unread > 0;
}
