"use client";
// These hooks are apart from provider.ts, so that a page which shows only the inbox does not load the timelines.
import { useMemo, useSyncExternalStore } from "react";
import { idleTimeline, repliesOf, type Timeline, type TimelineState } from "../timeline.js";
import { useChat } from "./provider.js";

/** A timeline's snapshot and methods. */
export type TimelineView = Required<Omit<TimelineState, "error" | "info">> &
  Pick<TimelineState, "error" | "info"> &
  Pick<Timeline, "loadOlder" | "loadNewer" | "jumpTo" | "reload">;

/** Returns the messages of a conversation, with the user's unsent messages, read receipts and typing users. */
export function useTimeline(conv: string): TimelineView {
  return useThread(conv, 0);
}

/** Like {@link useTimeline}, but returns the message `root` and its replies. */
export function useThread(conv: string, root: number): TimelineView {
  const timeline = repliesOf(useChat(), conv, root);
  const state = useSyncExternalStore(timeline.subscribe, timeline.getSnapshot, () => idleTimeline);
  const { loadOlder, loadNewer, jumpTo, reload } = timeline;
  return useMemo(() => ({ ...state, loadOlder, loadNewer, jumpTo, reload }) as TimelineView, [state, loadOlder, loadNewer, jumpTo, reload]);
}
