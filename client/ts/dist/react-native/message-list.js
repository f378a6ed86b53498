import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { memo, useEffect, useRef, useState } from "react";
import { AccessibilityInfo, StyleSheet, View } from "react-native";
import { useTypingText } from "../react/names.js";
import { useConnection, useSignOut } from "../react/provider.js";
import { useFeature, useFormat } from "../react/settings.js";
import { useReading } from "../react/use-reading.js";
import { useAnnouncement, useRowWindow } from "../react/use-row-window.js";
import { useThread } from "../react/use-timeline.js";
import { useComponents } from "./config.js";
import { IconButton, Label, layout, MenuItem, Notice, TextButton } from "./controls.js";
import { useVisible } from "./device.js";
import { SystemMessage } from "./message-parts.js";
import { Message } from "./message.js";
import { hasOverlay } from "./screen.js";
import { Scroller } from "./scroller.js";
import { useColors } from "./theme.js";
const rowsMax = 70; // that have views
/** The messages of a conversation or thread. It loads history while the user scrolls, and marks what the user could see as read. */
export function MessageList({ conv, root = 0, onOpenThread }) {
    const [format, { error: failure, reload, typing }] = [useFormat(), useThread(conv, root)];
    const { signedOut, error = failure } = useSignOut();
    const denied = signedOut || error?.code === "not_found" || error?.code === "forbidden";
    const typists = useTypingText(useFeature("typing") && !root && !denied ? typing : []);
    return (_jsxs(View, { style: layout.fill, children: [!denied && _jsx(Rows, { conv: conv, root: root, onOpenThread: onOpenThread }, `${root} ${conv}`), _jsx(Notice, { error: true, text: error && format.error(denied && error.code !== "unauthenticated" ? { code: "not_found" } : error) }), error && !denied && _jsx(MenuItem, { color: "accent", label: format.text("retry"), onPress: reload }), _jsx(Label, { size: "small", color: "muted", numberOfLines: 1, style: styles.typing, children: typists })] }));
}
function Rows({ conv, root, onOpenThread }) {
    const [format, visible, { status, info, messages, hasNewer, incomplete }] = [useFormat(), useVisible(), useThread(conv, root)];
    const offline = useConnection().phase !== "online";
    const scroller = useRef(null);
    const { rows, target, highlighted, atLatest, away, onPosition, toLatest } = useRowWindow(conv, root, () => scroller.current?.pin(), rowsMax);
    const [skipped, setSkipped] = useState();
    useReading(conv, root, () => (visible && !hasOverlay() ? scroller.current?.look() : undefined), setSkipped);
    const renderRow = ({ key, ...row }) => (_jsx(Row, { ...row, conv, root, onOpenThread, oneToOne: info?.member_count === 2, highlighted: row.seq === highlighted }, key));
    return (_jsxs(View, { style: layout.fill, children: [_jsx(Notice, { text: !rows.length && status !== "failed" && format.text(status === "live" ? "noMessages" : "loading") }), _jsx(Scroller, { ref: scroller, label: format.text(root ? "thread" : "messages"), rows, target, atLatest, renderRow, onPosition }), skipped && (_jsxs(View, { style: [layout.row, styles.skipped], children: [_jsx(TextButton, { label: skipped.count ? format.text("newCount", { count: skipped.count }) : format.text("newReplies"), onPress: skipped.show }), _jsx(TextButton, { label: format.text("markRead"), onPress: skipped.markRead })] })), _jsx(Notice, { text: offline && incomplete && format.text(root ? "repliesMissing" : "incomplete") }), away && _jsx(View, { style: styles.latest, children: _jsx(IconButton, { primary: true, icon: "down", label: format.text("latest"), onPress: toLatest }) }), visible && status === "live" && !hasNewer && _jsx(Announcement, { newest: messages.at(-1) })] }));
}
const Row = /* @__PURE__ */ memo(function Row({ time, message, event, newDay, firstUnread, highlighted, ...props }) {
    const { Message: Content = Message, SystemMessage: Event = SystemMessage } = useComponents();
    const [format, { accent, border }] = [useFormat(), useColors()];
    const line = _jsx(View, { style: [styles.line, { backgroundColor: accent }] });
    return (_jsxs(_Fragment, { children: [_jsx(Notice, { text: newDay && format.date(time) }), firstUnread && _jsxs(View, { style: [layout.row, styles.marker], children: [line, _jsx(Label, { size: "small", color: "accent", bold: true, children: format.text("newMessages") }), line] }), _jsx(View, { style: highlighted && { backgroundColor: border }, children: message ? _jsx(Content, { message: message, ...props }) : _jsx(Event, { entry: event }) })] }));
});
/** Lets screen readers announce the messages of other users as they arrive. */
function Announcement({ newest }) {
    const text = useAnnouncement(newest);
    useEffect(() => void (text && AccessibilityInfo.announceForAccessibility(text)), [text, newest?.seq]);
    return null;
}
const styles = /* @__PURE__ */ StyleSheet.create({
    typing: { minHeight: 18, paddingHorizontal: 16 },
    latest: { position: "absolute", end: 12, bottom: 8 },
    skipped: { paddingStart: 8, paddingEnd: 64 }, // leaves room for the button that goes to the latest message
    marker: { paddingHorizontal: 12, paddingVertical: 6 },
    line: { flex: 1, height: 1 },
});
