"use client";
import { useEffect, useLayoutEffect, useState } from "react";
import { plainLine } from "../messages/blocks.js";
import { repliesOf } from "../timeline.js";
import { useName } from "./names.js";
import { useChat, useConnection } from "./provider.js";
import { useFormat } from "./settings.js";
import { useRows } from "./use-rows.js";
import { useThread } from "./use-timeline.js";
const slideAfter = 12; // rows that the reader can scroll before the rendered range follows
const highlightFor = 3000; // ms
/** Returns the rows around the reader's position, and loads history near their ends. `pin` must scroll to the end, and follow it. */
export function useRowWindow(conv, root, pin, rowsMax = 100) {
    const [chat, timeline] = [useChat(), useThread(conv, root)];
    const { status, pending, hasOlder, hasNewer } = timeline;
    const { rows: all, target } = useRows(conv, root);
    const highlighted = useHighlight(target);
    const [center, setCenter] = useState(); // of the rendered range; undefined while the reader follows the newest message
    const [centered, setCentered] = useState();
    if (target !== centered) {
        setCentered(target);
        setCenter(target);
    }
    const at = center ? all.findIndex(({ key, seq = Infinity }) => (center.seq ? seq >= center.seq : key === center.key)) : all.length;
    const start = Math.max(0, Math.min((at < 0 ? all.length : at) - rowsMax / 2, all.length - rowsMax));
    const atEnd = start + rowsMax >= all.length;
    const connection = useConnection();
    const [failedOn, setFailedOn] = useState(); // after a failure, only a click or a new connection loads history again
    const load = (page) => void page().then(() => setFailedOn(undefined), () => setFailedOn(connection));
    const onPosition = ({ pinned, middle, nearTop, nearBottom }) => {
        if (pinned)
            setCenter(undefined);
        else if (!center || Math.abs(start + middle - at) > slideAfter)
            setCenter(all[start + middle]);
        if (failedOn === connection || status !== "live")
            return;
        if (nearTop && !start && hasOlder && !timeline.loadingOlder)
            load(timeline.loadOlder);
        if (nearBottom && atEnd && hasNewer && !pinned)
            load(timeline.loadNewer);
    };
    const reading = center?.seq;
    useEffect(() => (reading ? repliesOf(chat, conv, root).keep(reading) : undefined), [chat, conv, root, reading, status]);
    const toLatest = () => {
        void timeline.jumpTo();
        pin();
    };
    const writing = pending.at(-1)?.state === "failed" ? undefined : pending.at(-1)?.id;
    useLayoutEffect(() => void (writing && toLatest()), [writing]);
    const loadOlder = hasOlder && !start ? () => load(timeline.loadOlder) : undefined;
    const rows = all.slice(start, start + rowsMax);
    return { rows, target, highlighted, atLatest: atEnd && !hasNewer, away: !!center || hasNewer, onPosition, toLatest, loadOlder };
}
/** Returns the sequence number of the message that the user has just jumped to, or 0. */
function useHighlight(target) {
    const [faded, setFaded] = useState();
    useEffect(() => {
        const timer = setTimeout(() => setFaded(target), highlightFor);
        return () => clearTimeout(timer);
    }, [target]);
    return target?.highlight && target !== faded ? target.seq : 0;
}
/** Returns what a screen reader should say about the newest message, or "" unless another user has sent it since the component mounted. */
export function useAnnouncement(newest) {
    const [chat, format, name] = [useChat(), useFormat(), useName(newest?.sender ?? "")];
    const [known] = useState(newest?.seq ?? 0);
    const fresh = newest && newest.seq > known && newest.sender !== chat.user && !newest.more && !newest.deleted;
    const text = fresh && (plainLine(newest.text, newest.content_type) || format.text("attachments", { count: newest.attachments.length }));
    return text ? `${format.text("author", { name })} ${text}` : "";
}
