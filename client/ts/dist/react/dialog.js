"use client";
import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
// Dialogs and popovers use the browser's top layer, so no ancestor can clip them. They are open while they are mounted.
import { useLayoutEffect, useRef } from "react";
import { IconButton } from "./icon-button.js";
import { useFormat } from "./settings.js";
import { useEscape } from "./use-escape.js";
/** Returns the props of a modal `dialog` element, which returns the focus to its opener when it unmounts. */
export function useModal(onClose) {
    const ref = useRef(null);
    const pressedOutside = useRef(false); // selecting text can end with a click outside
    useLayoutEffect(() => {
        const dialog = ref.current;
        dialog.showModal();
        dialog.querySelector("[data-autofocus]")?.focus({ preventScroll: true });
        return () => dialog.close();
    }, []);
    const close = (event) => {
        event.preventDefault();
        event.stopPropagation();
        onClose();
    };
    return {
        ref,
        onCancel: (event) => event.target === ref.current && close(event),
        onKeyDown: useEscape(ref, () => onClose),
        onPointerDown({ clientX: x, clientY: y, currentTarget }) {
            const { left, right, top, bottom } = currentTarget.getBoundingClientRect();
            pressedOutside.current = x < left || x > right || y < top || y > bottom;
        },
        onClick: (event) => pressedOutside.current && event.target === ref.current && close(event),
    };
}
/** A modal dialog with a title and a close button. */
export function Dialog({ title, className = "", onClose, children }) {
    const format = useFormat();
    return (_jsxs("dialog", { ...useModal(onClose), className: `chatnode chatnode-dialog ${className}`, dir: format.dir, "aria-label": title, children: [_jsxs("div", { className: "chatnode-header", children: [_jsx("h2", { className: "chatnode-reset", children: _jsx("span", { dir: "auto", children: title }) }), _jsx(IconButton, { icon: "close", label: format.text("close"), onClick: onClose })] }), _jsx("div", { className: "chatnode-dialog-body", children: children })] }));
}
