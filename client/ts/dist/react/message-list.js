"use client";
import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { memo, useEffect, useLayoutEffect, useMemo, useRef, useState } from "react";
import { indexOf } from "../state/log.js";
import { repliesOf } from "../timeline.js";
import { useComponents, useFormat } from "./config.js";
import { useChat, useConnection, usePerson, useThread } from "./hooks.js";
import { Message } from "./message.js";
import { useReadMarks } from "./read-marks.js";
import { Scroller } from "./scroller.js";
import { sameDay } from "./texts.js";
const rowsMax = 140; // in the DOM
const slideAfter = 20; // rows that the reader can scroll before the rendered range follows
/** The messages of a conversation or thread. It loads history while the user scrolls, and marks the visible messages as read. */
export function MessageList({ conv, root = 0, onOpenThread }) {
    const format = useFormat();
    const timeline = useThread(conv, root);
    const { error, reload } = timeline;
    const closed = useConnection().phase === "closed";
    const denied = closed || error?.code === "not_found" || error?.code === "forbidden";
    return (_jsxs("div", { className: "chatnode chatnode-messages", children: [!denied && _jsx(Rows, { conv: conv, root: root, onOpenThread: onOpenThread, timeline: timeline }, `${root} ${conv}`), error && (_jsxs("p", { className: "chatnode-notice", role: "alert", children: [format.error(denied ? { code: "not_found" } : error), " ", !denied && _jsx("button", { type: "button", className: "chatnode-link", onClick: reload, children: format.text("retry") })] })), _jsx(Typing, { users: root || denied ? [] : timeline.typing })] }));
}
function Rows({ conv, root, onOpenThread, timeline }) {
    const { status, messages, pending, receipts, info, hasOlder, hasNewer } = timeline;
    const chat = useChat();
    const format = useFormat();
    const scroller = useRef(null);
    const list = useRef(null);
    const [center, setCenter] = useState(); // of the rendered range; undefined while the reader follows the newest message
    const all = useMemo(() => [...messages, ...pending], [messages, pending]);
    const at = !center ? all.length : "seq" in center ? indexOf(messages, center.seq) : all.map(({ id }) => id).lastIndexOf(center.id);
    const start = Math.max(0, Math.min((at < 0 ? all.length : at) - rowsMax / 2, all.length - rowsMax));
    const rows = useMemo(() => keyed(all.slice(start, start + rowsMax), chat.user), [all, start, chat.user]);
    const atEnd = start + rowsMax >= all.length;
    useReadMarks(list, conv, root, messages.length ? rows : undefined);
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
        if (nearBottom && atEnd && hasNewer)
            load(timeline.loadNewer);
    };
    const reading = center && "seq" in center ? center.seq : undefined;
    useEffect(() => (reading ? repliesOf(chat, conv, root).keep(reading) : undefined), [chat, conv, root, reading, status]);
    const toLatest = () => {
        void timeline.jumpTo();
        scroller.current.pin();
    };
    const writing = pending.at(-1)?.state === "failed" ? undefined : pending.at(-1)?.id;
    useLayoutEffect(() => void (writing && toLatest()), [writing]);
    return (_jsxs(_Fragment, { children: [_jsxs(Scroller, { ref: scroller, label: format.text(root ? "thread" : "messages"), atLatest: atEnd && !hasNewer, onPosition: onPosition, children: [_jsx("div", { className: "chatnode-older", children: hasOlder && !start && _jsx("button", { type: "button", className: "chatnode-link", onClick: () => load(timeline.loadOlder), children: format.text("older") }) }), !all.length && status !== "failed" && _jsx("p", { className: "chatnode-notice", children: format.text(status === "live" ? "noMessages" : "loading") }), _jsx("ol", { ref: list, children: rows.map(([key, message], i) => {
                            const before = all[start + i - 1];
                            const own = "seq" in message && message.sender === chat.user;
                            const readBy = own && !message.entry?.only ? receipts.filter(({ user, read = 0 }) => user !== chat.user && read >= message.seq).length : 0;
                            const newDay = !before || !sameDay(before.time, message.time);
                            return _jsx(Row, { conv, message, readBy, newDay, onOpenThread, oneToOne: info?.member_count === 2 }, key);
                        }) })] }), center && _jsx("button", { type: "button", className: "chatnode-latest", onClick: toLatest, children: format.text("latest") }), status === "live" && !hasNewer && _jsx(Announcement, { newest: messages.at(-1) })] }));
}
/** Gives each message the key that it had while it was unsent. Senders choose the IDs, so those can repeat. */
function keyed(messages, self) {
    const rows = new Map();
    for (const message of messages) {
        const key = `${"seq" in message ? message.sender : self} ${message.id}`;
        if (message.id && !rows.has(key))
            rows.set(key, message);
        else if ("seq" in message)
            rows.set(String(message.seq), message);
    }
    return [...rows];
}
const Row = /* @__PURE__ */ memo(function Row({ newDay, ...props }) {
    const { Message: Content = Message } = useComponents();
    const format = useFormat();
    const { message } = props;
    return (_jsxs("li", { children: [newDay && _jsx("p", { className: "chatnode-day", children: format.date(message.time) }), _jsx("div", { className: "chatnode-row", children: _jsx(Content, { ...props }) }), "seq" in message && _jsx("span", { "data-end": message.seq })] }));
});
/** Lets screen readers announce the messages of other users as they arrive. */
function Announcement({ newest }) {
    const [chat, format, { name }] = [useChat(), useFormat(), usePerson(newest?.sender ?? "")];
    const [known] = useState(newest?.seq ?? 0);
    const fresh = newest && newest.seq > known && newest.sender !== chat.user && !newest.more && !newest.deleted;
    const text = fresh && (newest.text || format.text("attachments", { count: newest.attachments.length }));
    return _jsx("div", { className: "chatnode-hidden", "aria-live": "polite", children: text && _jsxs("p", { children: [format.text("author", { name }), " ", text] }, newest.seq) });
}
function Typing({ users }) {
    const format = useFormat();
    const names = { name: usePerson(users[0] ?? "").name, other: usePerson(users[1] ?? "").name };
    return _jsx("p", { className: "chatnode-typing", children: users.length > 0 && format.text(users[2] ? "typingMany" : users[1] ? "typingTwo" : "typingOne", names) });
}
