"use client";
import { useEffect, useRef, useState } from "react";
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
 * undefined while the list is hidden or the user is away. While the reader is past unread messages, offer the actions of the result.
 */
export function useReading(conv: string, root: number, look: () => ReadingView | undefined): SkippedMessages | undefined {
  const chat = useChat();
  const latest = useRef(look);
  const [skipped, setSkipped] = useState<SkippedMessages>();
  useEffect(() => void (latest.current = look));
  useEffect(() => {
    const timeline = repliesOf(chat, conv, root);
    const follow = (live: LiveTimeline) => {
      const { reads } = live;
      const show = () => void timeline.jumpToUnread(reads.position! + 1).catch(() => {}); // the messages stay unread, and the offer remains
      const publish = () => {
        const count = reads.more ? undefined : reads.count;
        const offered = reads.skipped && count !== 0;
        setSkipped((old) => (!offered ? undefined : old && old.count === count ? old : { count, show, markRead: () => reads.markAll() }));
      };
      const stops = [trackReading(live, () => latest.current(), show), live.listen(publish), () => setSkipped(undefined)];
      return () => stops.forEach((stop) => stop());
    };
    return timeline.attach(follow);
  }, [chat, conv, root]);
  return skipped;
}
