// Turns TypeDoc's model into Markdown pages, which get the same layout, search and link check as the others.
import Slugger from "github-slugger";
import { Reflection, ReflectionKind as Kind } from "typedoc";
import { membersOf, partsOf, prepare, textOf } from "./signatures.js";

/** @import {CommentDisplayPart, DeclarationReflection, ProjectReflection} from "typedoc" */
/** @typedef {Map<Reflection, string>} Links the link target of each declaration that has a heading */
/** @typedef {{name: string, items: DeclarationReflection[]}} Group */

/** @param {(string | false | undefined)[]} blocks */
const join = (blocks) => blocks.filter(Boolean).join("\n\n");

/** @type {(text: string, target?: string) => string} */
const code = (text, target) => (target ? `[${code(text)}](${target})` : text && `\`\` ${text} \`\``);

/** @param {string} text */
const bullet = (text) => `- ${text.replaceAll("\n", "\n  ")}`;

const groupNames = ["React components", "Hooks", "Classes", "Functions", "Constants", "Types", "Re-exports"];

/** @param {DeclarationReflection} item */
function groupOf({ kind, name }) {
  if (kind === Kind.Reference) return "Re-exports";
  if (kind === Kind.Class) return "Classes";
  if (kind === Kind.Interface || kind === Kind.TypeAlias) return "Types";
  if (/^[A-Z][a-z]/.test(name)) return "React components";
  if (/^use[A-Z]/.test(name)) return "Hooks";
  return kind === Kind.Function ? "Functions" : "Constants";
}

/** @type {(items: DeclarationReflection[]) => Group[]} */
const grouped = (items) =>
  groupNames.map((name) => ({ name, items: items.filter((item) => groupOf(item) === name) })).filter((group) => group.items.length > 0);

/** @param {DeclarationReflection} item */
const methodsOf = (item) => membersOf(item).filter((member) => member.kindOf(Kind.Method) && !item.name.endsWith("Props"));

/** @param {Reflection} item */
const titleOf = (item) => (item.kindOf(Kind.Method) ? `${item.parent?.name}.${item.name}` : item.name);

/** @type {(links: Links, parts: CommentDisplayPart[]) => string} */
const prose = (links, parts) => parts.map((part) => {
  if (part.kind === "text") return part.text.replace(/\bdocs\/[\w/-]+\.md(#[\w-]+)?/g, "[$&](/$&)").replace(/(?<!\/)README\.md/g, "[$&](/client/ts/$&)");
  if (part.kind !== "inline-tag") return part.text;
  const { target } = part;
  return code(part.text, target instanceof Reflection ? (links.get(target) ?? links.get(target.parent ?? target)) : undefined);
}).join("");

/** @type {(links: Links, reflection: Reflection) => string} */
const description = (links, { comment }) => join([
  prose(links, comment?.summary ?? []),
  ...(comment?.blockTags ?? []).map(({ tag, content }) => `**${tag[1].toUpperCase()}${tag.slice(2)}:**\n${prose(links, content)}`),
]);

/**
 * Returns a declaration and its comments. A code block cannot contain links, so the declaration is a quotation of code spans.
 * @param {Links} links
 * @param {import("./signatures.js").Declaration} declaration
 */
function definition(links, declaration) {
  const { types, fields } = partsOf(declaration);
  // The pattern skips the names of fields and parameters, and string literals.
  const pieces = types.size === 0 ? [textOf(declaration)] : textOf(declaration).split(new RegExp(`\\b(${[...types.keys()].join("|")})\\b(?!\\??:|")`));
  let line = "";
  let plain = "";
  for (const piece of pieces) {
    const type = types.get(piece);
    if (type && links.has(type)) {
      line += code(plain) + code(piece, links.get(type));
      plain = "";
    } else {
      plain += piece;
    }
  }
  const described = fields.filter((field) => description(links, field) && field.name !== "__type");
  const union = declaration.type?.type === "union" ? declaration.type : undefined;
  return join([
    `> ${line}${code(plain)}`,
    description(links, declaration),
    ...(union?.elementSummaries ?? []).map((parts, i) => parts.length > 0 && bullet(`${code(String(union?.types[i]))}: ${prose(links, parts)}`)),
    ...described.map((field) => bullet(`${code(field.name)}: ${description(links, field)}`)),
  ]);
}

/** @type {(links: Links, item: DeclarationReflection) => string} */
const definitions = (links, item) => join([
  item.kindOf([Kind.FunctionOrMethod, Kind.Constructor, Kind.Accessor]) ? description(links, item) : definition(links, item),
  ...item.getAllSignatures().map((signature) => definition(links, signature)),
]);

/** @type {(links: Links, items: DeclarationReflection[]) => string} */
const index = (links, items) => items.map((item) => code(item.name, links.get(item.isReference() ? item.getTargetReflectionDeep() : item))).join(", ");

/** @type {(links: Links, item: DeclarationReflection) => string} */
function section(links, item) {
  const methods = methodsOf(item);
  const others = membersOf(item)
    .filter((member) => !methods.includes(member))
    .toSorted((a, b) => Number(b.kindOf(Kind.Constructor)) - Number(a.kindOf(Kind.Constructor)));
  return join([
    `### ${titleOf(item)}`,
    definitions(links, item),
    methods.length > 5 && `**Methods:** ${index(links, methods)}`,
    ...others.map((member) => bullet(definitions(links, member))),
    ...methods.flatMap((method) => [`#### ${titleOf(method)}`, definitions(links, method)]),
  ]);
}

/**
 * Returns the declarations that the exports refer to, directly or not, but that no entry point exports.
 * @param {DeclarationReflection[]} exports
 */
function unexported(exports) {
  const reached = new Set(exports);
  for (const item of reached) { // also visits the items that the loop adds
    const declarations = [item, ...membersOf(item)].flatMap((each) => [each, ...each.getAllSignatures()]);
    for (const type of declarations.flatMap((each) => [...partsOf(each).types.values()])) {
      if (type.isDeclaration() && type.parent?.kindOf(Kind.Module)) reached.add(type);
    }
  }
  return [...reached].slice(exports.length).toSorted((a, b) => a.name.localeCompare(b.name, "en"));
}

/**
 * Returns a page for each entry point and a page of the types that none of them exports, by file name.
 * @param {ProjectReflection} project
 * @param {{name: string, page: string}[]} entries
 * @returns {Record<string, string>}
 */
export function referencePages(project, entries) {
  prepare(project);
  const modules = entries.map(({ name, page }) => {
    const module = project.children?.find((child) => child.name === name);
    // typedoc-plugin-missing-exports puts the unexported declarations in a nested module.
    const items = module?.children?.filter((item) => !item.kindOf(Kind.Module)) ?? [];
    return { title: name, file: page, module, items };
  });
  const rest = { title: "Unexported types", file: "unexported.md", module: undefined, items: unexported(modules.flatMap(({ items }) => items)) };
  const pages = [...modules, rest].map((page) => ({ ...page, described: grouped(page.items.filter((item) => !item.isReference())) }));

  // Names that differ only in case get numbered anchors, so this visits the headings in the order of the page.
  /** @type {Links} */
  const links = new Map();
  for (const { file, described } of pages) {
    const slugger = new Slugger();
    for (const { name, items } of described) {
      slugger.slug(name);
      for (const item of items.flatMap((each) => [each, ...methodsOf(each)])) links.set(item, `${file}#${slugger.slug(titleOf(item))}`);
    }
  }

  return Object.fromEntries(pages.map(({ title, file, module, items: all, described }) => [file, join([
    `# ${title}`,
    module ? description(links, module) : "The SDK's declarations refer to these names, but applications cannot import them.",
    "[TypeScript API](../typescript-api.md) lists all entry points.",
    ...grouped(all).map(({ name, items }) => `**${name}:** ${index(links, items)}`),
    ...described.flatMap(({ name, items }) => [`## ${name}`, ...items.map((item) => section(links, item))]),
  ])]));
}
