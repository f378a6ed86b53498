"use client";
import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { memo, useState } from "react";
import { emojiLabel, onPickerKey } from "../emoji/sections.js";
import { Popover } from "./popover.js";
import { Emoji } from "./emoji.js";
import { useFormat } from "./settings.js";
import { useEmojiSearch } from "./use-emoji-search.js";
/** All emoji, with a search field. */
export function ReactionPicker({ conv, anchor, onPick, onClose }) {
    const format = useFormat();
    const [query, setQuery] = useState("");
    const { sections, status } = useEmojiSearch(conv, query);
    const notice = { loading: "loading", failed: "emojiFailed", ready: sections[0].emoji.length ? undefined : "noEmoji" }[status];
    const label = format.text("searchEmoji");
    const pick = ({ target }) => {
        const sign = target.closest("button")?.value;
        if (sign)
            onPick(sign);
    };
    return (_jsx(Popover, { anchor: anchor, label: format.text("react"), onClose: onClose, children: _jsxs("div", { className: "chatnode-emoji-picker", onKeyDown: (event) => onPickerKey(event.nativeEvent, event.currentTarget), children: [_jsx("input", { className: "chatnode-input", type: "search", "aria-label": label, placeholder: label, value: query, onChange: (e) => setQuery(e.target.value) }), _jsxs("div", { onClick: pick, children: [sections.map((section, i) => _jsx(Section, { conv: conv, first: !i, ...section }, section.id ?? "")), _jsx("p", { className: "chatnode-notice", role: "status", children: notice && format.text(notice) })] }, query)] }) }));
}
const Section = /* @__PURE__ */ memo(function Section({ conv, id, emoji, first }) {
    const format = useFormat();
    return (_jsxs(_Fragment, { children: [id && _jsx("h3", { children: format.text(`emoji.${id}`) }), _jsx("div", { className: "chatnode-emoji-grid", translate: "no", children: emoji.map((one, i) => (_jsx("button", { type: "button", className: "chatnode-reset", value: one.sign, tabIndex: first && !i ? 0 : -1, "aria-label": emojiLabel(one), title: emojiLabel(one), children: one.sign[0] === ":" ? _jsx(Emoji, { conv: conv, sign: one.sign }) : one.sign }, one.sign))) })] }));
});
