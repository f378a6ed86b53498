"use client";
import { jsx as _jsx } from "react/jsx-runtime";
import { useLayoutEffect } from "react";
import { useModal } from "./dialog.js";
const margin = 8; // px between a popover and the edge of the window
/** A small modal panel below its anchor, or above it if there is no room below. */
export function Popover({ anchor, label, className = "", onClose, children }) {
    const modal = useModal(onClose);
    useLayoutEffect(() => {
        const panel = modal.ref.current;
        const place = () => {
            const { left, right, top, bottom } = anchor.getBoundingClientRect();
            const { offsetWidth: width, offsetHeight: height } = panel;
            const within = (start, room) => `${Math.max(margin, Math.min(start, room - margin))}px`;
            panel.style.left = within(left + right > innerWidth ? right - width : left, innerWidth - width);
            panel.style.top = within(bottom + height + margin > innerHeight ? top - height : bottom, innerHeight - height);
        };
        place();
        const observer = new ResizeObserver(place);
        for (const element of [panel, document.documentElement])
            observer.observe(element);
        return () => observer.disconnect();
    }, [anchor, modal.ref]);
    return _jsx("dialog", { ...modal, className: `chatnode chatnode-popover ${className}`, "aria-label": label, children: children });
}
