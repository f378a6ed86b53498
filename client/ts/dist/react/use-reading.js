"use client";
import { useEffect, useRef } from "react";
import { trackReading } from "../reading.js";
import { repliesOf } from "../timeline.js";
import { useChat } from "./provider.js";
/**
 * Marks the messages of a conversation or thread as read once a person could see them. `look` is called four times per second, and returns
 * undefined while the list is hidden or the user is away. `onSkipped` is told when the reader is past unread messages, and when
 * that has ended.
 */
export function useReading(conv, root, look, onSkipped) {
    const chat = useChat();
    const latest = useRef({ look, onSkipped });
    useEffect(() => void (latest.current = { look, onSkipped }));
    useEffect(() => {
        const timeline = repliesOf(chat, conv, root);
        const follow = (live) => {
            const { reads } = live;
            const show = () => void timeline.jumpToUnread(reads.position + 1).catch(() => { }); // the messages stay unread, and the offer remains
            let reported = 0;
            const report = (count) => {
                if (count !== reported)
                    latest.current.onSkipped?.(count === 0 ? undefined : { count, show, markRead: () => reads.markAll() });
                reported = count;
            };
            const changed = () => report(!reads.skipped ? 0 : reads.more ? undefined : reads.count);
            const stops = [trackReading(live, () => latest.current.look(), show), live.listen(changed), () => report(0)];
            return () => stops.forEach((stop) => stop());
        };
        return timeline.attach(follow);
    }, [chat, conv, root]);
}
