"use client";
import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useRef, useState } from "react";
import { isPrivate } from "../message.js";
import { perClient } from "../state/store.js";
import { useFormat } from "./config.js";
import { useChat, useConnection, useThread } from "./hooks.js";
import { IconButton } from "./icon-button.js";
import { partnerOf } from "./names.js";
const filesMax = 10; // the server's limit per message
const imeKeyCode = 229; // Safari ends a composition before the keydown event, so only this code identifies the key that confirmed it
const empty = { text: "", files: [] };
const draftsOf = /* @__PURE__ */ perClient(() => new Map());
/** The field for new messages and their files. Enter sends, and Shift+Enter starts a new line. Each conversation keeps its draft in memory. */
export function Composer({ conv, root = 0, autoFocus }) {
    const format = useFormat();
    const { info, error } = useThread(conv, root);
    const closed = useConnection().phase === "closed";
    if (closed || error?.code === "not_found" || error?.code === "forbidden")
        return null;
    if (info && !mayPost(info))
        return _jsx("p", { className: "chatnode chatnode-notice", children: format.text("readOnly") });
    return _jsx(Editor, { conv: conv, root: root, autoFocus: autoFocus }, `${root} ${conv}`);
}
const mayPost = ({ role, post, archived }) => !archived && role !== "reader" && (post !== "admins" || role !== "writer");
function Editor({ conv, root, autoFocus }) {
    const chat = useChat();
    const format = useFormat();
    const field = useRef(null);
    const picker = useRef(null);
    const key = `${root} ${conv}`;
    const [{ text, files }, setDraft] = useState(draftsOf(chat).get(key) ?? empty);
    const [error, setError] = useState();
    const update = (draft) => {
        if (draft.text || draft.files.length)
            draftsOf(chat).set(key, draft);
        else
            draftsOf(chat).delete(key);
        setDraft(draft);
        setError(undefined);
        field.current.focus();
    };
    const attach = (added) => {
        if (files.length + added.length > filesMax)
            setError({ reason: "too_many_attachments" });
        else
            update({ text, files: [...files, ...added] });
    };
    const send = () => {
        if (!text.trim() && !files.length)
            return;
        const to = !root && !isPrivate(conv) && partnerOf(conv, chat.user); // the first message creates a direct conversation
        let queued = false;
        const off = chat.on("outbox", () => (queued = true));
        // The message list shows the failure of a queued message. Any other message stays here, so that the user can correct it.
        chat.send({ ...(to ? { to } : { conv }), text: text.trim(), files, ...(!!root && { target: root, only: "thread" }) }).catch((e) => queued || setError(e));
        off();
        if (queued)
            update(empty);
    };
    const onKeyDown = (event) => {
        if (event.nativeEvent.isComposing || event.keyCode === imeKeyCode)
            return event.stopPropagation(); // Escape must not close the thread either
        if (event.key !== "Enter" || event.shiftKey)
            return;
        event.preventDefault();
        send();
    };
    const onPaste = (event) => {
        // Office applications copy text together with a picture of it.
        if (!event.clipboardData.files.length || event.clipboardData.types.includes("text/rtf"))
            return;
        event.preventDefault();
        attach(event.clipboardData.files);
    };
    const label = format.text(root ? "writeReply" : "write");
    return (_jsxs("div", { className: "chatnode chatnode-composer", children: [error && _jsx("p", { className: "chatnode-error", role: "alert", children: format.error(error) }), files.length > 0 && (_jsx("ul", { children: files.map(({ name }, i) => (_jsxs("li", { children: [_jsx("bdi", { children: name }), _jsx(IconButton, { icon: "close", label: format.text("removeFile", { name }), onClick: () => update({ text, files: files.filter((_, j) => j !== i) }) })] }, i))) })), _jsx("input", { ref: picker, type: "file", multiple: true, hidden: true, onChange: ({ target }) => {
                    attach(target.files);
                    target.value = ""; // so that the same file can be chosen again
                } }), _jsx(IconButton, { icon: "attach", label: format.text("attach"), onClick: () => picker.current.click() }), _jsx("textarea", { ref: field, rows: 1, dir: text ? "auto" : undefined, enterKeyHint: "send", "aria-label": label, placeholder: label, value: text, autoFocus: autoFocus, onKeyDown: onKeyDown, onPaste: onPaste, onChange: ({ target }) => {
                    update({ text: target.value, files });
                    if (target.value && !root)
                        chat.typing(conv);
                } }), _jsx(IconButton, { icon: "send", label: format.text("send"), onClick: send })] }));
}
