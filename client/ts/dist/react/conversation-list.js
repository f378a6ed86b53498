"use client";
import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useState } from "react";
import { isPrivate } from "../message.js";
import { useComponents, useFormat } from "./config.js";
import { useConnection, useInbox } from "./hooks.js";
import { useAuthor, useMembersTitle, useTitle } from "./names.js";
const pageRows = 100;
/** The user's conversations, with previews and unread counts. */
export function ConversationList({ selected, onSelect }) {
    const { ConversationItem: Item = ConversationItem } = useComponents();
    const format = useFormat();
    const inbox = useInbox();
    const rows = useConnection().phase === "closed" ? [] : inbox.rows;
    const [limit, setLimit] = useState(pageRows);
    return (_jsxs("nav", { className: "chatnode chatnode-inbox", "aria-label": format.text("conversations"), children: [_jsx("ul", { children: rows.slice(0, limit).map((row) => _jsx("li", { children: _jsx(Item, { row: row, selected: row.conv === selected, onSelect: onSelect }) }, row.conv)) }), rows.length > limit && (_jsx("button", { type: "button", className: "chatnode-link", onClick: () => setLimit(limit + pageRows), children: format.text("moreConversations") })), !rows.length && (_jsx("p", { className: "chatnode-notice", children: inbox.error ? format.error(inbox.error) : format.text(inbox.status === "live" ? "noConversations" : "loading") }))] }));
}
/** One row of the conversation list. */
export function ConversationItem({ row, selected, onSelect }) {
    const { conv, last, unread } = row;
    const format = useFormat();
    const members = useMembersTitle(row);
    const title = useTitle(conv, row.title || members);
    const name = useAuthor(last?.sender ?? "");
    const text = isPrivate(conv) ? format.text("encrypted") : last?.text || (last?.attachments && format.text("attachments", { count: last.attachments }));
    return (_jsxs("button", { type: "button", className: "chatnode-item", "aria-current": selected || undefined, onClick: () => onSelect(conv), children: [_jsx("strong", { dir: "auto", children: title }), _jsx("small", { children: format.recent(last?.time ?? row.time) }), _jsxs("span", { className: "chatnode-preview", children: [!!text && last && name !== title && _jsx("span", { children: format.text("author", { name }) }), " ", _jsx("span", { dir: "auto", children: text || "" })] }), unread > 0 && _jsx("span", { className: "chatnode-badge", role: "img", "aria-label": format.text("unread", { count: unread }), children: format.number(unread) })] }));
}
