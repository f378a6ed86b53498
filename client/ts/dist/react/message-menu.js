"use client";
import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { sameReaction } from "../reactions.js";
import { Popover } from "./popover.js";
import { Emoji } from "./emoji.js";
import { Icon } from "./icon-button.js";
import { Menu } from "./menu.js";
import { useFormat } from "./settings.js";
import { useQuickReactions } from "./use-emoji.js";
import { actionTexts } from "./use-message.js";
const icons = { quote: "reply", thread: "thread", edit: "edit", copy: "copy", report: "flag", delete: "trash" };
/** The quick reactions and the actions of a message. */
export function MessageMenu({ conv, anchor, offered, reactions, extraItems = [], onAction, onPick, onClose }) {
    const format = useFormat();
    const signs = useQuickReactions(conv);
    const isOwn = (sign) => reactions.some(({ text, own }) => own && sameReaction(text, sign));
    const quick = offered.includes("react") && (_jsxs("div", { className: "chatnode-emoji-grid", role: "group", "aria-label": format.text("react"), children: [signs.map((emoji) => (_jsx("button", { type: "button", className: "chatnode-reset", "aria-label": format.text("reactWith", { emoji }), "aria-pressed": isOwn(emoji), onClick: () => onPick(emoji), children: _jsx(Emoji, { conv: conv, sign: emoji }) }, emoji))), _jsx("button", { className: "chatnode-reset", type: "button", "aria-label": format.text("moreEmoji"), onClick: () => onAction("react"), children: _jsx(Icon, { icon: "attach" }) })] }));
    const items = offered
        .filter((action) => action !== "react")
        .map((action) => ({ label: format.text(actionTexts[action]), icon: icons[action], danger: action === "delete", run: () => onAction(action) }))
        .concat(extraItems);
    const popover = { anchor, label: format.text("messageActions"), onClose };
    return items.length ? _jsx(Menu, { ...popover, items: items, children: quick }) : _jsx(Popover, { ...popover, children: quick });
}
