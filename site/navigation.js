// Derives the site's navigation from docs/README.md: a second-level heading is a part of the manual, and each heading below it is a group of pages.
import { headings, links, markdown } from "./markdown.js";

/** @typedef {{target: string, text: string, topics: string}} Row a link in the first column of a table */

/**
 * Returns the parts that have groups of pages.
 * @param {string} index the text of docs/README.md
 * @returns {{name: string, groups: {name: string, rows: Row[]}[]}[]}
 */
export function outline(index) {
  const parts = sections(index, "##").map((part) => ({
    name: part.name,
    groups: sections(part.text, "###").map((group) => ({ name: group.name, rows: rows(group.text) })),
  }));
  return parts.filter((part) => part.groups.length > 0);
}

/**
 * Splits a text at its headings of one level, and drops what precedes the first.
 * @param {string} whole
 * @param {string} marker such as ##
 */
function sections(whole, marker) {
  return whole
    .split(new RegExp(`^(?=${marker} )`, "m"))
    .filter((text) => text.startsWith(`${marker} `))
    .map((text) => ({ name: headings(markdown.parse(text, {}))[0].text, text }));
}

/**
 * @param {string} section
 * @returns {Row[]}
 */
function rows(section) {
  const tokens = markdown.parse(section, {});
  // A row has three tokens for each cell. The first cell links to the pages, and the second lists their topics.
  return tokens.flatMap((token, i) =>
    token.type === "tr_open" ? links([tokens[i + 2]]).map(({ target, text }) => ({ target, text, topics: tokens[i + 5].content })) : [],
  );
}
