"use client";
import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { ConfiguredAvatar } from "./configured-avatar.js";
import { Icon } from "./icon-button.js";
import { useFormat } from "./settings.js";
import { useInboxItem } from "./use-conversations.js";
/** One row of the conversation list. */
export function ConversationItem({ row, selected, onSelect }) {
    const { conv } = row;
    const { title, partner, label, text, draft, time, muted } = useInboxItem(row, selected);
    return (_jsxs("button", { type: "button", className: "chatnode-item", "aria-current": selected || undefined, onClick: () => onSelect(conv), children: [partner ? _jsx(ConfiguredAvatar, { user: partner, size: 44 }) : _jsx(ConfiguredAvatar, { conv: conv, name: title, avatar: row.avatar, size: 44 }), _jsx("strong", { dir: "auto", children: title }), _jsx("small", { children: time }), _jsxs("span", { className: "chatnode-preview", children: [label && _jsx("span", { "data-draft": draft || undefined, children: label }), " ", _jsx("span", { dir: "auto", children: text })] }), _jsx(Badges, { row: row, muted: muted })] }));
}
/** The signs for a mute, and for unread mentions, replies and messages. */
export function Badges({ row, muted }) {
    const { unread = 0, threads = 0, mentioned, marked_unread } = row;
    const format = useFormat();
    return (_jsxs("span", { className: "chatnode-badges", "data-muted": muted || undefined, children: [muted && _jsx(Icon, { icon: "mute", label: format.text("muted") }), mentioned && unread > 0 && _jsx(Icon, { icon: "at", label: format.text("mentioned") }), threads > 0 && _jsx(Icon, { icon: "thread", label: format.text("newThreadReplies") }), (unread > 0 || marked_unread) && (_jsx("span", { className: "chatnode-badge", role: "img", "aria-label": format.text(unread ? "unread" : "markedUnread", { count: unread }), children: unread > 0 && format.number(unread) }))] }));
}
