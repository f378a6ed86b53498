"use client";
import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useState } from "react";
import { groupMembersMax, startConversation } from "../conversations.js";
import { RetryKey } from "../retry-key.js";
import { FormDialog } from "./form-dialog.js";
import { useChat } from "./provider.js";
import { useFormat } from "./settings.js";
import { useGrants } from "./use-grants.js";
import { UserPicker } from "./user-picker.js";
export function NewConversation({ rows = [], onSelect, onClose }) {
    const [chat, format, { createGroup, createDirect }] = [useChat(), useFormat(), useGrants()];
    const [picked, setPicked] = useState({ people: [], text: "" });
    const [name, setName] = useState("");
    const [users, title] = [picked.people.map(({ user }) => user), name.trim()];
    const group = users.length > 1 || !!title || !createDirect;
    const [retryKey] = useState(() => new RetryKey());
    const existing = rows.filter(({ role }) => role !== "reader");
    const request = () => startConversation(chat, { users, existing, id: retryKey.of([users, title]), ...(group && { kind: "group", title }) });
    return (_jsxs(FormDialog, { title: format.text("newConversation"), action: format.text(group ? "createGroup" : "startDirect"), disabled: (!users.length && !title) || !!picked.text.trim(), request: request, onDone: onSelect, onClose: onClose, children: [_jsx(UserPicker, { label: format.text("recipients"), value: picked, max: createGroup ? groupMembersMax - 1 : 1, onChange: setPicked }), createGroup && (_jsxs("label", { children: [format.text("optionalName"), _jsx("input", { className: "chatnode-input", name: "title", value: name, maxLength: 80, autoComplete: "off", onChange: ({ target }) => setName(target.value) })] }))] }));
}
