"use client";
import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useState } from "react";
import { useComponents } from "./config.js";
import { NewConversation, Search } from "./conversation-dialogs.js";
import { Badges, ConversationItem } from "./conversation-item.js";
import { Icon, IconButton } from "./icon-button.js";
import { useChat, useSignOut } from "./provider.js";
import { useFeature, useFormat } from "./settings.js";
import { listErrorText, unreadOf, useConversations } from "./use-conversations.js";
import { useGrants } from "./use-grants.js";
const pageRows = 100;
/** The user's conversations, with previews and unread counts. */
export function ConversationList({ selected, onSelect, filter }) {
    const { ConversationItem: Item = ConversationItem } = useComponents();
    const [chat, format] = [useChat(), useFormat()];
    const { rows: all, active, archived, status, error } = useConversations(filter);
    const [limit, setLimit] = useState(pageRows);
    const [inArchive, setInArchive] = useState(false);
    if (inArchive && !archived.length)
        setInArchive(false);
    const rows = inArchive ? archived : active;
    const empty = archived.length ? "allArchived" : status === "live" ? "noConversations" : "loading";
    return (_jsxs("nav", { className: "chatnode chatnode-inbox", dir: format.dir, "aria-label": format.text("conversations"), children: [_jsx(Tools, { rows: all, onSelect: onSelect }), archived.length > 0 && (_jsxs("button", { type: "button", className: "chatnode-archived", "aria-pressed": inArchive, onClick: () => setInArchive(!inArchive), children: [_jsx(Icon, { icon: inArchive ? "back" : "archive" }), format.text("archived"), !inArchive && _jsx(Badges, { row: unreadOf(archived, chat.now()) })] })), _jsx("ul", { className: "chatnode-reset", children: rows.slice(0, limit).map((row) => _jsx("li", { children: _jsx(Item, { row: row, selected: row.conv === selected, onSelect: onSelect }) }, row.conv)) }), rows.length > limit && (_jsx("button", { type: "button", className: "chatnode-link", onClick: () => setLimit(limit + pageRows), children: format.text("moreConversations") })), !rows.length && _jsx("p", { className: "chatnode-notice", children: error ? listErrorText(format, error) : format.text(empty) })] }));
}
function Tools({ rows, onSelect }) {
    const { Search: Finder = Search, NewConversation: Starter = NewConversation } = useComponents();
    const [format, grants, { signedOut }] = [useFormat(), useGrants(), useSignOut()];
    const searches = useFeature("search") && grants.search;
    const starts = useFeature("newConversation") && (grants.createDirect || grants.createGroup);
    const [open, setOpen] = useState();
    if ((!searches && !starts) || signedOut)
        return null;
    const dialog = { rows, onSelect, onClose: () => setOpen(undefined) };
    return (_jsxs("div", { className: "chatnode-inbox-tools", children: [searches && (_jsxs("button", { type: "button", className: "chatnode-search-field", "aria-haspopup": "dialog", onClick: () => setOpen("search"), children: [_jsx(Icon, { icon: "search" }), format.text("search")] })), starts && _jsx(IconButton, { icon: "compose", label: format.text("newConversation"), "aria-haspopup": "dialog", onClick: () => setOpen("new") }), open === "search" && _jsx(Finder, { ...dialog }), open === "new" && _jsx(Starter, { ...dialog })] }));
}
