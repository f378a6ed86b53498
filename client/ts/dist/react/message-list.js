"use client";
import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { memo, useRef, useState } from "react";
import { isUserActive } from "../activity.js";
import { measureView } from "../reading.js";
import { useComponents } from "./config.js";
import { Icon } from "./icon-button.js";
import { Message } from "./message.js";
import { useTypingText } from "./names.js";
import { useConnection, useSignOut } from "./provider.js";
import { Scroller } from "./scroller.js";
import { useFeature, useFormat } from "./settings.js";
import { SystemMessage } from "./system-message.js";
import { useReading } from "./use-reading.js";
import { useAnnouncement, useRowWindow } from "./use-row-window.js";
import { useThread } from "./use-timeline.js";
/** The messages of a conversation or thread. It loads history while the user scrolls, and marks the visible messages as read. */
export function MessageList({ conv, root = 0, onOpenThread }) {
    const format = useFormat();
    const timeline = useThread(conv, root);
    const { signedOut, error = timeline.error } = useSignOut();
    const denied = signedOut || error?.code === "not_found" || error?.code === "forbidden";
    return (_jsxs("div", { className: "chatnode chatnode-messages", dir: format.dir, children: [!denied && _jsx(Rows, { conv: conv, root: root, onOpenThread: onOpenThread, timeline: timeline }, `${root} ${conv}`), error && (_jsxs("p", { className: "chatnode-notice", role: "alert", children: [format.error(denied && error.code !== "unauthenticated" ? { code: "not_found" } : error), " ", !denied && _jsx("button", { type: "button", className: "chatnode-link", onClick: timeline.reload, children: format.text("retry") })] })), _jsx(Typing, { users: root || denied ? [] : timeline.typing })] }));
}
function Rows({ conv, root, onOpenThread, timeline }) {
    const { status, messages, info, hasNewer, incomplete } = timeline;
    const offline = useConnection().phase !== "online";
    const format = useFormat();
    const scroller = useRef(null);
    const list = useRef(null);
    const { rows, target, highlighted, atLatest, away, onPosition, toLatest, loadOlder } = useRowWindow(conv, root, () => scroller.current.pin());
    const look = () => (isWatched(list.current) ? measureView(list.current.closest(".chatnode-scroller"), "data-end", atLatest) : undefined);
    const [skipped, setSkipped] = useState();
    useReading(conv, root, look, setSkipped);
    return (_jsxs(_Fragment, { children: [_jsxs(Scroller, { ref: scroller, label: format.text(root ? "thread" : "messages"), atLatest: atLatest, target: target, onPosition: onPosition, children: [_jsx("div", { className: "chatnode-older", children: loadOlder && _jsx("button", { type: "button", className: "chatnode-link", onClick: loadOlder, children: format.text("older") }) }), !rows.length && status !== "failed" && _jsx("p", { className: "chatnode-notice", children: format.text(status === "live" ? "noMessages" : "loading") }), _jsx("ol", { className: "chatnode-reset", ref: list, children: rows.map(({ key, ...row }) => (_jsx(Row, { ...row, conv, root, onOpenThread, oneToOne: info?.member_count === 2, targeted: !!row.seq && row.seq === target?.seq, highlighted: row.seq === highlighted }, key))) }), offline && incomplete && atLatest && _jsx("p", { className: "chatnode-notice", children: format.text(root ? "repliesMissing" : "incomplete") })] }), skipped && _jsx(Skipped, { ...skipped }), away && _jsx("button", { type: "button", className: "chatnode-latest", onClick: toLatest, children: format.text("latest") }), status === "live" && !hasNewer && _jsx(Announcement, { newest: messages.at(-1) })] }));
}
/** Leads back to the unread messages that the reader has passed. It has a line of its own, so that it covers no message. */
function Skipped({ count, show, markRead }) {
    const format = useFormat();
    return (_jsxs("div", { className: "chatnode-skipped", children: [_jsxs("button", { type: "button", className: "chatnode-link", onClick: show, children: [_jsx(Icon, { icon: "send" }), count ? format.text("newCount", { count }) : format.text("newReplies")] }), _jsxs("button", { type: "button", className: "chatnode-link", onClick: markRead, children: [_jsx(Icon, { icon: "check" }), format.text("markRead")] })] }));
}
/** Returns whether a person is at the page, and the list is not transparent. */
function isWatched(list) {
    return isUserActive() && !!list && list.checkVisibility?.({ opacityProperty: true }) !== false;
}
const Row = /* @__PURE__ */ memo(function Row({ seq, time, message, event, newDay, firstUnread, targeted, highlighted, ...props }) {
    const { Message: Content = Message, SystemMessage: Notice = SystemMessage, UnreadMarker: Marker = UnreadMarker } = useComponents();
    const format = useFormat();
    return (_jsxs("li", { "data-target": targeted || undefined, children: [newDay && _jsx("p", { className: "chatnode-day", children: format.date(time) }), firstUnread && _jsx(Marker, {}), _jsx("div", { className: "chatnode-row", "data-highlighted": highlighted || undefined, children: message ? _jsx(Content, { message: message, ...props }) : _jsx(Notice, { entry: event }) }), message && seq && _jsx("span", { "data-end": seq })] }));
});
/** The line above the first unread message. */
export function UnreadMarker() {
    return _jsx("p", { className: "chatnode-unread-marker", children: useFormat().text("newMessages") });
}
/** Lets screen readers announce the messages of other users as they arrive. */
function Announcement({ newest }) {
    const text = useAnnouncement(newest);
    return _jsx("div", { className: "chatnode-hidden", "aria-live": "polite", children: text && _jsx("p", { className: "chatnode-reset", children: text }, newest.seq) });
}
function Typing({ users }) {
    return _jsx("p", { className: "chatnode-typing", children: useTypingText(useFeature("typing") ? users : []) });
}
