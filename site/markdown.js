// Renders Markdown as GitHub does, except that HTML is always text.
import { posix } from "node:path";
import Slugger from "github-slugger";
import hljs from "highlight.js";
import MarkdownIt from "markdown-it";

/** @typedef {import("markdown-it").Token} Token */
/** @typedef {{links?: Record<string, string>, diagrams: Record<string, string>}} PageData */
/** @typedef {{level: number, id: string, text: string}} Heading */

export const markdown = new MarkdownIt({
  // Longer listings are data files, for which colors are not worth the build time.
  highlight: (code, language) => (hljs.getLanguage(language) && code.length < 40_000 ? hljs.highlight(code, { language }).value : ""),
});

// Generated pages have one-line comments for maintainers.
markdown.block.ruler.before("table", "comment", (state, line, _end, silent) => {
  if (!/^<!--.*-->$/.test(state.getLines(line, line + 1, 0, false))) return false;
  if (!silent) state.line = line + 1;
  return true;
}, { alt: ["paragraph", "blockquote"] });

markdown.core.ruler.push("heading_ids", ({ tokens }) => {
  const slugger = new Slugger();
  for (const [i, token] of tokens.entries()) {
    if (token.type === "heading_open") token.attrSet("id", slugger.slug(plainText(tokens[i + 1].children ?? [])));
  }
});

// Eleventy passes a page's data as the environment. Its links map each target in the source to a URL on the site.
markdown.core.ruler.push("site_links", ({ tokens, env }) => {
  const page = /** @type {PageData} */ (env);
  for (const { token, attribute, target } of links(tokens)) token.attrSet(attribute, page.links?.[target] ?? target);
});

// The page's data also has the HTML of each diagram.
const renderCode = /** @type {NonNullable<typeof markdown.renderer.rules.fence>} */ (markdown.renderer.rules.fence);
markdown.renderer.rules.fence = (tokens, i, options, env, renderer) =>
  isDiagram(tokens[i]) ? /** @type {PageData} */ (env).diagrams[tokens[i].content] : renderCode(tokens, i, options, env, renderer);

markdown.renderer.rules.heading_close = (tokens, i) =>
  `<a class="anchor" href="#${tokens[i - 2].attrGet("id")}" aria-label="Link to this section"></a></${tokens[i].tag}>\n`;

// Labels each cell with its column, so that the style sheet can show a wide table of sentences as a list.
markdown.renderer.rules.table_open = (tokens, start) => {
  const table = tokens.slice(start, tokens.findIndex((token, i) => i > start && token.type === "table_close"));
  const texts = table.filter((token) => token.type === "inline").map((token) => plainText(token.children ?? []));
  const columns = table.filter((token) => token.type === "th_open").length;
  if (columns < 3 || !texts.some((text) => text.length > 50)) return '<div class="table"><table>\n';
  table.filter((token) => token.type === "td_open").forEach((cell, i) => cell.attrSet("data-column", texts[i % columns]));
  return `<div class="table records" style="--columns: ${columns}"><table>\n`;
};
markdown.renderer.rules.table_close = () => "</table></div>\n";

/** @param {Token} token */
export function isDiagram(token) {
  return token.type === "fence" && token.info.trim() === "mermaid";
}

/** @param {Token[]} inline */
function plainText(inline) {
  return inline.map((token) => token.content).join("");
}

/**
 * Lists the links and images in the order of the page.
 * @param {Token[]} tokens
 */
export function links(tokens) {
  return tokens.flatMap((block) => block.children ?? []).flatMap((token, i, inline) => {
    if (token.type !== "link_open" && token.type !== "image") return [];
    const attribute = token.type === "image" ? "src" : "href";
    const end = inline.findIndex((other, j) => j > i && other.type === "link_close");
    const text = token.type === "image" ? token.content : plainText(inline.slice(i, end));
    return [{ token, attribute, target: String(token.attrGet(attribute) ?? ""), text }];
  });
}

/**
 * @param {Token[]} tokens
 * @returns {Heading[]}
 */
export function headings(tokens) {
  return tokens.flatMap((token, i) =>
    token.type === "heading_open" ? [{ level: token.markup.length, id: String(token.attrGet("id") ?? ""), text: plainText(tokens[i + 1].children ?? []) }] : [],
  );
}

/**
 * Returns the link from one page to a URL. All links are relative, so that the site works under any path.
 * @param {string} url
 * @param {string} page
 */
export function relativeURL(url, page) {
  return encodeURI(posix.relative(posix.dirname(page), url));
}
