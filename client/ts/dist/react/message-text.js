"use client";
import { Fragment as _Fragment, jsx as _jsx } from "react/jsx-runtime";
import { createElement } from "react";
import { parseInline } from "../markdown.js";
/** The text of a message, with its links. It never interprets HTML. */
export function MessageText({ text, contentType }) {
    const spans = parseInline(text, !contentType?.startsWith("text/markdown"));
    let next = 0;
    const render = (from, to) => {
        const nodes = [];
        for (let span; (span = spans[next]) && span.from < to; from = span.to) {
            next++;
            nodes.push(text.slice(from, span.from), elementOf(text, span, render(span.start, span.end)));
        }
        return [...nodes, text.slice(from, to)];
    };
    return _jsx("p", { className: "chatnode-text", dir: "auto", children: render(0, text.length) });
}
function elementOf(text, { kind, from, end, to }, children) {
    if (kind === "url")
        return _jsx(Link, { href: text.slice(from, to), children: text.slice(from, to) }, from);
    if (kind === "link")
        return _jsx(Link, { href: text.slice(end + 2, to - 1), children: children }, from);
    return createElement(kind === "fence" ? "code" : kind, { key: from, className: kind === "fence" ? "chatnode-fence" : undefined }, children);
}
/** A link to an address that a user chose. With any scheme other than http, https and mailto, it is plain text. */
export function Link({ href, children }) {
    return /^(https?:\/\/|mailto:)/i.test(href) ? _jsx("a", { href: href, title: href, target: "_blank", rel: "noopener noreferrer nofollow", children: children }) : _jsx(_Fragment, { children: children });
}
