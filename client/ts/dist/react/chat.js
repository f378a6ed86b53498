"use client";
import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useEffect, useRef, useState } from "react";
import { Composer } from "./composer.js";
import { useComponents, useFormat } from "./config.js";
import { ConversationList } from "./conversation-list.js";
import { useChat, useConnection, useInbox, useTimeline } from "./hooks.js";
import { IconButton } from "./icon-button.js";
import { MessageList } from "./message-list.js";
import { useMembersTitle, useTitle } from "./names.js";
/** A complete chat: the conversation list, the open conversation and its threads. It fills its parent, and shows one pane if that is narrow. */
export function Chat({ conv: controlled, onSelect }) {
    const { ConversationList: List = ConversationList } = useComponents();
    const format = useFormat();
    const [selected, setSelected] = useState(null);
    const conv = controlled === undefined ? selected : controlled;
    const select = (next) => {
        setSelected(next);
        onSelect?.(next);
    };
    const element = usePaneFocus(conv, ".chatnode-scroller");
    return (_jsxs("div", { ref: element, className: "chatnode chatnode-chat", "data-open": !!conv || undefined, children: [_jsx(ConnectionStatus, {}), _jsxs("div", { className: "chatnode-panes", children: [_jsx(List, { selected: conv ?? undefined, onSelect: select }), conv ? _jsx(Conversation, { conv: conv, onBack: () => select(null) }) : _jsx("p", { className: "chatnode-notice", children: format.text("chooseConversation") })] })] }));
}
/** One conversation, with its header, messages, composer and threads. */
export function Conversation(props) {
    return _jsx(Panes, { ...props }, props.conv);
}
function Panes({ conv, onBack }) {
    const { Header: Top = Header, MessageList: List = MessageList, Composer: Input = Composer, Thread: Replies = Thread } = useComponents();
    const [root, setRoot] = useState(0);
    const element = usePaneFocus(root, ".chatnode-thread:not(:focus-within) .chatnode-scroller");
    return (_jsxs("div", { ref: element, className: "chatnode chatnode-conversation", "data-thread": !!root || undefined, children: [_jsxs("div", { className: "chatnode-pane", children: [_jsx(Top, { conv: conv, onBack: onBack }), _jsx(List, { conv: conv, onOpenThread: setRoot }), _jsx(Input, { conv: conv })] }), root > 0 && _jsx(Replies, { conv: conv, root: root, onClose: () => setRoot(0) }, root)] }));
}
/** Moves the focus into a pane that hides the control that opened it, and returns the focus to that control when the pane closes. */
function usePaneFocus(pane, target) {
    const element = useRef(null);
    const opener = useRef(undefined);
    useEffect(() => {
        const container = element.current;
        const remember = ({ target: clicked }) => (opener.current = clicked.closest("button") ?? undefined);
        container.addEventListener("click", remember, true);
        const button = pane ? opener.current : undefined;
        if (button && !button.offsetParent)
            container.querySelector(target)?.focus({ preventScroll: true });
        return () => {
            container.removeEventListener("click", remember, true);
            if (document.activeElement === document.body)
                button?.focus({ preventScroll: true });
        };
    }, [pane, target]);
    return element;
}
/** The title of a conversation. */
export function Header({ conv, onBack }) {
    const format = useFormat();
    const row = useInbox().rows.find((one) => one.conv === conv); // available offline
    const { info } = useTimeline(conv);
    const members = useMembersTitle(row);
    const title = useTitle(conv, (info?.title ?? row?.title) || members);
    return (_jsxs("div", { className: "chatnode chatnode-header", children: [onBack && _jsx(IconButton, { icon: "back", label: format.text("back"), onClick: onBack }), _jsx("h2", { children: _jsx("span", { dir: "auto", children: title }) })] }));
}
/** A message with its replies, and a composer for more. Escape closes it. */
export function Thread({ conv, root, onClose }) {
    const { MessageList: List = MessageList, Composer: Input = Composer } = useComponents();
    const format = useFormat();
    return (_jsxs("section", { className: "chatnode chatnode-pane chatnode-thread", "aria-label": format.text("thread"), onKeyDown: ({ key }) => key === "Escape" && onClose(), children: [_jsxs("div", { className: "chatnode-header", children: [_jsx("h2", { children: format.text("thread") }), _jsx(IconButton, { icon: "close", label: format.text("closeThread"), onClick: onClose })] }), _jsx(List, { conv: conv, root: root }), _jsx(Input, { conv: conv, root: root, autoFocus: true })] }));
}
/** A notice that is visible while the client is not connected. */
export function ConnectionStatus() {
    const [chat, format, { phase }] = [useChat(), useFormat(), useConnection()];
    return (_jsxs("div", { className: "chatnode chatnode-status", role: "status", children: [phase === "connecting" && _jsx("p", { children: format.text("connecting") }), phase === "stopped" && (_jsxs("p", { children: [format.text("disconnected"), " ", _jsx("button", { type: "button", className: "chatnode-link", onClick: () => chat.reconnect(), children: format.text("retry") })] }))] }));
}
