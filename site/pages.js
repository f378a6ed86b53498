// Collects the pages of the site by following the links of the documentation, and rejects broken links.
import { posix } from "node:path";
import { headings, links, markdown, relativeURL } from "./markdown.js";
import { partNamed, partNames, sections } from "./navigation.js";
import { aliases, files, isGenerated, markdownOf, sdkDirectory } from "./sources.js";

/**
 * @typedef {object} Page
 * @property {string} url relative to the site's root
 * @property {string} text Markdown
 * @property {string} title
 * @property {string} part
 * @property {string} topics from docs/README.md
 * @property {boolean} declarations whether the page is part of the SDK's generated reference
 * @property {number} weight of the page's words in search results; 0 excludes the page
 * @property {import("./markdown.js").Heading[]} headings
 * @property {Record<string, string>} links the URL of each link target in the text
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
  if (!path.endsWith(".md") || path === indexFile || path === `${sdkDirectory}/unexported.md`) return 0;
  return isGenerated(path) || path.startsWith("docs/internals/") || path === "CHANGELOG.md" ? 0.3 : 1;
}

/**
 * @param {string} path
 * @param {string} text
 * @param {string} part unless the page's directory names another
 * @returns {Page}
 */
function newPage(path, text, part) {
  const found = headings(markdown.parse(text, {}));
  return {
    url: `${sitePath(path).replace(/(^|\/)README\.md$/, "$1index").replace(/\.md$/, "")}.html`,
    text,
    title: found[0]?.text ?? posix.basename(path),
    part: partNamed(sitePath(path).split("/")[0]) ?? part,
    topics: "",
    declarations: posix.dirname(path) === sdkDirectory,
    weight: searchWeight(path),
    headings: found,
    links: {},
  };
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

  const menus = sections(markdownOf(indexFile) ?? "").map(({ part, name, entries }) => ({
    part,
    name,
    entries: entries.flatMap(({ target, text, topics }) => {
      const page = external.test(target) ? undefined : add(resolve(target, indexFile).path, part);
      if (!page) return [];
      page.topics = topics;
      return [{ url: page.url, text: /^[a-z]/.test(text) ? page.title : text }]; // lowercase text continues a sentence
    }),
  }));
  for (const file of files.filter((file) => /^docs\/.*\.md$/.test(file))) add(file, partNames[0]);

  /** @type {string[]} */
  const problems = [];
  for (const [file, page] of pages) { // also visits the pages that the loop adds
    for (const { target, attribute } of links(markdown.parse(page.text, {}))) {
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
  if (problems.length > 0) throw new Error(`Correct these links:\n${problems.join("\n")}`);

  const parts = partNames.map((name) => ({ name, menus: menus.filter((menu) => menu.part === name) })).filter((part) => part.menus.length > 0);
  return { parts, pages: [...pages.values()], copies };
}
