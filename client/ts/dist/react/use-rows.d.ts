import type { Outgoing } from "../message.js";
import type { Entry } from "../protocol.js";
import type { TimelineMessage } from "../state/snapshot.js";
/** One row of a message list. It has either a `message` or an `event`. */
export interface TimelineRow {
    /** Stays the same when an unsent message is stored. */
    key: string;
    /** Missing for an unsent message. */
    seq?: number;
    time: number;
    message?: TimelineMessage | Outgoing;
    /** A system message, such as a new member. */
    event?: Entry;
    newDay: boolean;
    /** The message follows closely on another one of its author. */
    continued: boolean;
    /** The unread marker belongs above this row. */
    firstUnread: boolean;
    /** For the user's own message, the number of other members who have read it. */
    readBy: number;
    /** Whether the user's own message has reached a device of every other member. */
    delivered?: boolean;
}
/** The result of {@link useRows}. */
export interface TimelineRows {
    rows: readonly TimelineRow[];
    /** The row to scroll to. Each jump makes a new object. */
    target?: {
        seq: number;
        highlight: boolean;
    };
}
/** Returns the rows of a conversation or thread, oldest first. It opens at its first unread message. */
export declare function useRows(conv: string, root?: number): TimelineRows;
