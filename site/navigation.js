// Derives the site's navigation from the tables in docs/README.md.
import { headings, links, markdown } from "./markdown.js";

/** @typedef {{target: string, text: string, topics: string}} Entry */
/** @typedef {{part: string, name: string, entries: Entry[]}} Section */

/** The first part is the default. Each other part is the section of docs/README.md, and the directory of docs, with its name. */
export const partNames = ["Manual", "Reference", "Internals"];

/** @param {string} name of a section or a directory */
export function partNamed(name) {
  return partNames.find((part) => part.toLowerCase() === name.toLowerCase());
}

/**
 * Returns a section for each heading that has a table of pages. They follow a section with the other pages that the introduction links to.
 * @param {string} index the text of docs/README.md
 * @returns {Section[]}
 */
export function sections(index) {
  const [introduction, ...rest] = index.split(/^(?=## )/m).map((text) => markdown.parse(text, {}));
  const tables = rest.map((tokens) => {
    const name = headings(tokens)[0].text;
    // A row has three tokens for each cell. The first cell links to the pages, and the second lists their topics.
    const entries = tokens.flatMap((token, i) =>
      token.type === "tr_open" ? links([tokens[i + 2]]).map(({ target, text }) => ({ target, text, topics: tokens[i + 5].content })) : [],
    );
    return { part: partNamed(name) ?? partNames[0], name, entries };
  });
  const listed = new Set(tables.flatMap((table) => table.entries.map((entry) => entry.target)));
  const entries = links(introduction)
    .filter((link) => link.attribute === "href" && !listed.has(link.target))
    .map(({ target, text }) => ({ target, text, topics: "" }));
  return [{ part: partNames[0], name: "Getting started", entries }, ...tables].filter((section) => section.entries.length > 0);
}
