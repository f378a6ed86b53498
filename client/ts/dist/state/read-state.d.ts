import type { LiveTimeline } from "./live-timeline.js";
/** The number of unread messages above which the first one counts as far away. */
export declare const nearUnreadMax = 200;
/** Where the unread messages began when a timeline was opened. */
export interface UnreadFrom {
    /** The sequence number after the user's read position. */
    seq: number;
    count: number;
    /** There may be more than `count`, because only the loaded replies of a thread can be counted. */
    more?: boolean;
}
/** The user's position in a conversation. It lasts while the timeline is open. */
export declare class ReadState {
    #private;
    protected readonly timeline: LiveTimeline;
    from: UnreadFrom | undefined;
    /** Whether unread messages are above what the reader sees. They stay unread until the reader returns to them. */
    skipped: boolean;
    /** Whether opening the conversation has removed its flag "marked as unread". */
    wasFlagged: boolean;
    constructor(timeline: LiveTimeline);
    /** The sequence number up to which the user has read, or undefined if that is not known. */
    get position(): number | undefined;
    /** The number of unread messages. */
    get count(): number;
    /** Whether there may be more unread messages than {@link count}. */
    get more(): boolean;
    /** Where the unread messages begin now. */
    get unread(): UnreadFrom;
    /** Whether the shown messages begin early enough to include the first unread one. */
    get reached(): boolean;
    /** Whether unread messages that are not loaded may be addressed to the user. */
    get mayBePersonal(): boolean;
    /** Whether the server has moved the position without a receipt, for example when the user was added. A mark then has an effect. */
    get owesReceipt(): boolean;
    /** Finds where the unread messages begin. The timeline calls it when it first has messages, and again when it has the server's row. */
    locate(): void;
    /** Moves the position forward. */
    mark(seq: number): void;
    /** Stops counting a message as a mention or reply, although those before it stay unread. After a failure, the next call tries again. */
    markSeen(seq: number): void;
    /** Tells the inbox what remains unread until the server has the position. Call it after the user's own messages, which must not count. */
    recount(): void;
    /** Marks everything that is loaded as read, because the user has asked for it. */
    markAll(): void;
    setSkipped(skipped: boolean): void;
    /** Removes the flag "marked as unread". After a failure, it remains. */
    clearFlag(): void;
    /** Passes a delayed mark to the client. */
    flush(): void;
    /** Forgets everything, because the timeline was closed, or a restored server reuses its sequence numbers. */
    reset(): void;
}
