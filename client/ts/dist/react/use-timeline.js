"use client";
// These hooks are apart from provider.ts, so that a page which shows only the inbox does not load the timelines.
import { useMemo, useSyncExternalStore } from "react";
import { idleTimeline, repliesOf } from "../timeline.js";
import { useChat } from "./provider.js";
/** Returns the messages of a conversation, with the user's unsent messages, read receipts and typing users. */
export function useTimeline(conv) {
    return useThread(conv, 0);
}
/** Like {@link useTimeline}, but returns the message `root` and its replies. */
export function useThread(conv, root) {
    const timeline = repliesOf(useChat(), conv, root);
    const state = useSyncExternalStore(timeline.subscribe, timeline.getSnapshot, () => idleTimeline);
    const { loadOlder, loadNewer, jumpTo, reload } = timeline;
    return useMemo(() => ({ ...state, loadOlder, loadNewer, jumpTo, reload }), [state, loadOlder, loadNewer, jumpTo, reload]);
}
