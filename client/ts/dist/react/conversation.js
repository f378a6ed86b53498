"use client";
import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useCallback, useEffect, useMemo, useRef } from "react";
import { timelineOf } from "../timeline.js";
import { Composer } from "./composer.js";
import { useComponents } from "./config.js";
import { ConfiguredStatus } from "./connection-status.js";
import { Header } from "./header.js";
import { Icon, IconButton } from "./icon-button.js";
import { MessageList } from "./message-list.js";
import { useChat } from "./provider.js";
import { useFeature, useFormat } from "./settings.js";
import { useEscape } from "./use-escape.js";
import { useOpenThread, useUnreadTargets } from "./use-navigation.js";
import { usePaneFocus } from "./use-pane-focus.js";
import { useRequest } from "./use-request.js";
/** One conversation, with its header, messages, composer and threads, and the state of the connection. */
export function Conversation(props) {
    const { conv, focus, onBack } = props;
    const jump = useMemo(() => ({ seq: focus }), [focus]);
    return _jsx(Panes, { conv: conv, onBack: onBack, jump: jump, alone: true }, conv);
}
/** Each new `jump` scrolls to its message. `alone` adds the state of the connection, which `Chat` otherwise shows. */
export function Panes({ conv, onBack, jump, alone }) {
    const { Header: Top = Header, MessageList: List = MessageList, Composer: Input = Composer, Thread: Replies = Thread } = useComponents();
    const [chat, format, threads] = [useChat(), useFormat(), useFeature("threads")];
    const [root, open] = useOpenThread(conv);
    const openRoot = useCallback((seq) => open({ root: seq }), [open]);
    const element = usePaneFocus(root, ".chatnode-thread:not(:focus-within) .chatnode-scroller");
    useEffect(() => {
        if (jump?.seq)
            timelineOf(chat, conv).jumpTo(jump.seq).catch(() => { }); // the list shows the timeline's errors
    }, [chat, conv, jump]);
    return (_jsxs("div", { ref: element, className: "chatnode chatnode-conversation", dir: format.dir, "data-thread": !!root || undefined, children: [_jsxs("div", { className: "chatnode-pane", children: [_jsx(Top, { conv: conv, onBack: onBack }), _jsx(UnreadLinks, { conv: conv, onOpenThread: open }), _jsx(List, { conv: conv, onOpenThread: threads ? openRoot : undefined }), _jsx(Input, { conv: conv })] }), root > 0 && _jsx(Replies, { conv: conv, root: root, onClose: () => open() }, root), alone && _jsx(ConfiguredStatus, {})] }));
}
/** The buttons that lead to unread replies and mentions. */
function UnreadLinks({ conv, onOpenThread }) {
    const [format, { findReply, showMention }, { run, busy, error }] = [useFormat(), useUnreadTargets(conv), useRequest()];
    if (!findReply && !showMention)
        return null;
    const link = (icon, label, onClick) => (_jsxs("button", { type: "button", className: "chatnode-reset", onClick: onClick, children: [_jsx(Icon, { icon: icon }), label] }));
    return (_jsxs("div", { className: "chatnode-unread-links", "aria-busy": busy, children: [findReply && link("thread", format.text("newReplies"), () => run(findReply, onOpenThread)), showMention && link("at", format.text("mentioned"), () => run(showMention)), error && _jsx("p", { className: "chatnode-error", role: "alert", children: format.error(error) })] }));
}
/** A message with its replies, and a composer for more. Escape closes it. */
export function Thread({ conv, root, onClose }) {
    const { MessageList: List = MessageList, Composer: Input = Composer } = useComponents();
    const format = useFormat();
    const element = useRef(null);
    const onKeyDown = useEscape(element, () => onClose);
    return (_jsxs("section", { ref: element, className: "chatnode chatnode-pane chatnode-thread", dir: format.dir, "aria-label": format.text("thread"), onKeyDown: onKeyDown, children: [_jsxs("div", { className: "chatnode-header", children: [_jsx("h2", { className: "chatnode-reset", children: format.text("thread") }), _jsx(IconButton, { icon: "close", label: format.text("closeThread"), onClick: onClose })] }), _jsx(List, { conv: conv, root: root }), _jsx(Input, { conv: conv, root: root, autoFocus: true })] }));
}
