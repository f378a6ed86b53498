// Builds the documentation site with Eleventy. Pagefind then indexes the result for search (see package.json).
import { markdown, relativeURL } from "./markdown.js";
import { collectSite } from "./pages.js";

export const config = {
  dir: { includes: "theme", output: "../dist/site" },
  templateFormats: ["md"],
  markdownTemplateEngine: false, // {{x}} in a page is text
};

/** @param {any} eleventy Eleventy's configuration API, which has no type declarations */
export default function (eleventy) {
  const { parts, pages, copies } = collectSite();
  eleventy.setLibrary("md", markdown);
  eleventy.amendLibrary("md", () => markdown.enable("code")); // Eleventy turns off indented code blocks
  eleventy.addFilter("relativeTo", relativeURL);
  eleventy.addGlobalData("parts", parts);
  for (const { text, ...page } of pages) {
    eleventy.addTemplate(`${page.url}.md`, text, { ...page, permalink: page.url, layout: "page.njk" });
  }
  for (const [file, url] of copies) eleventy.addPassthroughCopy({ [`../${file}`]: url });
  eleventy.addPassthroughCopy({
    "theme/*.{css,js}": "assets",
    "node_modules/highlight.js/styles/github{,-dark}.css": "assets",
    "../web/static/icon.svg": "assets/icon.svg",
  });
}
