"use client";
import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { structureOf, threadOf } from "../message.js";
import { nameOf } from "../state/unsent-files.js";
import { Attachment } from "./attachment.js";
import { useComponents, useFormat } from "./config.js";
import { useChat } from "./hooks.js";
import { MessageText } from "./message-text.js";
import { useAuthor } from "./names.js";
/** One message, with its attachments, reactions and delivery state. */
export function Message({ conv, message, readBy, oneToOne, onOpenThread }) {
    const { MessageText: Text = MessageText, Attachment: File = Attachment } = useComponents();
    const chat = useChat();
    const format = useFormat();
    const [stored, unsent] = "seq" in message ? [message, undefined] : [undefined, message];
    const sender = stored?.sender ?? chat.user;
    const author = useAuthor(sender);
    const own = sender === chat.user;
    const state = unsent?.state ?? (readBy ? "read" : "sent");
    const delivery = state === "waiting" ? "sending" : state === "read" && !oneToOne ? "readBy" : state;
    const uploading = state === "waiting" && !!unsent?.files && !unsent.uploaded;
    const entry = stored?.entry;
    return (_jsxs("div", { className: "chatnode-message", "data-own": own || undefined, "data-state": own ? state : undefined, children: [_jsx("strong", { className: own ? "chatnode-hidden" : "chatnode-author", children: _jsx("bdi", { children: author }) }), filesOf(message).map((file, i) => _jsx(File, { conv: conv, ...file }, i)), stored?.deleted && _jsx("p", { className: "chatnode-deleted", children: format.text("deleted") }), entry?.unreadable && _jsx("p", { className: "chatnode-deleted", children: format.text("encrypted") }), message.text && _jsx(Text, { text: message.text, contentType: message.content_type }), uploading && _jsx("progress", { "aria-label": format.text("uploading"), value: unsent.progress ?? 0 }), state === "failed" && _jsx("p", { className: "chatnode-error", role: "alert", children: format.text("notSent", { reason: format.error(unsent?.error) }) }), _jsxs("div", { className: "chatnode-details", children: [stored?.reactions.map(({ text, count }) => _jsxs("span", { className: "chatnode-reaction", children: [_jsx("bdi", { children: text }), " ", format.number(count)] }, text)), _jsx("span", { children: format.time(message.time) }), entry && structureOf(entry).forward && _jsx("span", { children: format.text("forwarded") }), stored?.edited && _jsx("span", { children: format.text("edited") }), own && delivery !== "failed" && _jsx("span", { children: format.text(delivery, { count: readBy }) }), stored && onOpenThread && (!stored.deleted || stored.replies > 0) && (_jsx("button", { type: "button", className: "chatnode-link", onClick: () => onOpenThread((entry && threadOf(entry)) || stored.seq), children: stored.replies ? format.text("replies", { count: stored.replies }) : format.text("reply") })), state === "failed" && _jsx("button", { type: "button", className: "chatnode-link", onClick: () => chat.retry(unsent.id), children: format.text("retry") }), (state === "failed" || uploading) && (_jsx("button", { type: "button", className: "chatnode-link", onClick: () => chat.discard(unsent.id), children: format.text("discard") }))] })] }));
}
/** Returns a message's attachments. Unsent files have the positions that they will have in the stored message. */
function filesOf(message) {
    const attached = (message.attachments ?? []).map((attachment) => ({ attachment }));
    const sources = ("seq" in message ? undefined : message.files) ?? [];
    return [...attached, ...sources.map((source) => ({ source, attachment: { name: nameOf(source), type: source.type } }))];
}
