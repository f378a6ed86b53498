"use client";
import { useEffect, useRef, useState } from "react";
import { trackReading } from "../reading.js";
import { repliesOf } from "../timeline.js";
import { useChat } from "./provider.js";
/**
 * Marks the messages of a conversation or thread as read once a person could see them. `look` is called four times per second, and returns
 * undefined while the list is hidden or the user is away. While the reader is past unread messages, offer the actions of the result.
 */
export function useReading(conv, root, look) {
    const chat = useChat();
    const latest = useRef(look);
    const [skipped, setSkipped] = useState();
    useEffect(() => void (latest.current = look));
    useEffect(() => {
        const timeline = repliesOf(chat, conv, root);
        const follow = (live) => {
            const { reads } = live;
            const show = () => void timeline.jumpToUnread(reads.position + 1).catch(() => { }); // the messages stay unread, and the offer remains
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
