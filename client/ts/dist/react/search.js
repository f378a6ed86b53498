"use client";
import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useState } from "react";
import { isPrivate } from "../message.js";
import { blankSigns } from "../messages/blocks.js";
import { useComponents } from "./config.js";
import { ConversationItem } from "./conversation-item.js";
import { Dialog } from "./dialog.js";
import { useAuthor, useConversationTitle } from "./names.js";
import { useFormat } from "./settings.js";
import { useSearch } from "./use-search.js";
export function Search({ conv, rows = [], onSelect, onClose }) {
    const { ConversationItem: Item = ConversationItem } = useComponents();
    const format = useFormat();
    const [text, setText] = useState("");
    const { hits, conversations, status, scopeNote, waiting, more } = useSearch(text, conv, rows);
    const label = format.text(conv ? "searchMessages" : "search");
    const choose = (chosen, seq) => {
        onClose();
        onSelect(chosen, seq);
    };
    return (_jsxs(Dialog, { title: label, className: "chatnode-finder", onClose: onClose, children: [_jsx("input", { type: "search", className: "chatnode-input", value: text, maxLength: 200, placeholder: label, "aria-label": label, "data-autofocus": true, onChange: ({ target }) => setText(target.value) }), scopeNote && _jsx("p", { className: "chatnode-note", children: scopeNote }), !conv && rows.some((row) => isPrivate(row.conv)) && _jsx("p", { className: "chatnode-note", children: format.text("searchOnServer") }), _jsx("ul", { className: "chatnode-reset", children: conversations.map((row) => _jsx("li", { children: _jsx(Item, { row: row, selected: false, onSelect: choose }) }, row.conv)) }), _jsx("p", { className: "chatnode-note", role: "status", children: status }), _jsx("ol", { className: "chatnode-reset", "aria-busy": waiting, children: hits.map((hit) => (_jsx("li", { children: _jsx("button", { type: "button", className: "chatnode-hit", onClick: () => choose(hit.conv, hit.seq), children: _jsx(Result, { hit: hit, row: rows.find((row) => row.conv === hit.conv), titled: !conv }) }) }, `${hit.conv} ${hit.seq}`))) }), more && _jsx("button", { type: "button", className: "chatnode-link", onClick: more, children: format.text("showMore") })] }));
}
function Result({ hit, row, titled }) {
    const [format, author, title] = [useFormat(), useAuthor(hit.sender), useConversationTitle(hit.conv, row ?? hit)];
    return (_jsxs(_Fragment, { children: [_jsxs("strong", { children: [_jsx("bdi", { children: author }), titled && title !== author && _jsxs("small", { children: [" \u00B7 ", _jsx("bdi", { children: title })] })] }), _jsx("small", { children: format.recent(hit.original_time ?? hit.time) }), _jsx("span", { dir: "auto", children: highlighted(hit) })] }));
}
/** Returns the excerpt without Markdown signs, and with the matches marked. */
function highlighted({ text, marks = [] }) {
    const blanked = blankSigns(text);
    const part = (from = 0, to) => blanked.slice(from, to).replaceAll("\0", "");
    return [...marks.flatMap(({ from, to }, i) => [part(marks[i - 1]?.to, from), _jsx("mark", { children: part(from, to) }, from)]), part(marks.at(-1)?.to)];
}
