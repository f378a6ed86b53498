import type { FeedRow, Notify } from "./protocol.js";
/** The value of `muted_until` for a mute without an end. */
export declare const mutedForever: number;
/**
 * Returns the effective notification preference of a conversation, ignoring any mute. `groups` is the value of the user's
 * `notify` setting. By default, a direct conversation notifies for every message, a group conversation follows `groups`,
 * and a channel notifies at most for mentions.
 */
export declare function notifyOf({ notify, kind }: Pick<FeedRow, "notify" | "kind">, groups?: Notify): Notify;
/** Returns whether the user has left, hidden or deleted a conversation, so that nothing in it is meant for them. */
export declare const isDismissed: (row: FeedRow) => boolean;
/** Returns whether nothing in a conversation notifies the user at the time `now`. */
export declare function isSilenced(row: FeedRow, groups: Notify | undefined, now: number): boolean;
/**
 * Returns the number of unread mentions and of followed threads with unread replies, whatever the user's preferences. A row that an earlier
 * release wrote does not count the replies that also appear in the conversation, so these count as one if there is nothing else.
 */
export declare function addressedOf(row: FeedRow): number;
/** Returns whether a message in the main timeline is after the user's read position, and has not been seen on its own. */
export declare const isUnseen: ({ read, seen }: Pick<FeedRow, "read" | "seen">, seq: number) => boolean;
/** Returns the number of items in the user's inbox of mentions and replies. */
export declare const addressedTotalOf: (rows: readonly FeedRow[]) => number;
/**
 * Returns how many unread items of a conversation may notify the user, as counted in the badge of push notifications. A
 * thread counts once.
 */
export declare function wantedOf(row: FeedRow, groups?: Notify): number;
/** Returns the number for a row of the list: what notifies the user, or the mentions and replies if the conversation is silenced. */
export declare function meantForUserOf(row: FeedRow, groups: Notify | undefined, now: number): number;
/** Returns the number on the app's icon for the rows of an inbox. Conversations that are silenced at the time `now` do not count. */
export declare function badgeOf(rows: readonly FeedRow[], groups: Notify | undefined, now: number): number;
/** Returns whether the message of a notification is still unread and meant for the user. `thread` is set for a thread-only reply. */
export declare function isOutstanding(row: FeedRow, { seq, thread }: {
    seq: number;
    thread?: number;
}, groups?: Notify): boolean;
