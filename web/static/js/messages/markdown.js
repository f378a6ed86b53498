// Renders the Markdown of messages: paragraphs, headings, quotes, lists, tables, code, emphasis, links and mentions. The renderer creates
// elements rather than HTML source, so nothing that a user writes can become a tag. Unknown syntax is displayed as it was typed.
import { html } from "../ui/view.js";
import { blank, fencesIn, parseInline } from "../../sdk/markdown.js";
import { filesOf, describeFiles } from "../attachments/describe.js";
import { catalog, t } from "../i18n/translate.js";
import { openHere } from "../shell/links.js";
import { lazy } from "../ui/lazy.js";
import { isErased, textOf, typeOf } from "./entries.js";

/** @typedef {(text: string) => {from: number, to: number, user: string, name: string, me: boolean}[]} Mentions finds those to highlight */

const ChannelReference = lazy(() => import("../channels/references.js"), "ChannelReference", "idle");
const CopyButton = lazy(() => import("./copy-button.js"), "CopyButton", "idle");

const email = /(?<![\p{sc=Latn}\d_.+@/-])\w[\w.+'-]{0,63}@(?:[a-z\d-]+\.)+[a-z]{2,}(?![\w-]|[:.]\w)/giu;

// #123 is the number of an issue, and C# and &#39; are no references either.
const channel = /(?<![a-z\d&/#])[#＃](?!\d+(?![\w-]))[\p{L}\p{N}](?:[\p{L}\p{M}\p{N}_-]{0,78}[\p{L}\p{M}\p{N}])?/giu;

// A list has at least two items: one line that begins with a dash or a number is a sentence.
const list = /^[1-9]?\d\. .+(?:\n[1-9]?\d\. .+)+|^([-*]) (?!\*[ /]).+(?:\n\1 .+)+/gm;

// A single # also starts shell comments and means "number". It is therefore no heading before a lowercase word, next to another such
// line, or above a line that looks like code.
const heading = /^(#{2,6}|#(?<!# .*\n#)(?! \p{Ll}|.*\n(?:[\p{Ll}$./]|# |\w+=))) (\S.*)/gmu;
// A table has a header row and a delimiter row, followed by any number of rows that contain a pipe.
// It does not start with ^, which also matches after each carriage return and would take quadratic time.
const table = /(?<![^\n])[^|\n]*\|.*\n(?=[^|\n]*\|)[ |:-]+$(?:\n[^|\n]*\|.*)*/gm;

// "> 5 degrees" on its own is a comparison.
const quote = /^> (?!\d.*$(?!\n>)).*\S.*(?:\n>(?: .*)?$)*/gm;
// In a pasted mail, diff or terminal session the angle brackets are content.
const pasted = /^(?:> ?>|< |\$ |Subject: |On .{0,40}\d.{0,200} wrote:$|.{0,200}<[^\s@]{1,64}@[^\s>]{1,99}>.{0,40}:$)/m;

/** @param {string} text @param {RegExp} pattern */
const matches = (text, pattern) =>
  [...text.matchAll(pattern)].map((match) => Object.assign(match, { from: match.index, to: match.index + match[0].length }));

// In a diff or in indented text, such as YAML, the dashes are content.
function listsIn(text) {
  const literal = /^[+\t ]/m.test(text);
  return matches(text, list).filter(([, bullet]) => !(bullet && literal));
}

/** Splits the source of a table into rows of cells. A pipe after a backslash is content. @param {string} source */
const rowsOf = (source) =>
  source.split("\n").map((row) => row.trim().replace(/^\||(?<!\\)\|$/g, "").split(/(?<!\\)\|/).map((cell) => cell.trim().replaceAll("\\|", "|")));

/** @param {string} text */
const tablesIn = (text) =>
  matches(text, table).filter(([source]) => {
    const [header, delimiters] = rowsOf(source);
    return header.length === delimiters.length && delimiters.every((cell) => /^:?-+:?$/.test(cell));
  });

/** @param {string} text */
const quotesIn = (text) => (pasted.test(text) ? [] : matches(text, quote));

/**
 * Draws some ranges of a text with `inside`, and what lies between them with `outside`.
 * @template {{from: number, to: number}} Range
 * @param {string} text
 * @param {Range[]} ranges
 * @param {(range: Range) => unknown} inside
 * @param {(text: string) => unknown} outside
 */
export function weave(text, ranges, inside, outside) {
  const gap = (i) => text.slice(ranges[i - 1]?.to, ranges[i]?.from);
  const between = (i) => (gap(i) ? outside(gap(i)) : null);
  return [between(0), ranges.map((range, i) => [inside(range), between(i + 1)])];
}

/** Returns the direction of the first letter outside of mentions, or else that of the page. @param {string} text @param {Mentions} mentions */
export function directionOf(text, mentions) {
  const prose = weave(text, mentions(text), () => "", String).flat(2).join("");
  if (!/\p{L}/u.test(prose)) return catalog.dir;
  return /^\P{L}*[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]/u.test(prose) ? "rtl" : "ltr";
}

/**
 * Puts NUL in the place of the signs of Markdown, so that positions in the text still hold. The signs of quotes and of struck
 * text stay: without them the text would say something else.
 * @param {string} text
 */
export function blankSigns(text) {
  const prose = (rest) => rest
    .replace(heading, (whole, signs, title) => title.padStart(whole.length, "\0"))
    .replace(/^\|(?: *:?-+:? *\|)+$|\u200b/gm, (hidden) => "\0".repeat(hidden.length));
  const blocks = weave(text, fencesIn(text), ({ from, to }) => text.slice(from, to), prose).flat(2).join("");
  return blank(blocks, parseInline(text).filter(({ kind }) => kind !== "s"));
}

/** @param {string} text */
const blocksIn = (text) => [...fencesIn(text), ...quotesIn(text), ...tablesIn(text), ...matches(text, heading), ...listsIn(text)];

/** Whether a text says more as Markdown than as it stands. @param {string} text */
export const hasMarkdown = (text) => blocksIn(text).length > 0 || parseInline(text).some(({ kind }) => kind !== "url");

/** Returns whether a text ends inside a code block that is not closed yet. @param {string} text */
export function endsInCode(text) {
  let open = "";
  for (const run of text.match(/`{3,}/g) ?? []) open = !open ? run : run.length < open.length ? open : "";
  return !!open && !/^`{6}/.test(open);
}

/** Returns whether Markdown ends with a block other than a paragraph. @param {string} text */
export const endsWithBlock = (text) => blocksIn(text).some(({ to }) => to >= text.trimEnd().length);

/** What a message says, where there is room for one line only. */
export function inOneLine(message) {
  if (isErased(message)) return t("messages.deleted");
  if (message.unreadable) return t("messages.encrypted");
  const text = (textOf(message).trim() || describeFiles(filesOf(message))).slice(0, 4000);
  const line = (typeOf(message) === "text/markdown" ? blankSigns(text) : text).replaceAll("\0", "").replace(/\s+/g, " ");
  // The cut must not fall inside an emoji or a flag, or before an accent.
  return line.replace(/\p{Bidi_C}/gu, "").match(/^.{0,200}[^\p{L} ]{0,40}/u)[0];
}

const anchor = (href, text) => html`<a href=${href} dir="ltr" target="_blank" rel="noopener noreferrer" onClick=${openHere}>${text}</a>`;

/** @param {string} text */
const withReferences = (text) => weave(text, matches(text, channel), ([name]) => html`<${ChannelReference} fallback=${name} />`, String);

/** A label can claim any destination, so the real one follows it: the host in its ASCII form, or the email address. */
function labeledLink(whole, label, href, content) {
  let url;
  try {
    url = new URL(href);
  } catch {
    return whole;
  }
  const destination = url.host || url.pathname;
  const evident = label === destination || url.origin === globalThis.location?.origin;
  return [anchor(href, html`<bdi>${content}</bdi>`), !evident && html` <bdi class="soft" dir="ltr">(${destination})</bdi>`];
}

/** @param {string} text @param {Mentions} mentions @param {boolean} [isPlain] */
function spans(text, mentions, isPlain) {
  /** @type {any[]} the spans and mentions that remain to be drawn, last first */
  const pending = [...parseInline(text, isPlain), ...mentions(text)].sort((a, b) => b.from - a.from);
  const words = (from, to, inLabel) => {
    const rest = text.slice(from, to).replace(/^\u200b|\u200b$/g, ""); // the formatting shortcuts put these next to markers
    return inLabel || !/[@#＃]/.test(rest) ? rest : weave(rest, matches(rest, email), (match) => anchor(`mailto:${match[0]}`, match[0]), withReferences);
  };
  const span = ({ kind, from, start, end, to, user, name, me }, inLabel) => {
    const [whole, inner] = [text.slice(from, to), text.slice(start, end)];
    if (!kind) return inLabel ? whole : html`<bdi class=${me ? "at me" : "at"} translate="no" data-user=${user}>@${name}</bdi>`;
    if (kind === "url") return inLabel ? whole : anchor(whole.replace(/^www/i, "https://$&"), whole.replace(/^https?:\/\//, ""));
    if (kind === "link") return labeledLink(whole, inner, text.slice(end + 2, to - 1), range(start, end, true));
    return whole[0] === "`" ? html`<code dir="ltr">${inner}</code>` : html`<${kind}>${range(start, end, inLabel)}<//>`;
  };
  const range = (at, end, inLabel) => {
    const parts = [];
    while (pending.at(-1)?.from < end) {
      const next = pending.pop();
      if (next.from < at) continue;
      parts.push(words(at, next.from, inLabel), span(next, inLabel));
      at = next.to;
    }
    return [...parts, words(at, end, inLabel)].filter(Boolean);
  };
  return range(0, text.length, false);
}

/** @param {string} text @param {Mentions} mentions */
export const plain = (text, mentions, isPlain = true) => html`<p class="plain">${spans(text, mentions, isPlain)}</p>`;

/** @param {string} text @param {Mentions} mentions */
export function markdown(text, mentions) {
  const paragraph = (lines) => /\S/.test(lines) && plain(lines.replace(/^\n+/, "").trimEnd(), mentions, false);
  const item = (line) => html`<li value=${line.match(/^\d+/)?.[0]}>${spans(line.replace(/\S+ /, ""), mentions)}</li>`;
  const items = (match) => html`<${match[1] ? "ul" : "ol"} class=${match[1] === "-" ? "md dashed" : "md"} dir="auto">${match[0].split("\n").map(item)}<//>`;
  const block = ({ from, start, end }) => {
    const [language, code] = [text.slice(from, start).replace(/[`\n]/g, ""), text.slice(start, end)];
    return html`<div class="code-block" dir="ltr">
      <pre class="code" tabindex="0" role="group"
        aria-label=${language ? t("messages.codeIn", { language }) : t("messages.code")}><code>${code}</code></pre>
      <${CopyButton} text=${code} /></div>`;
  };
  const title = (match) => html`<h2 class="md h${match[1].length}" dir="auto">${spans(match[2], mentions)}</h2>`;
  const grid = (match) => {
    const [header, delimiters, ...body] = rowsOf(match[0]);
    const align = (column) => (delimiters[column]?.endsWith(":") ? (delimiters[column][0] === ":" ? "center" : "end") : null);
    const row = (cells, tag) => html`<tr>${cells.map((cell, i) => html`<${tag} data-align=${align(i)}>${spans(cell, mentions)}<//>`)}</tr>`;
    return html`<div class="md-table" tabindex="0" role="group" aria-label=${t("messages.table")} dir="auto">
      <table><thead>${row(header, "th")}</thead><tbody>${body.map((cells) => row(cells, "td"))}</tbody></table></div>`;
  };
  const lines = (rest) => weave(rest, listsIn(rest), items, paragraph);
  const sections = (rest) => weave(rest, matches(rest, heading), title, lines);
  const prose = (rest) => weave(rest, tablesIn(rest), grid, sections);
  const quoted = (match) => html`<blockquote dir="auto">${prose(match[0].replace(/^> ?/gm, ""))}</blockquote>`;
  return weave(text, fencesIn(text), block, (rest) => weave(rest, quotesIn(rest), quoted, prose));
}

const emoji =
  /\p{RI}\p{RI}|\p{Extended_Pictographic}(?:\ufe0f|\p{EMod}|\u200d\p{Extended_Pictographic}|[\u{e0020}-\u{e007f}])*|[#*0-9]\ufe0f?\u20e3/gu;

// One to six emoji and nothing else are shown large.
export function onlyEmoji(text) {
  if (text.length > 80) return false;
  const found = text.match(emoji);
  return found !== null && found.length <= 6 && text.replace(emoji, "").trim() === "";
}
