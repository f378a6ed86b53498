// Converts pasted HTML to the Markdown that messages/markdown.js renders.
import { blank, parseInline } from "../../sdk/markdown.js";
import { gap } from "./format-selection.js";

/**
 * @typedef {{bold?: boolean, italic?: boolean, struck?: boolean, code?: boolean, href?: string, keepSpaces?: boolean}} Format
 * @typedef {{text: string, format: Format}} Run
 * @typedef {{prefix: string, runs: Run[]}} Line `prefix` has the markers of quotes and lists
 */

const skipped = /^(script|template|noscript|title|svg|select|iframe|object)$/;
const blocks = /^(p|div|h[1-6]|ul|ol|li|dl|dt|dd|blockquote|table|tr|section|article|header|footer|figure|figcaption|hr)$/;
const monospace = /mono|consolas|menlo|monaco|courier/;

/** Returns a property of an element's inline style, which paste.js has moved to `data-style`. @param {Element} element @param {string} name */
const styleOf = (element, name) => element.getAttribute("data-style")?.toLowerCase().match(`(?:^|;)\\s*${name}\\s*:\\s*([^;]*)`)?.[1].trim() ?? "";

/** Returns the destination of a link if it is a web or email address. @param {Element} link */
function hrefOf(link) {
  try {
    const { href } = new URL(link.getAttribute("href") ?? "");
    const escape = (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`;
    return /^(https?|mailto):/.test(href) ? href.replace(/[(){}` ]/g, escape) : undefined;
  } catch {
    return undefined; // a relative address
  }
}

/** The style overrides the tag, because Google Docs wraps everything in a <b> that is not bold. @param {Element} element @param {Format} outer */
function formatOf(element, outer) {
  const tag = element.localName;
  const [weight, slant, spaces] = ["font-weight", "font-style", "white-space"].map((name) => styleOf(element, name));
  return {
    bold: weight ? weight.startsWith("bold") || Number(weight) >= 600 : outer.bold || /^(b|strong|h[1-6])$/.test(tag),
    italic: slant ? slant === "italic" : outer.italic || /^(i|em)$/.test(tag),
    struck: outer.struck || /^(s|del|strike)$/.test(tag) || styleOf(element, "text-decoration(?:-line)?").includes("line-through"),
    code: outer.code || /^(code|kbd|tt)$/.test(tag),
    href: tag === "a" ? hrefOf(element) : outer.href,
    keepSpaces: spaces ? /^(pre|break)/.test(spaces) : outer.keepSpaces,
  };
}

/** Editors and terminals copy code as a block with a monospace font. @param {Element} element */
const isCodeBlock = (element) =>
  element.localName === "pre" ||
  (element.localName === "div" && monospace.test(styleOf(element, "font-family")) && styleOf(element, "white-space").startsWith("pre"));

/** @param {Node} node @returns {string} */
function codeOf(node) {
  if (node.nodeName === "BR") return "\n";
  const text = node.nodeType === node.TEXT_NODE ? (node.textContent ?? "") : [...node.childNodes].map(codeOf).join("");
  return node.nodeName === "DIV" && !text.endsWith("\n") ? `${text}\n` : text;
}

/** Collects the text of a document as lines of formatted runs. */
class Collector {
  /** @type {Line[]} */
  lines = [];
  hasProse = false; // there is text outside of code blocks
  #open = false; // the last line takes more text
  #quote = "";
  #marker = ""; // of the list item whose first line comes next
  #depth = 0; // of lists
  /** @type {Map<Element, number>} the number of the latest item of each ordered list */
  #numbers = new Map();

  #newLine(text = "") {
    this.lines.push({ prefix: this.#quote + this.#marker, runs: text ? [{ text, format: {} }] : [] });
    this.#marker = "";
  }

  /** @param {string} text @param {Format} format */
  #write(text, format) {
    const last = this.#open ? this.lines.at(-1)?.runs.at(-1) : undefined;
    if (!format.keepSpaces && (!last || last.text.endsWith(" "))) text = text.replace(/^ /, "");
    if (!text) return;
    if (!this.#open) this.#newLine();
    this.#open = true;
    this.hasProse ||= /\S/.test(text);
    this.lines.at(-1)?.runs.push({ text: text.replaceAll("\u00a0", " "), format });
  }

  #break() {
    if (!this.#open) this.#newLine();
    this.#open = false;
  }

  /** @param {Node} node @param {Format} format */
  add(node, format) {
    if (node.nodeType === node.ELEMENT_NODE) return this.#addElement(/** @type {Element} */ (node), format);
    if (node.nodeType !== node.TEXT_NODE) return;
    const text = node.textContent ?? "";
    for (const [i, line] of (format.keepSpaces ? text.split("\n") : [text.replace(/[ \t\r\n]+/g, " ")]).entries()) {
      if (i) this.#break();
      this.#write(line, format);
    }
  }

  /** @param {Element} element @param {Format} outer */
  #addElement(element, outer) {
    const tag = element.localName;
    if (skipped.test(tag) || styleOf(element, "display") === "none") return;
    if (tag === "br") return this.#break();
    if (tag === "img") return this.#write(element.getAttribute("alt")?.match(/^\p{ExtPict}\P{L}*$/u)?.[0] ?? "", outer); // sites draw emoji as images
    if (isCodeBlock(element)) return this.#addCode(codeOf(element).replace(/\n$/, ""));
    if (/^t[dh]$/.test(tag) && element.previousElementSibling) this.#write("\t", { keepSpaces: true });
    const isBlock = blocks.test(tag) && !element.parentElement?.matches(":is(td, th):not(:only-child)"); // a table row stays on one line
    const [quote, depth] = [this.#quote, this.#depth];
    if (isBlock) this.#open = false;
    if (tag === "blockquote") this.#quote = "> ";
    if (tag === "li") this.#marker = "  ".repeat(this.#depth++) + this.#markerOf(element);
    const format = formatOf(element, outer);
    for (const child of element.childNodes) this.add(child, format);
    [this.#quote, this.#depth] = [quote, depth];
    if (tag === "li") this.#marker = "";
    if (!isBlock) return;
    this.#open = false;
    const spaced = /^(p|h[1-6]|ul|ol|blockquote)$/.test(tag) && !depth && !/^0[a-z]*$/.test(styleOf(element, "margin(?:-bottom)?"));
    if (tag === "blockquote" && !this.lines.at(-1)?.runs.length) this.lines.pop(); // the empty line after its last paragraph
    if (spaced && this.lines.at(-1)?.runs.length) this.#newLine();
  }

  /** @param {Element} item */
  #markerOf({ parentElement: list }) {
    if (list?.localName !== "ol") return "- ";
    const number = (this.#numbers.get(list) ?? (Number(list.getAttribute("start")) || 1) - 1) + 1;
    this.#numbers.set(list, number);
    return `${number}. `;
  }

  /** @param {string} code */
  #addCode(code) {
    const fence = code.includes("```") ? "````" : "```";
    if (/\S/.test(code)) this.lines.push({ prefix: "", runs: [{ text: `${fence}\n${code}\n${fence}`, format: {} }] });
    this.#open = false;
  }
}

/** Puts markers around a text, inside of its surrounding spaces. @param {string} text @param {(core: string) => string} mark */
const around = (text, mark) => text.replace(/\S(.*\S)?/s, mark);

/** @param {string} label @param {string} href */
function link(label, href) {
  const bare = (address) => address.replace(/^(https?:\/\/|mailto:)|\/$/g, "");
  if (bare(label) === bare(href)) return href.replace(/^mailto:/, "");
  return `[${label.replaceAll("[", "(").replaceAll("]", ")")}](${href})`;
}

/** @type {Record<string, (text: string, value: any) => string>} */
const markers = {
  href: link,
  struck: (text) => `~~${text}~~`,
  bold: (text) => `**${text}**`,
  italic: (text) => `_${text}_`,
  code: (text) => (text.includes("`") ? `\`\`${text}\`\`` : `\`${text}\``),
};

/**
 * Marks up the runs, with the first of the given formats outermost.
 * @param {Run[]} runs @param {string[]} formats @param {string} pad goes on both sides of each marker of emphasis @returns {string}
 */
function markUp(runs, [name, ...inner], pad = "") {
  if (!name) return runs.map(({ text }) => text).join("");
  let out = "";
  for (let from = 0, to = 1; from < runs.length; to++) {
    const value = runs[from].format[name] || false;
    if (to < runs.length && (runs[to].format[name] || false) === value) continue;
    const text = markUp(runs.slice(from, to), inner, pad);
    const mark = (core) => pad + markers[name](["href", "code"].includes(name) ? core : pad + core + pad, value) + pad;
    out += value ? around(text, mark) : text;
    from = to;
  }
  return out;
}

/** Pads markers that would be displayed as text, for example within a word. If that fails, it leaves out emphasis. @param {Run[]} runs */
function lineOf(runs) {
  const displayed = (markdown) => blank(markdown, parseInline(markdown)).replaceAll("\0", "").replaceAll(gap, "");
  const wanted = displayed(markUp(runs, ["href", "code"], gap));
  const spellings = ["", gap].map((pad) => markUp(runs, ["href", "struck", "bold", "italic", "code"], pad));
  return spellings.find((markdown) => displayed(markdown) === wanted) ?? markUp(runs, ["href", "struck", "code"]);
}

/**
 * Returns the Markdown for a parsed document. It returns null if the plain text on the clipboard is as good: the document has no
 * formatting, or it is nothing but code.
 * @param {Element} body
 */
export function htmlToMarkdown(body) {
  const collector = new Collector();
  collector.add(body, {});
  const { lines, hasProse } = collector;
  const markdown = lines.map(({ prefix, runs }) => (prefix + lineOf(runs)).trimEnd()).join("\n");
  const hasLink = lines.some(({ runs }) => runs.some(({ format }) => format.href));
  const isFormatted = lines.some(({ prefix, runs }) => prefix || lineOf(runs) !== markUp(runs, [])) || body.querySelector("pre");
  const isSpreadsheet = body.querySelector("table") && !hasLink;
  return hasProse && isFormatted && !isSpreadsheet ? markdown.replace(/^\n+/, "").trimEnd() : null;
}
