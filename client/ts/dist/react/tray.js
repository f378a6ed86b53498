"use client";
import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
// The parts of the composer that attach files.
import { useEffect, useRef, useState } from "react";
import { acceptFiles } from "../media/drops.js";
import { formatBytes } from "../media/file-size.js";
import { formatDuration } from "../media/kinds.js";
import { preloadPreparation } from "../media/prepare.js";
import { filesMax, trayMax } from "../media/tray.js";
import { fieldNear } from "./composer-field.js";
import { Icon, IconButton } from "./icon-button.js";
import { lazyPart } from "./lazy.js";
import { useConnection } from "./provider.js";
import { useFormat } from "./settings.js";
import { usePhoto } from "./use-media.js";
import { useTray } from "./use-tray.js";
/** The files for the next message, with their progress. */
export function Tray({ conv, root }) {
    const format = useFormat();
    const { tray, uploads, attachments } = useTray(conv, root);
    if (!uploads.length)
        return null;
    return (_jsxs("div", { className: "chatnode-tray", children: [_jsx("ul", { className: "chatnode-reset", "aria-label": format.text("attachments", { count: uploads.length }), children: uploads.map((upload) => _jsx(TrayItem, { upload: upload }, upload.key)) }), tray.originalBytes > 0 && (_jsxs("label", { children: [_jsx("input", { type: "checkbox", checked: tray.original, onChange: ({ target }) => tray.setOriginal(target.checked) }), format.text("originalQuality", { size: formatBytes(tray.originalBytes, format.locale) })] })), attachments.length > filesMax && (_jsxs("p", { className: "chatnode-reset", role: "status", children: [format.text("splitIntoMessages", { count: Math.ceil(attachments.length / filesMax) }), " ", uploads.length >= trayMax && format.text("trayFull")] }))] }));
}
function TrayItem({ upload }) {
    const { conv, attachment, source, state, progress, error } = upload;
    const { name, size = 0, wave, duration_ms } = attachment;
    const format = useFormat();
    const { url } = usePhoto(conv, { attachment, source, upload });
    return (_jsxs("li", { "data-upload": state, children: [url ? _jsx("img", { src: url, alt: "" }) : _jsx(Icon, { icon: wave ? "mic" : "file" }), _jsxs("div", { children: [_jsx("bdi", { children: name }), error && _jsx("p", { className: "chatnode-error", role: "alert", children: format.error(error) }), state === "done" && _jsx("small", { children: _jsx("bdi", { children: wave ? formatDuration(duration_ms) : formatBytes(size, format.locale) }) }), state !== "done" && !error && _jsx("progress", { "aria-label": format.text("uploading"), value: progress })] }), state === "failed" && _jsx("button", { type: "button", className: "chatnode-link", onClick: () => upload.start(), children: format.text("retry") }), _jsx(IconButton, { icon: "close", label: format.text("removeFile", { name }), onClick: ({ currentTarget }) => {
                    fieldNear(currentTarget)?.focus();
                    upload.remove();
                } })] }));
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
