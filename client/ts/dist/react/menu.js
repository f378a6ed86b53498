"use client";
import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { Popover } from "./popover.js";
import { Icon } from "./icon-button.js";
/** A popover with actions. It skips the items that are false, and shows its children above the others. */
export function Menu({ items, children, ...popover }) {
    const choose = (item) => {
        popover.onClose();
        item.run();
    };
    return (_jsxs(Popover, { ...popover, children: [children, _jsx("div", { className: "chatnode-menu", role: "menu", "aria-label": popover.label, onKeyDown: moveFocus, children: items.map((item) => item && (_jsxs("button", { type: "button", className: "chatnode-reset", role: "menuitem", "data-autofocus": true, "data-danger": item.danger || undefined, onClick: () => choose(item), children: [item.icon && _jsx(Icon, { icon: item.icon }), item.label] }, item.label))) })] }));
}
function moveFocus(event) {
    const buttons = [...event.currentTarget.querySelectorAll("button")];
    const at = buttons.indexOf(event.target);
    const next = { ArrowDown: (at + 1) % buttons.length, ArrowUp: at - 1, Home: 0, End: -1 }[event.key];
    if (next === undefined)
        return;
    event.preventDefault();
    buttons.at(next)?.focus();
}
