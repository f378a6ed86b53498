"use client";
import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useEffect, useId, useRef, useState, useSyncExternalStore } from "react";
import { draftOf } from "../compose/drafts.js";
import { actionOfKey } from "../compose/outgoing.js";
import { growWithText, replaceText } from "../compose/textarea.js";
import { ComposerContext } from "./composer-context.js";
import { slowModeText } from "./composer-labels.js";
import { useComponents } from "./config.js";
import { IconButton } from "./icon-button.js";
import { NewPoll } from "./lazy-controls.js";
import { useName } from "./names.js";
import { useChat, useSignOut } from "./provider.js";
import { useFormat } from "./settings.js";
import { Suggestions } from "./suggestions.js";
import { AttachButton, Tray, VoiceButton } from "./tray.js";
import { useBlocking } from "./use-blocking.js";
import { useComposer } from "./use-composer.js";
import { isComposing, useEscape } from "./use-escape.js";
import { useRequest } from "./use-request.js";
import { useThread } from "./use-timeline.js";
const isTouch = () => !!globalThis.matchMedia?.("(pointer: coarse)").matches;
const noChanges = () => () => { };
/** The field for new messages and edits. Enter sends, except on a touch screen. Shift+Enter starts a new line, and Up edits the last message. */
export function Composer({ conv, root = 0, autoFocus }) {
    const format = useFormat();
    const composer = useComposer(conv, root);
    const draft = draftOf(useChat(), conv, root);
    const { error } = useThread(conv, root);
    if (useSignOut().signedOut)
        return null;
    const unavailable = error?.code === "not_found" || error?.code === "forbidden"; // the message list says so
    if (composer.canPost && !unavailable)
        return _jsx(Editor, { draft: draft, composer: composer, autoFocus: autoFocus }, draft.key);
    return (_jsxs(_Fragment, { children: [!unavailable && _jsx(ReadOnly, { conv: conv }), composer.text && (_jsxs("div", { className: "chatnode chatnode-composer", dir: format.dir, children: [_jsx("textarea", { className: "chatnode-reset", readOnly: true, dir: "auto", "aria-label": format.text("unsentDraft"), value: composer.text }), _jsx(IconButton, { icon: "trash", label: format.text("discard"), onClick: () => (draft.edit ? draft.cancel() : draft.clear()) })] }))] }));
}
/** Says why the user cannot write, and offers to end their own block. */
function ReadOnly({ conv }) {
    const format = useFormat();
    const { other, blocked, setBlocked } = useBlocking(conv);
    const name = useName(other);
    const { run, error } = useRequest();
    const unblock = setBlocked && _jsx("button", { type: "button", className: "chatnode-link", onClick: () => run(() => setBlocked(false)), children: format.text("unblock") });
    return (_jsxs("p", { className: "chatnode chatnode-notice", dir: format.dir, children: [blocked ? _jsxs(_Fragment, { children: [format.text("blockedUser", { name }), " ", unblock] }) : format.text("readOnly"), error && _jsxs("span", { className: "chatnode-error", role: "alert", children: [" ", format.error(error)] })] }));
}
/** Focuses the field when the user starts a quote or an edit here, but not when a stored draft has one. */
function useFocusRequests(draft, field) {
    // A menu that closes returns the focus to its button first.
    useEffect(() => draft.targeted.listen(() => requestAnimationFrame(() => field.current?.focus({ preventScroll: true }))), [draft, field]);
}
function Editor({ draft, composer, autoFocus }) {
    const { Suggestions: List = Suggestions, ComposerContext: Context = ComposerContext, NewPoll: PollForm = NewPoll } = useComponents();
    const { Tray: Files = Tray, AttachButton: Attach = AttachButton, VoiceButton: Voice = VoiceButton } = useComponents();
    const { conv, root } = draft;
    const { text, suggestions, mention, editing } = composer;
    const [format, id] = [useFormat(), useId()];
    const touch = useSyncExternalStore(noChanges, isTouch, () => false);
    const field = useRef(null);
    const [chosen, choose] = useState(); // a key, so that the choice stays when the server adds results
    const [asking, setAsking] = useState(false);
    const ask = () => setAsking(true);
    const active = Math.max(0, suggestions.findIndex(({ key }) => key === chosen));
    const current = suggestions[active];
    useEffect(() => growWithText(field.current), [text]);
    useFocusRequests(draft, field);
    const thenFocus = (action) => (...args) => {
        action(...args);
        field.current?.focus({ preventScroll: true });
    };
    const pick = (suggestion) => replaceText(field.current, suggestion.text, mention.from, mention.to);
    const suggestionAction = ({ key, shiftKey, altKey }) => {
        if (!current || shiftKey || altKey)
            return undefined;
        if (key === "Tab" || (key === "Enter" && !current.typed))
            return () => pick(current);
        const step = key === "ArrowDown" ? 1 : key === "ArrowUp" ? -1 : 0;
        if (step)
            return () => choose(suggestions.at((active + step) % suggestions.length).key);
        return key === "Escape" ? composer.dismiss : undefined;
    };
    const actionOf = (event) => {
        const name = actionOfKey(event, draft, field.current.selectionStart, touch);
        return suggestionAction(event) ?? (name && composer[name]);
    };
    const onEscape = useEscape(field, actionOf);
    const onKeyDown = (event) => {
        if (isComposing(event.nativeEvent))
            return event.stopPropagation();
        if (event.key === "Escape")
            return onEscape(event);
        const action = actionOf(event.nativeEvent);
        if (!action)
            return;
        event.preventDefault();
        action();
    };
    const label = format.text(root ? "writeReply" : "write");
    const { cancel, resolve, declinePreview } = composer;
    // ARIA allows no combobox role on a textarea, so the field stays a textbox that controls the list.
    return (_jsxs("div", { className: "chatnode chatnode-composer", dir: format.dir, children: [_jsx(Context, { conv: conv, root: root, composer: { ...composer, cancel: thenFocus(cancel), resolve: thenFocus(resolve), declinePreview: thenFocus(declinePreview) } }), !editing && _jsx(Files, { conv: conv, root: root }), !editing && _jsx(Attach, { conv: conv, root: root }), composer.canPoll && !editing && !text && _jsx(IconButton, { icon: "poll", label: format.text("newPoll"), "aria-haspopup": "dialog", onClick: ask }), asking && _jsx(PollForm, { conv: conv, root: root, onClose: () => setAsking(false) }), _jsx("textarea", { className: "chatnode-reset", ref: field, rows: 1, dir: text ? "auto" : undefined, enterKeyHint: touch ? "enter" : "send", value: text, autoFocus: autoFocus, "aria-label": label, placeholder: composer.slowMs ? slowModeText(format, composer.slowMs) : label, "aria-autocomplete": "list", "aria-controls": current && id, "aria-activedescendant": current && `${id}-${active}`, onKeyDown: onKeyDown, onBlur: composer.dismiss, onSelect: ({ currentTarget }) => composer.setCaret(currentTarget.selectionEnd), onChange: ({ target }) => {
                    composer.setText(target.value, target.selectionEnd);
                    choose(undefined);
                } }), !editing && _jsx(Voice, { conv: conv, root: root, onSend: composer.send }), _jsx(IconButton, { icon: editing ? "check" : "send", className: "chatnode-icon chatnode-send", label: format.text(editing ? "save" : "send"), "aria-disabled": !composer.canSend, onClick: thenFocus(composer.send) }), current && _jsx(List, { id: id, suggestions: suggestions, active: active, onPick: pick })] }));
}
