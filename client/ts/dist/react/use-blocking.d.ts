/** The result of {@link useBlocking}. */
export interface Blocking {
    /** The other user of a direct conversation or of a group conversation of two, or "". */
    other: string;
    blocked: boolean;
    /** Set if the user may block `other`, and the feature is on. */
    setBlocked?(this: void, blocked: boolean): Promise<void>;
}
/** Returns whether the user has blocked the other user of a conversation. A block is a setting of their direct conversation. */
export declare function useBlocking(conv: string): Blocking;
