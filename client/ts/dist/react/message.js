"use client";
import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useEffect, useLayoutEffect, useRef, useState } from "react";
import { structureOf, threadOf } from "../message.js";
import { isLong, onlyEmoji } from "../messages/appearance.js";
import { webhookOf } from "../messages/author.js";
import { mentionsUser } from "../reading.js";
import { Attachments } from "./attachment.js";
import { Avatar } from "./avatar.js";
import { useComponents } from "./config.js";
import { IconButton } from "./icon-button.js";
import { MessageButtons, PollOptions } from "./lazy-controls.js";
import { LinkCard } from "./link-card.js";
import { useMessageOverlay } from "./message-overlay.js";
import { MessageText } from "./message-text.js";
import { useAuthor } from "./names.js";
import { useChat, usePerson } from "./provider.js";
import { Quote } from "./quote.js";
import { Reactions } from "./reactions.js";
import { useFeature, useFormat } from "./settings.js";
import { useDelayed } from "./use-connection-status.js";
import { useMarks } from "./use-marks.js";
import { useMessageActions } from "./use-message.js";
/** One message, with its attachments, reactions, delivery state and menu. */
export function Message({ conv, message, readBy, oneToOne, onOpenThread, root, continued, delivered }) {
    const { Quote: Quoted = Quote, LinkCard: Card = LinkCard, Reactions: Counts = Reactions } = useComponents();
    const { user } = useChat();
    const format = useFormat();
    const [avatars, quotes, cards] = [useFeature("avatars"), useFeature("quotes"), useFeature("linkPreviews")];
    const [menus, threads, receipts] = [useFeature("messageMenu"), useFeature("threads"), useFeature("receipts")];
    const stored = "seq" in message ? message : undefined;
    const own = !stored || stored.sender === user;
    const state = "seq" in message ? (readBy && receipts ? "read" : "sent") : message.state;
    const delivery = state === "waiting" ? "sending" : state === "read" && !oneToOne ? "readBy" : state === "sent" && delivered ? "delivered" : state;
    const [hovered, setHovered] = useState(false);
    const [error, setError] = useState();
    const attempt = (action) => void action.then(() => setError(undefined), setError);
    const actions = useMessageActions(conv, message, root);
    const { offered, reactions, removePreview } = actions;
    const openThread = stored && threads && onOpenThread ? () => onOpenThread((stored.entry && threadOf(stored.entry)) || stored.seq) : undefined;
    const [overlay, open] = useMessageOverlay({ conv, root, message: stored, actions, attempt, openThread });
    const focus = useFocusAfter(!!overlay);
    const opens = (kind) => ({ "aria-haspopup": "dialog", onClick: (event) => open(kind, event.currentTarget) });
    return (_jsxs("div", { ...focus, className: "chatnode-message", "data-own": own || undefined, "data-state": own ? state : undefined, "data-avatar": (avatars && !own) || undefined, "data-large": onlyEmoji(message.text) || undefined, onPointerEnter: ({ pointerType }) => setHovered(pointerType === "mouse"), onPointerLeave: () => overlay || setHovered(false), children: [_jsx(Author, { user: stored?.sender ?? user, entry: stored?.entry, hidden: own || !!continued }), quotes && !!message.target && message.target !== root && !stored?.deleted && _jsx(Quoted, { conv, root, onOpenThread, seq: message.target }), _jsx(Content, { conv: conv, message: message }), cards && stored?.preview && _jsx(Card, { preview: stored.preview, onRemove: removePreview && (() => attempt(removePreview())) }), reactions.length > 0 && _jsx(Counts, { conv: conv, reactions: reactions, onToggle: (emoji) => attempt(actions.toggleReaction(emoji)) }), error && _jsx("p", { className: "chatnode-error", role: "alert", children: format.error(error) }), _jsxs(Details, { message: message, children: [own && delivery !== "failed" && _jsx("span", { children: format.text(delivery, { count: readBy }) }), stored && openThread && (stored.replies > 0 || offered.includes("thread")) && (_jsx("button", { type: "button", className: "chatnode-link", onClick: openThread, children: stored.replies ? format.text("replies", { count: stored.replies }) : format.text("reply") })), menus && offered.length > 0 && _jsx("button", { type: "button", className: "chatnode-actions", "aria-label": format.text("messageActions"), ...opens("menu") }), (hovered || !menus) && offered.includes("react") && _jsx(IconButton, { icon: "smile", label: format.text("react"), ...opens("react") })] }), overlay] }));
}
/** Gives the message the focus if the button that opened its overlay has disappeared, as it does when the message is deleted. */
function useFocusAfter(open) {
    const element = useRef(null);
    const hadFocus = useRef(false);
    useEffect(() => {
        if (!open && !hadFocus.current)
            return;
        const message = element.current;
        if (!open && document.activeElement === document.body) {
            message.tabIndex = -1;
            message.focus({ preventScroll: true });
        }
        hadFocus.current = open || message.contains(document.activeElement);
    });
    return { ref: element, onBlur: () => void (hadFocus.current = open) };
}
function Author({ user, entry, hidden }) {
    const { Avatar: Picture = Avatar } = useComponents();
    const [format, name, avatars] = [useFormat(), useAuthor(user), useFeature("avatars")];
    const webhook = webhookOf(entry);
    const { bot } = usePerson(user);
    return (_jsxs(_Fragment, { children: [avatars && !hidden && _jsx(Picture, { user: user, name: webhook?.name, size: 32 }), _jsxs("strong", { className: hidden ? "chatnode-hidden" : "chatnode-author", children: [_jsx("bdi", { children: webhook?.name ?? name }), (webhook || bot) && _jsxs(_Fragment, { children: [" ", _jsx("span", { className: "chatnode-bot", children: format.text("bot") }), " ", _jsx("small", { dir: "auto", children: webhook?.username })] })] })] }));
}
function Content({ conv, message }) {
    const { MessageText: Text = MessageText, MessageButtons: Buttons = MessageButtons, PollOptions: Options = PollOptions } = useComponents();
    const format = useFormat();
    const chat = useChat();
    const marks = useMarks(conv, message);
    const stored = "seq" in message ? message : undefined;
    const entry = stored?.entry;
    const mentioned = !!entry && mentionsUser(chat, entry); // useMarks renders again when the user groups arrive
    const source = stored?.poll?.question ?? message.text;
    const text = source && _jsx(Text, { text: source, contentType: message.content_type, marks: marks });
    return (_jsxs(_Fragment, { children: [_jsx(Attachments, { conv: conv, message: message }), stored?.deleted && _jsx("p", { className: "chatnode-deleted", children: format.text("deleted") }), entry?.unreadable && _jsx("p", { className: "chatnode-deleted", children: format.text("encrypted") }), isLong(source) ? _jsx(Collapsible, { opens: !!message.more || mentioned, children: text }) : text, stored?.poll && _jsx(Options, { conv: conv, message: stored }), stored?.buttons && _jsx(Buttons, { conv: conv, message: stored })] }));
}
/**
 * Limits the height of a long text. A streamed message `opens` by itself, so that it does not collapse while it is being read. So does one
 * that mentions the user, which would otherwise become read with the mention hidden.
 */
function Collapsible({ opens, children }) {
    const format = useFormat();
    const box = useRef(null);
    const [open, setOpen] = useState();
    if (opens && open === undefined)
        setOpen(true);
    const [clipped, setClipped] = useState(true);
    useLayoutEffect(() => {
        const element = box.current;
        if (open)
            return undefined;
        const measure = () => setClipped(element.scrollHeight > element.clientHeight);
        measure();
        const observer = new ResizeObserver(measure);
        observer.observe(element.firstElementChild ?? element);
        return () => observer.disconnect();
    }, [open, children]);
    return (_jsxs(_Fragment, { children: [_jsx("div", { ref: box, className: open ? undefined : "chatnode-collapsed", onKeyUp: () => clipped && setOpen(true), children: children }), clipped && (_jsx("button", { type: "button", className: "chatnode-link chatnode-expand", "aria-expanded": !!open, onClick: () => setOpen(!open), children: format.text(open ? "showLess" : "showAll") }))] }));
}
function Details({ message, children }) {
    const [chat, format] = [useChat(), useFormat()];
    const [stored, unsent] = "seq" in message ? [message, undefined] : [undefined, message];
    const uploading = unsent?.state === "waiting" && !!unsent.files && !unsent.uploaded;
    const failed = unsent?.state === "failed";
    const delayed = useDelayed(unsent);
    const [tooLate, setTooLate] = useState(false);
    return (_jsxs(_Fragment, { children: [uploading && _jsx("progress", { "aria-label": format.text("uploading"), value: unsent.progress ?? 0 }), failed && _jsx("p", { className: "chatnode-error", role: "alert", children: format.text("notSent", { reason: format.error(unsent.error) }) }), delayed && unsent?.volatile && _jsx("p", { className: "chatnode-error", role: "alert", children: format.text("volatileWarning") }), unsent && tooLate && _jsx("p", { className: "chatnode-error", role: "alert", children: format.text("maybeSent") }), _jsxs("div", { className: "chatnode-details", children: [_jsx("span", { children: format.time(message.time) }), stored?.entry && structureOf(stored.entry).forward && _jsx("span", { children: format.text("forwarded") }), stored?.edited && _jsx("span", { children: format.text("edited") }), stored?.more && _jsx("span", { children: format.text(stored.interrupted ? "interrupted" : "streaming") }), children, failed && _jsx("button", { type: "button", className: "chatnode-link", onClick: () => chat.retry(unsent.id), children: format.text("retry") }), unsent && (failed || delayed) && (_jsx("button", { type: "button", className: "chatnode-link", onClick: () => setTooLate(!chat.discard(unsent.id)), children: format.text("discard") }))] })] }));
}
