"use client";
import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useEffect, useState } from "react";
import { useComponents } from "./config.js";
import { ConfiguredStatus } from "./connection-status.js";
import { ConversationList } from "./conversation-list.js";
import { IconButton } from "./icon-button.js";
import { lazyPart } from "./lazy.js";
import { useFormat } from "./settings.js";
import { usePaneFocus } from "./use-pane-focus.js";
const Panes = /* @__PURE__ */ lazyPart(async () => (await import("./conversation.js")).Panes, Placeholder);
/** A complete chat: the conversation list, the open conversation and its threads. It fills its parent, and shows one pane if that is narrow. */
export function Chat({ conv: controlled, onSelect, filter }) {
    const { ConversationList: List = ConversationList } = useComponents();
    const format = useFormat();
    const [selected, setSelected] = useState(null);
    const conv = controlled === undefined ? selected : controlled;
    const [jump, setJump] = useState();
    useEffect(() => setJump((old) => (old?.conv === conv ? old : undefined)), [conv]);
    const select = (next, seq) => {
        setJump({ conv: next, seq });
        setSelected(next);
        onSelect?.(next);
    };
    useEffect(Panes.preload, []); // the inbox appears first, but the network may be gone by the time that a conversation is opened
    const element = usePaneFocus(conv, ".chatnode-scroller");
    return (_jsxs("div", { ref: element, className: "chatnode chatnode-chat", dir: format.dir, "data-open": !!conv || undefined, children: [_jsx(ConfiguredStatus, {}), _jsxs("div", { className: "chatnode-panes", children: [_jsx(List, { selected: conv ?? undefined, onSelect: select, filter: filter }), conv && _jsx(Panes, { conv: conv, jump: jump?.conv === conv ? jump : undefined, onBack: () => select(null) }, conv), !conv && _jsx("p", { className: "chatnode-notice", children: format.text("chooseConversation") })] })] }));
}
/** The outline of a conversation, for server rendering and while its code loads. */
function Placeholder({ onBack, failure }) {
    const format = useFormat();
    return (_jsxs("div", { className: "chatnode-pane", children: [_jsx("div", { className: "chatnode-header", children: _jsx(IconButton, { icon: "back", label: format.text("back"), onClick: onBack }) }), _jsx("div", { className: "chatnode-notice", children: failure ?? format.text("loading") }), _jsx("div", { className: "chatnode-composer", children: _jsx("textarea", { className: "chatnode-reset", disabled: true, rows: 1, "aria-label": format.text("write") }) })] }));
}
