"use client";
import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useState } from "react";
import { Dialog } from "./dialog.js";
import { useFormat } from "./settings.js";
import { useRequest } from "./use-request.js";
const reasonMax = 1000; // characters
/** Asks for confirmation before a message is deleted. */
export function DeleteDialog({ onDelete, onClose }) {
    const format = useFormat();
    return (_jsx(Confirmation, { title: format.text("deleteTitle"), action: format.text("deleteMessage"), request: onDelete, onDone: onClose, onClose: onClose, children: _jsx("p", { className: "chatnode-reset", children: format.text("deleteWarning") }) }));
}
/** Asks for the reason of a report, and confirms that it was sent. */
export function ReportDialog({ onReport, onClose }) {
    const format = useFormat();
    const [reason, setReason] = useState("");
    const [sent, setSent] = useState(false);
    if (sent) {
        return (_jsx(Dialog, { title: format.text("reportSent"), onClose: onClose, children: _jsx("p", { className: "chatnode-reset", children: format.text("reportSentExplanation") }) }, "sent"));
    }
    return (_jsxs(Confirmation, { title: format.text("reportTitle"), action: format.text("reportMessage"), request: () => onReport(reason), onDone: () => setSent(true), onClose: onClose, children: [_jsx("p", { className: "chatnode-reset", children: format.text("reportExplanation") }), _jsxs("label", { className: "chatnode-reason", children: [format.text("reportReason"), _jsx("textarea", { className: "chatnode-input", dir: "auto", "data-autofocus": true, maxLength: reasonMax, value: reason, onChange: (e) => setReason(e.target.value) }), _jsx("small", { children: format.text("reportReasonHint") })] })] }));
}
function Confirmation({ title, action, request, onDone, onClose, children }) {
    const format = useFormat();
    const { busy, locked, error, run } = useRequest();
    const close = () => locked || onClose();
    const confirm = () => run(request, () => onDone());
    // The buttons use aria-disabled, because a disabled button would lose the focus.
    return (_jsxs(Dialog, { title: title, onClose: close, children: [children, error && _jsx("p", { className: "chatnode-error", role: "alert", children: format.error(error) }), _jsxs("div", { className: "chatnode-buttons", children: [_jsx("button", { type: "button", className: "chatnode-button", "data-autofocus": true, "aria-disabled": locked, onClick: close, children: format.text(busy && !locked ? "close" : "cancel") }), _jsx("button", { type: "button", className: "chatnode-button", "data-danger": true, "aria-busy": busy, "aria-disabled": busy, onClick: confirm, children: action })] })] }));
}
