import { type Timeline, type TimelineState } from "../timeline.js";
/** A timeline's snapshot and methods. */
export type TimelineView = Required<Omit<TimelineState, "error" | "info">> & Pick<TimelineState, "error" | "info"> & Pick<Timeline, "loadOlder" | "loadNewer" | "jumpTo" | "reload">;
/** Returns the messages of a conversation, with the user's unsent messages, read receipts and typing users. */
export declare function useTimeline(conv: string): TimelineView;
/** Like {@link useTimeline}, but returns the message `root` and its replies. */
export declare function useThread(conv: string, root: number): TimelineView;
