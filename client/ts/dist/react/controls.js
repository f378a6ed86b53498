"use client";
import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useLayoutEffect, useRef, useState } from "react";
import { pollOptionLengthMax, totalVotes } from "../messages/controls.js";
import { FormDialog } from "./form-dialog.js";
import { Icon } from "./icon-button.js";
import { useFormat } from "./settings.js";
import { useControls, usePollForm } from "./use-controls.js";
/** A button that another user's action can remove. If it has the focus then, its message takes it. */
function TransientButton(props) {
    const ref = useRef(null);
    useLayoutEffect(() => {
        const button = ref.current;
        return () => {
            const message = button.closest(".chatnode-message");
            if (!message || document.activeElement !== button)
                return;
            message.tabIndex = -1;
            message.focus({ preventScroll: true });
        };
    }, []);
    return _jsx("button", { ref: ref, type: "button", ...props });
}
export function MessageButtons({ conv, message }) {
    const format = useFormat();
    const { click, clicked, sending } = useControls(conv, message);
    if (!click)
        return null;
    return (_jsxs("div", { className: "chatnode-choices", children: [message.buttons?.map((button) => (_jsxs(TransientButton, { className: "chatnode-button", onClick: () => click(button), "data-primary": button.style === "primary" || undefined, "data-danger": button.style === "danger" || undefined, children: [button.value === clicked && _jsx(Icon, { icon: "check", label: format.text("sent") }), _jsx("bdi", { children: button.label })] }, button.value))), _jsx("small", { className: "chatnode-aside", children: format.text(sending ? "sending" : "choiceIsPublic") })] }));
}
export function PollOptions({ conv, message }) {
    const format = useFormat();
    const { poll, vote, close, error } = useControls(conv, message);
    const [closing, setClosing] = useState(); // kept, because the poll may be closed before the response arrives
    if (!poll)
        return null;
    const total = totalVotes(poll);
    const state = format.text(poll.closed ? "pollClosed" : poll.multiple ? "pollChooseAny" : "pollChooseOne");
    return (_jsxs("div", { className: "chatnode-options", role: "group", "aria-label": poll.question, "data-multiple": poll.multiple || undefined, children: [poll.options.map((option) => (_jsxs("button", { type: "button", className: "chatnode-option", "aria-pressed": option.own, "aria-disabled": !vote, onClick: () => vote?.(option), style: { "--chatnode-share": `${(100 * option.votes) / (total || 1)}%` }, children: [_jsx("bdi", { children: option.text }), " ", _jsx("span", { role: "img", "aria-label": format.text("pollVotes", { count: option.votes }), children: format.number(option.votes) })] }, option.reaction))), _jsxs("small", { className: "chatnode-aside", children: [state, " \u00B7 ", format.text("pollVotes", { count: total }), " \u00B7 ", format.text("pollNotAnonymous")] }), close && _jsx(TransientButton, { className: "chatnode-link", onClick: () => setClosing(() => close), children: format.text("closePoll") }), error && _jsx("p", { className: "chatnode-error", role: "alert", children: format.error(error) }), closing && (_jsx(FormDialog, { title: format.text("closePoll"), action: format.text("closePoll"), request: closing, onClose: () => setClosing(undefined), children: _jsx("p", { className: "chatnode-reset", children: format.text("closePollWarning") }) }))] }));
}
export function NewPoll({ conv, root, onClose }) {
    const format = useFormat();
    const { question, setQuestion, options, setOption, multiple, setMultiple, send } = usePollForm(conv, root);
    return (_jsxs(FormDialog, { title: format.text("newPoll"), action: format.text("send"), disabled: !send, request: async () => send?.(), onClose: onClose, children: [_jsxs("label", { children: [format.text("pollQuestion"), _jsx("input", { className: "chatnode-input", dir: "auto", value: question, "data-autofocus": true, onChange: ({ target }) => setQuestion(target.value) })] }), options.map((text, i) => (_jsxs("label", { children: [format.text("pollOption", { number: i + 1 }), _jsx("input", { className: "chatnode-input", dir: "auto", value: text, maxLength: pollOptionLengthMax, onChange: ({ target }) => setOption(i, target.value) })] }, i))), _jsxs("label", { className: "chatnode-checkbox", children: [_jsx("input", { type: "checkbox", checked: multiple, onChange: ({ target }) => setMultiple(target.checked) }), format.text("pollMultiple")] }), _jsx("small", { className: "chatnode-aside", children: format.text("pollNotAnonymous") })] }));
}
