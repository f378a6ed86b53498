"use client";
import { useEffect, useRef } from "react";
import { trackReading, type ReadingView } from "../reading.js";
import type { LiveTimeline } from "../state/live-timeline.js";
import { repliesOf } from "../timeline.js";
import { useChat } from "./provider.js";

/**
 * Marks the messages of a conversation or thread as read once a person could see them. `look` is called four times per second, and returns
 * undefined while the list is hidden or the user is away.
 */
export function useReading(conv: string, root: number, look: () => ReadingView | undefined): void {
  const chat = useChat();
  const latest = useRef(look);
  useEffect(() => void (latest.current = look));
  useEffect(() => {
    const timeline = repliesOf(chat, conv, root);
    // If the list has passed unread messages, as in a hidden tab, it returns to the first one. The target of a link stays in view.
    const goBack = (live: LiveTimeline) => {
      const { focus } = timeline.getSnapshot();
      if (focus && !focus.unread && latest.current()?.visible.includes(focus.seq)) return;
      timeline.jumpToUnread(live.reads.position! + 1).catch(() => {}); // the next look tries again
    };
    return timeline.attach((live) => trackReading(live, () => latest.current(), () => goBack(live)));
  }, [chat, conv, root]);
}
