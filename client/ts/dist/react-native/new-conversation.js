import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useState } from "react";
import { groupMembersMax, startConversation } from "../conversations.js";
import { useChat } from "../react/provider.js";
import { useFormat } from "../react/settings.js";
import { useGrants } from "../react/use-grants.js";
import { useRequest } from "../react/use-request.js";
import { RetryKey } from "../retry-key.js";
import { Field, Notice, Page, SubmitButton } from "./controls.js";
import { PeoplePicker } from "./people.js";
/** The screen that starts a direct or group conversation. */
export function NewConversation({ rows = [], onSelect, onClose }) {
    const [chat, format, { createGroup, createDirect }, { run, busy, error }] = [useChat(), useFormat(), useGrants(), useRequest()];
    const [picked, setPicked] = useState([]);
    const [name, setName] = useState("");
    const [users, title] = [picked.map(({ user }) => user), name.trim()];
    const empty = !users.length && !title;
    const group = users.length > 1 || !!title || !createDirect;
    const [retryKey] = useState(() => new RetryKey());
    const existing = rows.filter(({ role }) => role !== "reader");
    const start = () => startConversation(chat, { users, existing, id: retryKey.of([users, title]), ...(group && { kind: "group", title }) });
    return (_jsxs(Page, { title: format.text("newConversation"), onClose: onClose, children: [_jsx(PeoplePicker, { picked: picked, max: createGroup ? groupMembersMax - 1 : 1, onChange: setPicked }), createGroup && _jsx(Field, { label: format.text("optionalName"), value: name, maxLength: 80, onChangeText: setName }), _jsx(Notice, { error: true, text: error && format.error(error) }), _jsx(SubmitButton, { label: format.text(group ? "createGroup" : "startDirect"), disabled: busy || empty, onPress: () => run(start, onSelect) })] }));
}
