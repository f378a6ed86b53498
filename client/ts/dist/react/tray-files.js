"use client";
import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { formatBytes } from "../media/file-size.js";
import { formatDuration } from "../media/kinds.js";
import { filesMax, trayMax } from "../media/tray.js";
import { fieldNear } from "./composer-field.js";
import { Icon, IconButton } from "./icon-button.js";
import { useFormat } from "./settings.js";
import { usePhoto } from "./use-media.js";
import { useTray } from "./use-tray.js";
export function TrayFiles({ conv, root }) {
    const format = useFormat();
    const { tray, uploads, attachments } = useTray(conv, root);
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
