// Collects the pages of the site by following the links of the documentation, and rejects broken links and diagrams.
import { posix } from "node:path";
import { drawDiagram } from "./diagrams.js";
import { headings, isDiagram, links, markdown, relativeURL } from "./markdown.js";
import { outline } from "./navigation.js";
import { aliases, files, isGenerated, markdownOf, sdkDirectory } from "./sources.js";

/**
 * @typedef {object} Page
 * @property {string} url relative to the site's root
 * @property {string} text Markdown
 * @property {string} title
 * @property {string} part whose menu the page shows
 * @property {string} entry the URL of the menu entry that leads to the page, if there is one
 * @property {string} topics from docs/README.md
 * @property {boolean} declarations whether the page is part of the SDK's generated reference
 * @property {number} weight of the page's words in search results; 0 excludes the page
 * @property {import("./markdown.js").Heading[]} headings
 * @property {Record<string, string>} links the URL of each link target in the text
 * @property {Record<string, string>} diagrams the HTML of each diagram in the text, by its source
 */

const indexFile = "docs/README.md";
const external = /^([a-z][a-z0-9+.-]*:|\/\/)/i;

/**
 * Resolves a link target to a path in the repository. The query ?raw asks for the file itself instead of its page.
 * @param {string} target
 * @param {string} file that contains the link
 */
function resolve(target, file) {
  const url = new URL(target, `file:///${file}`);
  const path = decodeURIComponent(url.pathname).replace(/^\/|\/$/g, "");
  const raw = url.search === "?raw";
  return { path: raw ? path : (aliases.get(path) ?? path), fragment: decodeURIComponent(url.hash.slice(1)), raw };
}

/** @param {string} path */
function sitePath(path) {
  return path.startsWith("docs/") ? path.slice("docs/".length) : `repository/${path}`;
}

/**
 * Most people who search want a guide, so pages that repeat its words in passing count for less.
 * @param {string} path
 */
function searchWeight(path) {
  if (!path.endsWith(".md") || [indexFile, `${sdkDirectory}/unexported.md`].includes(path)) return 0;
  return isGenerated(path) || path.startsWith("docs/internals/") || path === "CHANGELOG.md" ? 0.3 : 1;
}

/**
 * @param {string} path
 * @param {string} text
 * @param {string} part
 * @returns {Page}
 */
function newPage(path, text, part) {
  const found = headings(markdown.parse(text, {}));
  return {
    url: `${sitePath(path).replace(/(^|\/)README\.md$/, "$1index").replace(/\.md$/, "")}.html`,
    text,
    title: found[0]?.text ?? posix.basename(path),
    part,
    entry: "",
    topics: "",
    declarations: posix.dirname(path) === sdkDirectory,
    weight: searchWeight(path),
    headings: found,
    links: {},
    diagrams: {},
  };
}

/**
 * Assigns a page of the documentation that has no menu entry to a part. A page in the directory x belongs to the entry x/README.md
 * or x.md, as the ADRs and the generated references do. Otherwise it shares the part of the other pages in its directory.
 * @param {Page} page
 * @param {Page[]} listed the pages that have an entry
 */
function placeUnlisted(page, listed) {
  const directory = posix.dirname(page.url);
  const parent = listed.find((other) => [`${directory}/index.html`, `${directory}.html`].includes(other.url));
  const sibling = listed.find((other) => posix.dirname(other.url) === directory);
  page.entry = parent?.url ?? "";
  page.part = (parent ?? sibling ?? page).part;
}

/**
 * Draws the diagrams of a page, and returns a problem for each that is faulty.
 * @param {string} file
 * @param {Page} page
 * @param {import("./markdown.js").Token[]} tokens
 */
function drawDiagrams(file, page, tokens) {
  const problems = [];
  for (const { content, map } of tokens.filter(isDiagram)) {
    try {
      page.diagrams[content] = drawDiagram(content);
    } catch (error) {
      const line = (map?.[0] ?? 0) + 1;
      problems.push(`${file}:${line} has a faulty diagram: ${/** @type {Error} */ (error).message}`);
    }
  }
  return problems;
}

/** Returns the navigation of each part, the pages, and the URLs of the files to copy. */
export function collectSite() {
  /** @type {Map<string, Page>} */
  const pages = new Map();
  /** @type {Map<string, string>} */
  const copies = new Map();

  /** @type {(path: string, part: string) => Page | undefined} */
  const add = (path, part) => {
    const text = pages.has(path) ? undefined : markdownOf(path);
    if (text !== undefined) pages.set(path, newPage(path, text, part));
    return pages.get(path);
  };

  /** @type {(row: import("./navigation.js").Row, part: string) => {url: string, text: string}[]} */
  const list = ({ target, text, topics }, part) => {
    const page = external.test(target) ? undefined : add(resolve(target, indexFile).path, part);
    if (!page) return [];
    // The first part also points to pages of later parts, which is where they belong.
    Object.assign(page, { part, entry: page.url, topics });
    return [{ url: page.url, text: /^[a-z]/.test(text) ? page.title : text }]; // lowercase text continues a sentence
  };

  const parts = outline(markdownOf(indexFile) ?? "").map((part) => ({
    name: part.name,
    groups: part.groups.map(({ name, rows }) => ({ name, entries: rows.flatMap((row) => list(row, part.name)) })),
  }));
  const listed = [...pages.values()];
  for (const file of files.filter((file) => /^docs\/.*\.md$/.test(file))) add(file, parts[0].name);

  /** @type {string[]} */
  const problems = [];
  for (const [file, page] of pages) { // also visits the pages that the loop adds
    if (file.startsWith("docs/") && !page.entry) placeUnlisted(page, listed);
    const tokens = markdown.parse(page.text, {});
    problems.push(...drawDiagrams(file, page, tokens));
    for (const { target, attribute } of links(tokens)) {
      if (external.test(target)) {
        if (attribute === "src") problems.push(`${file} shows ${target} from another host: add the image to the repository`);
        continue;
      }
      const { path, fragment, raw } = resolve(target, file);
      if ((raw || attribute === "src") && files.includes(path)) {
        copies.set(path, sitePath(path));
        page.links[target] = relativeURL(sitePath(path), page.url);
        continue;
      }
      const goal = add(path, page.part);
      if (!goal) {
        problems.push(`${file} links to ${target}, which is not in the repository`);
      } else if (fragment && path.endsWith(".md") && !goal.headings.some((heading) => heading.id === fragment)) {
        problems.push(`${file} links to ${target}, but ${path} has no such heading`);
      } else {
        page.links[target] = relativeURL(goal.url, page.url) + (fragment && `#${fragment}`);
      }
    }
  }
  if (problems.length > 0) throw new Error(`Correct these links and diagrams:\n${problems.join("\n")}`);

  return { parts, pages: [...pages.values()], copies };
}
