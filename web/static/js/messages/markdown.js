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

// The items of a list have the same bullet or delimiter, and continue on indented lines. A number of four digits is a year.
const list = /^(?:\d{1,3}([.)])|([-*+])(?! \*[ /])) +\S.*(?:\n\n?(?:(?:\d{1,3}(?=[.)])\1|(?=[-*+])\2) +\S| {2}|\t).*)*/gm;
const itemStart = /^[ \t]*(?:\d+[.)]|[-*+]) /gm;
const depthMax = 8; // of lists and quotes inside each other
const rule = /(?<=\n\n)(?:-{3,}|\*{3,})(?=\n\n)/g;

// A single # also starts shell comments and means "number". It is therefore no heading before a lowercase word, next to another such
// line, or above a line that looks like code.
const heading = /^(#{2,6}|#(?<!# .*\n#)(?! \p{Ll}|.*\n(?:[\p{Ll}$./]|# |\w+=))) (\S.*)/gmu;
// A table has a header row and a delimiter row, followed by any number of rows that contain a pipe.
// It does not start with ^, which also matches after each carriage return and would take quadratic time.
const table = /(?<![^\n])[^|\n]*\|.*\n(?=[^|\n]*\|)[ |:-]+$(?:\n[^|\n]*\|.*)*/gm;

// "> 5 degrees" on its own is a comparison.
const quote = /^> (?!\d.*$(?!\n>)).*\S.*(?:\n>(?: .*)?$)*/gm;
// In a pasted mail, diff or terminal session the angle brackets are content.
const pasted =
  /^(?:>>|[^>\n].{0,40}\d.{0,200}:\n(?:>.*\n){0,99}> >|< |\$ |Subject: |On .{0,40}\d.{0,200} wrote:$|.{0,200}<[^\s@]{1,64}@[^\s>]{1,99}>.{0,40}:$)/m;

/** @param {string} text @param {RegExp} pattern */
const matches = (text, pattern) =>
  [...text.matchAll(pattern)].map((match) => Object.assign(match, { from: match.index, to: match.index + match[0].length }));

/** @param {string} text @param {boolean} inItem */
function listsIn(text, inItem) {
  const diff = /^(?:@@| [^ ])/m.test(text) || (/^\+/m.test(text) && /^-/m.test(text));
  return matches(text, list).filter(({ 0: source, 2: bullet, from }) => {
    // One line that begins with a dash or a number is a sentence, unless it is below an item. In a diff or in YAML, the dashes are content.
    const several = matches(source, itemStart).length > 1 || (inItem && from > 0);
    return several && !(bullet && (diff || /^ +[a-z][\w-]*:(?: |$)/m.test(source)));
  });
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

/**
 * Returns the quotes and lists of a text. They may contain a code block, if all of its lines are quoted or indented, but never a part of one.
 * @param {string} text @param {string} path
 */
function containersIn(text, path) {
  // The patterns see a code block as one word of its line. One that is not inside a container looks like empty lines, and so ends it.
  const hide = ({ from, to }) => {
    const code = text.slice(from, to);
    const alone = from === 0 || text[from - 1] === "\n";
    return alone || /\n(?![>\t\n]| {2})/.test(code) ? "\n".repeat(code.length) : "\0".repeat(code.length);
  };
  const masked = weave(text, fencesIn(text), hide, String).flat(2).join("");
  const found = [...(pasted.test(masked) ? [] : matches(masked, quote)), ...listsIn(masked, path.endsWith("-"))];
  return path.length < depthMax ? found.sort((a, b) => a.from - b.from) : [];
}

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

/** Puts the images of custom emoji into a text. @param {string} text @param {{from: number, to: number, view: unknown}[]} emoji */
export const withEmoji = (text, emoji) => weave(text, emoji, ({ view }) => view, String);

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
const blocksIn = (text, path = "") =>
  [...fencesIn(text), ...containersIn(text, path), ...tablesIn(text), ...matches(text, heading), ...matches(text, rule)];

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
  const span = ({ kind, from, start, end, to, user, name, me, view }, inLabel) => {
    if (view) return view;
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

/** @param {string} text @param {Mentions} mentions @param {string} path has a > for each quote and a - for each list around the text */
export function markdown(text, mentions, path = "") {
  const paragraph = (lines) => /\S/.test(lines) && plain(lines.replace(/^\n+/, "").trimEnd(), mentions, false);
  const block = (rest, { from, start, end }) => {
    const [language, code] = [rest.slice(from, start).replace(/[`\n]/g, ""), rest.slice(start, end)];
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
  const lines = (rest) => weave(rest, matches(rest, rule), () => html`<hr />`, paragraph);
  const sections = (rest) => weave(rest, matches(rest, heading), title, lines);
  const prose = (rest) => weave(rest, tablesIn(rest), grid, sections);
  const leaves = (rest) => weave(rest, fencesIn(rest), (fence) => block(rest, fence), prose);
  const container = ({ from, to }) => {
    const source = text.slice(from, to);
    if (source[0] !== ">") return listOf(source, mentions, `${path}-`);
    return html`<blockquote dir="auto">${markdown(source.replace(/^> ?/gm, ""), mentions, `${path}>`)}</blockquote>`;
  };
  return weave(text, containersIn(text, path), container, leaves);
}

/** Numbers appear as they were typed, unless they are all the same. @param {string} source @param {Mentions} mentions @param {string} path */
function listOf(source, mentions, path) {
  const items = source.split(/\n+(?=[\d*+-])/);
  const ordered = /^\d/.test(source);
  const first = parseInt(source, 10);
  const counts = items.every((item) => parseInt(item, 10) === first);
  const item = (lines, i) => {
    const indent = lines.match(/\n([ \t]+)/)?.[1].length ?? 1;
    const content = lines.replace(/\S+ +/, "").replace(new RegExp(`\n[ \t]{1,${indent}}`, "g"), "\n");
    return html`<li value=${ordered ? (counts ? first + i : parseInt(lines, 10)) : null}>
      ${blocksIn(content, path).length ? markdown(content, mentions, path) : spans(content, mentions)}</li>`;
  };
  return html`<${ordered ? "ol" : "ul"} class=${source[0] === "-" ? "md dashed" : "md"} dir="auto">${items.map(item)}<//>`;
}

const emoji =
  /\p{RI}\p{RI}|\p{Extended_Pictographic}(?:\ufe0f|\p{EMod}|\u200d\p{Extended_Pictographic}|[\u{e0020}-\u{e007f}])*|[#*0-9]\ufe0f?\u20e3/gu;

// One to six emoji and nothing else are shown large.
export function onlyEmoji(text) {
  if (text.length > 80) return false;
  const found = text.match(emoji);
  return found !== null && found.length <= 6 && text.replace(emoji, "").trim() === "";
}
