"use client";
import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useComponents } from "./config.js";
import { useChat } from "./provider.js";
import { useFeature, useFormat } from "./settings.js";
import { useConnectionNotice } from "./use-connection-status.js";
/** A notice that is visible while the client is not connected. */
export function ConnectionStatus() {
    const [chat, format, { text, stopped }] = [useChat(), useFormat(), useConnectionNotice()];
    return (_jsx("div", { className: "chatnode chatnode-status", role: "status", children: text && (_jsxs("p", { className: "chatnode-reset", children: [text, stopped && _jsxs(_Fragment, { children: [" ", _jsx("button", { type: "button", className: "chatnode-link", onClick: () => chat.reconnect(), children: format.text("retry") })] })] })) }));
}
/** Renders the application's notice, the built-in one, or nothing if the feature is turned off. */
export function ConfiguredStatus() {
    const { ConnectionStatus: Status = ConnectionStatus } = useComponents();
    return useFeature("connectionStatus") ? _jsx("div", { className: "chatnode-connection", children: _jsx(Status, {}) }) : null;
}
