"use client";
import { useEffect, useRef } from "react";
import { trackReading, type ReadingView } from "../reading.js";
import type { LiveTimeline } from "../state/live-timeline.js";
import { repliesOf } from "../timeline.js";
import { useChat } from "./provider.js";

/** The unread messages above the reader's view. They stay unread until the reader returns to them, or marks them as read. */
export interface SkippedMessages {
  /** Their number, or undefined in a thread that has too many to count. */
  count?: number;
  /** Scrolls to the first one. */
  show(this: void): void;
  markRead(this: void): void;
}

/**
 * Marks the messages of a conversation or thread as read once a person could see them. `look` is called four times per second, and returns
 * undefined while the list is hidden or the user is away. `onSkipped` is told when the reader is past unread messages, and when
 * that has ended.
 */
export function useReading(conv: string, root: number, look: () => ReadingView | undefined, onSkipped?: (skipped?: SkippedMessages) => void): void {
  const chat = useChat();
  const latest = useRef({ look, onSkipped });
  useEffect(() => void (latest.current = { look, onSkipped }));
  useEffect(() => {
    const timeline = repliesOf(chat, conv, root);
    const follow = (live: LiveTimeline) => {
      const { reads } = live;
      const show = () => void timeline.jumpToUnread(reads.position! + 1).catch(() => {}); // the messages stay unread, and the offer remains
      let reported: number | undefined = 0;
      const report = (count: number | undefined) => {
        if (count !== reported) latest.current.onSkipped?.(count === 0 ? undefined : { count, show, markRead: () => reads.markAll() });
        reported = count;
      };
      const changed = () => report(!reads.skipped ? 0 : reads.more ? undefined : reads.count);
      const stops = [trackReading(live, () => latest.current.look(), show), live.listen(changed), () => report(0)];
      return () => stops.forEach((stop) => stop());
    };
    return timeline.attach(follow);
  }, [chat, conv, root]);
}
