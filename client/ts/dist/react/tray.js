"use client";
import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
// The parts of the composer that attach files.
import { useEffect, useRef, useState } from "react";
import { acceptFiles } from "../media/drops.js";
import { preloadPreparation } from "../media/prepare.js";
import { fieldNear } from "./composer-field.js";
import { IconButton } from "./icon-button.js";
import { lazyPart } from "./lazy.js";
import { useConnection } from "./provider.js";
import { useFormat } from "./settings.js";
import { useTray } from "./use-tray.js";
const TrayFiles = /* @__PURE__ */ lazyPart(async () => (await import("./tray-files.js")).TrayFiles);
/** The files for the next message, with their progress. */
export function Tray({ conv, root }) {
    const { uploads, enabled } = useTray(conv, root);
    const online = useConnection().phase === "online";
    useEffect(() => void (enabled && online && TrayFiles.preload()), [enabled, online]); // so that files also appear during an outage
    return uploads.length ? _jsx(TrayFiles, { conv: conv, root: root }) : null;
}
/** The button that selects files. It also takes the files that are dropped on or pasted into its conversation or thread. */
export function AttachButton({ conv, root }) {
    const format = useFormat();
    const { tray, enabled } = useTray(conv, root);
    const online = useConnection().phase === "online";
    const picker = useRef(null);
    const [dragging, setDragging] = useState(false);
    const take = (files) => {
        tray.add(files);
        fieldNear(picker.current)?.focus();
    };
    useEffect(() => {
        const zone = picker.current?.closest(".chatnode-pane") ?? picker.current?.parentElement;
        return zone ? acceptFiles(zone, { take, hover: setDragging }) : undefined;
    }, [tray, enabled]);
    useEffect(() => void (enabled && online && preloadPreparation()), [enabled, online]); // so that photos get thumbnails during an outage too
    if (!enabled)
        return null;
    return (_jsxs(_Fragment, { children: [_jsx("input", { ref: picker, type: "file", multiple: true, hidden: true, onChange: ({ target }) => {
                    take(target.files);
                    target.value = ""; // so that the same file can be selected again
                } }), _jsx(IconButton, { icon: "attach", label: format.text("attach"), onClick: () => picker.current.click() }), dragging && _jsx("div", { className: "chatnode-drop", children: format.text("dropHere") })] }));
}
/** The button that records a voice note. It is absent until its code has loaded. */
export const VoiceButton = /* @__PURE__ */ lazyPart(async () => (await import("./voice-button.js")).VoiceButton, () => null);
