"use client";
import { createElement, type ReactElement, type ReactNode } from "react";
import { parseInline, type Span } from "../markdown.js";

/** The props of {@link MessageText}. */
export interface MessageTextProps {
  text: string;
  /** The media type. `text/markdown` gets emphasis, code and named links; any other type is plain text. */
  contentType?: string;
}

/** The text of a message, with its links. It never interprets HTML. */
export function MessageText({ text, contentType }: MessageTextProps): ReactElement {
  const spans = parseInline(text, !contentType?.startsWith("text/markdown"));
  let next = 0;
  const render = (from: number, to: number): ReactNode[] => {
    const nodes: ReactNode[] = [];
    for (let span: Span | undefined; (span = spans[next]) && span.from < to; from = span.to) {
      next++;
      nodes.push(text.slice(from, span.from), elementOf(text, span, render(span.start, span.end)));
    }
    return [...nodes, text.slice(from, to)];
  };
  return <p className="chatnode-text" dir="auto">{render(0, text.length)}</p>;
}

function elementOf(text: string, { kind, from, end, to }: Span, children: ReactNode[]): ReactElement {
  if (kind === "url") return <Link key={from} href={text.slice(from, to)}>{text.slice(from, to)}</Link>;
  if (kind === "link") return <Link key={from} href={text.slice(end + 2, to - 1)}>{children}</Link>;
  return createElement(kind === "fence" ? "code" : kind, { key: from, className: kind === "fence" ? "chatnode-fence" : undefined }, children);
}

/** A link to an address that a user chose. With any scheme other than http, https and mailto, it is plain text. */
export function Link({ href, children }: { href: string; children: ReactNode }): ReactElement {
  return /^(https?:\/\/|mailto:)/i.test(href) ? <a href={href} title={href} target="_blank" rel="noopener noreferrer nofollow">{children}</a> : <>{children}</>;
}
