/** A thread, and optionally the reply to show in it. */
export interface ThreadTarget {
    root: number;
    seq?: number;
}
/** The result of {@link useUnreadTargets}. Each function is set only while it has a destination. */
export interface UnreadTargets {
    /** Finds the first unread reply of the followed thread that was answered last. */
    findReply?(this: void): Promise<ThreadTarget>;
    /** Jumps to the next unread message that mentions the user. */
    showMention?(this: void): Promise<void>;
}
/** Returns the ways to the unread replies and mentions of a conversation. */
export declare function useUnreadTargets(conv: string): UnreadTargets;
/**
 * Holds the open thread of a conversation. A jump to a reply that is only in its thread opens that thread, and any other jump closes it.
 * It ignores the feature `threads`, because other clients can still write such replies to the user.
 */
export declare function useOpenThread(conv: string): [root: number, open: (target?: ThreadTarget) => void];
