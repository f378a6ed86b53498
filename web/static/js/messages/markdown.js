// Renders the tree of a message. It creates elements rather than HTML source, so nothing that a user writes can become a tag.
import { html } from "../ui/view.js";
import { textDirection } from "../../sdk/messages/appearance.js";
import { plainLine, weave } from "../../sdk/messages/blocks.js";
import { inlinesOf, parseMessage } from "../../sdk/messages/tree.js";
import { isErased } from "../../sdk/state/entries.js";
import { filesOf, describeFiles } from "../attachments/describe.js";
import { catalog, t } from "../i18n/translate.js";
import { openHere } from "../shell/links.js";
import { lazy } from "../ui/lazy.js";
import { textOf, typeOf } from "./entries.js";

/** @import { Block, FindMarks, Inline } from "../../sdk/messages/tree.js" */

const ChannelReference = lazy(() => import("../channels/references.js"), "ChannelReference", "idle");
const Highlighted = lazy(() => import("./highlighted.js"), "Highlighted", "idle");
const CopyButton = lazy(() => import("./copy-button.js"), "CopyButton", "idle");

/** Puts the images of custom emoji into a text. @param {string} text @param {{from: number, to: number, view: unknown}[]} emoji */
export const withEmoji = (text, emoji) => weave(text, emoji, ({ view }) => view, String);

/** Returns the direction of a message, or that of the page if it has no letters. @param {string} text @param {FindMarks} mentions */
export const directionOf = (text, mentions) => textDirection(text, mentions(text)) ?? catalog.dir;

/** Like `directionOf`, for an excerpt whose mentions are not known. @param {string} line */
export const directionOfLine = (line) => directionOf(line.replace(/[@＠]\S+/g, ""), () => []);

/** Summarizes a message in one line, from the index `start` of its text. */
export function inOneLine(message, start = 0) {
  if (isErased(message)) return t("messages.deleted");
  if (message.unreadable) return t("messages.encrypted");
  return plainLine(textOf(message).slice(start), typeOf(message)) || plainLine(describeFiles(filesOf(message)));
}

const anchor = (href, text) => html`<a href=${href} dir="ltr" target="_blank" rel="noopener noreferrer" onClick=${openHere}>${text}</a>`;

/** @param {Inline & {view?: unknown}} node the marks of custom emoji come with their view */
function inline(node) {
  if (typeof node === "string") return node;
  switch (node.kind) {
    case "emoji":
      return node.view;
    case "mention":
      return html`<bdi class=${node.me ? "at me" : "at"} translate="no" title=${node.group?.name}
        data-user=${node.group ? null : node.user} data-group=${node.group?.handle}>@${node.name}</bdi>`;
    case "channel":
      return html`<${ChannelReference} fallback=${node.text} />`;
    case "code":
      return html`<code dir="ltr">${node.text}</code>`;
    case "url":
      return anchor(node.href, node.text.replace(/^https?:\/\//, ""));
    case "link":
      return [
        anchor(node.href, html`<bdi>${node.children.map(inline)}</bdi>`),
        node.destination && html` <bdi class="soft" dir="ltr">(${node.destination})</bdi>`,
      ];
    default:
      return html`<${node.kind}>${node.children.map(inline)}<//>`;
  }
}

/** @param {{number?: number, blocks: Block[]}} item */
const listItem = ({ number, blocks }) =>
  html`<li value=${number ?? null}>${blocks.length === 1 && blocks[0].kind === "paragraph" ? blocks[0].children.map(inline) : blocks.map(block)}</li>`;

function table({ align, header, rows }) {
  const row = (cells, tag) => html`<tr>${cells.map((cell, i) => html`<${tag} data-align=${align[i]}>${cell.map(inline)}<//>`)}</tr>`;
  return html`<div class="md-table" tabindex="0" role="group" aria-label=${t("messages.table")} dir="auto">
    <table><thead>${row(header, "th")}</thead><tbody>${rows.map((cells) => row(cells, "td"))}</tbody></table></div>`;
}

const codeBlock = ({ language, text }) => html`<div class="code-block" dir="ltr">
  <pre class="code" role="group" aria-label=${language ? t("messages.codeIn", { language }) : t("messages.code")}>
    <code>${language ? html`<${Highlighted} language=${language} text=${text} fallback=${text} />` : text}</code></pre>
  <${CopyButton} text=${text} /></div>`;

/** @param {Block} node */
function block(node) {
  switch (node.kind) {
    case "paragraph":
      return html`<p class="plain">${node.children.map(inline)}</p>`;
    case "heading":
      return html`<h2 class="md h${node.level}" dir="auto">${node.children.map(inline)}</h2>`;
    case "quote":
      return html`<blockquote dir="auto">${node.blocks.map(block)}</blockquote>`;
    case "list":
      return html`<${node.ordered ? "ol" : "ul"} class=${node.dashed ? "md dashed" : "md"} dir="auto">${node.items.map(listItem)}<//>`;
    case "table":
      return table(node);
    case "code":
      return codeBlock(node);
    case "rule":
      return html`<hr />`;
  }
}

/** @param {string} text @param {FindMarks} marks */
export const plain = (text, marks, isPlain = true) => block({ kind: "paragraph", children: inlinesOf(text, marks, isPlain) });

/** @param {string} text @param {FindMarks} marks */
export const markdown = (text, marks) => parseMessage(text, "text/markdown", marks).map(block);
