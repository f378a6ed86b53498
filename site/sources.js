// Presents every file of the repository as Markdown, so that a link to source code works without a public host.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { posix } from "node:path";
import { asyncAPIPages, openAPIPages } from "./api.js";

/** @param {string} file relative to the repository's root, like all paths here */
const read = (file) => readFileSync(`../${file}`, "utf8");

/** The files of the repository. Ignored files, such as a node's data, must not reach the site. */
export const files = execFileSync("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], { cwd: "..", encoding: "utf8" })
  .split("\0")
  .filter(Boolean);

export const sdkDirectory = "docs/reference/typescript-api";

/** @type {{entries: {source: string, page: string}[], pages: Record<string, string>}} from typescript/generate.js, which `make site` runs first */
const sdk = JSON.parse(read("site/generated/typescript.json"));

/** A link to an API description, or to the declarations of an entry point, leads to the pages that are generated from it. */
export const aliases = new Map([
  ["api/openapi.json", "docs/reference/openapi/README.md"],
  ["ws/asyncapi.json", "docs/reference/asyncapi/README.md"],
  ...sdk.entries.map(({ source, page }) => /** @type {const} */ ([source, `${sdkDirectory}/${page}`])),
]);

const generated = new Map([
  ...inDirectory("docs/reference/openapi", openAPIPages(JSON.parse(read("api/openapi.json")))),
  ...inDirectory("docs/reference/asyncapi", asyncAPIPages(JSON.parse(read("ws/asyncapi.json")))),
  ...inDirectory(sdkDirectory, sdk.pages),
]);

/**
 * @param {string} directory
 * @param {Record<string, string>} pages
 */
function inDirectory(directory, pages) {
  return new Map(Object.entries(pages).map(([name, text]) => [`${directory}/${name}`, text]));
}

/** @param {string} path */
export function isGenerated(path) {
  return generated.has(path);
}

/**
 * Returns the Markdown for a page, a source file or a directory, or undefined if the repository has no such path.
 * @param {string} path
 */
export function markdownOf(path) {
  if (generated.has(path)) return generated.get(path);
  if (files.includes(path)) return path.endsWith(".md") ? read(path) : listing(path);
  const children = files.filter((file) => file.startsWith(`${path}/`));
  if (children.length === 0) return undefined;
  return `# \`${path}\`\n\n${children.map((file) => `- [\`${posix.relative(path, file)}\`](</${file}>)`).join("\n")}`;
}

/** @param {string} file */
function listing(file) {
  const text = read(file);
  if (text.includes("\0")) return `# \`${file}\`\n\n[Download this file](</${file}?raw>)`;
  const fence = "`".repeat(Math.max(2, ...(text.match(/`+/g) ?? []).map((run) => run.length)) + 1);
  return `# \`${file}\`\n\n${fence}${posix.extname(file).slice(1)}\n${text.trimEnd()}\n${fence}`;
}
