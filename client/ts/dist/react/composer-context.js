"use client";
import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useName } from "./names.js";
import { endsInCode, plainLine } from "../messages/blocks.js";
import { hostOf } from "../messages/link-card.js";
import { editTitle, hintText, limitText } from "./composer-labels.js";
import { Icon, IconButton } from "./icon-button.js";
import { useChat, useConnection } from "./provider.js";
import { useFormat } from "./settings.js";
import { useQuote } from "./use-message.js";
function Bar({ icon, title, text, failed, children }) {
    return (_jsxs("div", { className: "chatnode-context", "data-failed": failed || undefined, children: [_jsx(Icon, { icon: icon }), _jsxs("div", { children: [_jsx("strong", { role: "status", dir: "auto", children: title }), " ", _jsx("span", { dir: "auto", children: text })] }), children] }));
}
function Target({ conv, root, composer: { editing, cancel }, target }) {
    const [format, { user }, { phase }, name] = [useFormat(), useChat(), useConnection(), useName(target.sender)];
    const title = editing ? editTitle(format, editing, phase === "online") : format.text(target.sender === user ? "replyToSelf" : "replyTo", { name });
    const { line } = useQuote(conv, target.seq, root);
    return (_jsx(Bar, { icon: editing ? "edit" : "reply", title: title, text: line, failed: !!target.error, children: _jsx(IconButton, { icon: "close", label: format.text("cancel"), onClick: cancel }) }));
}
/** What appears above the field: the quoted or edited message, another device's draft, the link preview and hints. */
export function ComposerContext({ conv, root, composer }) {
    const { quote, editing, conflict, preview, charactersLeft: left, error } = composer;
    const format = useFormat();
    const target = editing ?? quote;
    return (_jsxs(_Fragment, { children: [conflict && (_jsxs(Bar, { icon: "compose", title: format.text("otherDraft"), text: plainLine(conflict), children: [_jsx("button", { type: "button", className: "chatnode-link", onClick: () => composer.resolve(true), children: format.text("addOtherDraft") }), _jsx("button", { type: "button", className: "chatnode-link", onClick: () => composer.resolve(false), children: format.text("discard") })] })), target && _jsx(Target, { conv: conv, root: root, composer: composer, target: target }), preview && (_jsx(Bar, { icon: "link", title: preview.title ?? format.text("loadingPreview"), text: preview.text ?? hostOf(preview.url), children: _jsx(IconButton, { icon: "close", label: format.text("declinePreview"), onClick: composer.declinePreview }) })), _jsxs("div", { className: "chatnode-hints", "aria-live": "polite", children: [composer.guests && _jsx("p", { className: "chatnode-reset", children: format.text("hasGuests") }), composer.hints.map((hint, i) => _jsx("p", { className: "chatnode-reset", children: hintText(format, hint) }, i)), endsInCode(composer.text) && _jsx("p", { className: "chatnode-reset", children: format.text("inCodeBlock", { fence: "```" }) }), left !== undefined && _jsx("p", { className: "chatnode-reset", "data-failed": left < 0 || undefined, children: limitText(format, left) })] }), error && _jsx("p", { className: "chatnode-error", role: "alert", children: format.error(error) })] }));
}
