// The only module with code from npm. It imports nothing of the web client, so web/bundle can keep its output where npm has not run.
/*! Contains sugar-high (https://github.com/huozhi/sugar-high), which is under the MIT License. */
import { parse } from "sugar-high/core";
import { lang, languages } from "sugar-high/lang";

const lengthMax = 20_000; // characters; more would block the page, and need thousands of elements
const colored = new Set(["keyword", "string", "class", "property", "entity", "comment"]);

/** @param {import("sugar-high/core").ParsedLine} line @returns {{text: string, kind?: string}[]} */
const tokensOf = ({ value, tokens, annotations: [change] }) =>
  change ? [{ text: value, kind: change }] : tokens.map(({ type, value: text }) => ({ text, kind: colored.has(type) ? type : undefined }));

/**
 * Splits code into pieces of text, some of which have a kind. Returns null for code that should stay plain.
 * @param {string} code @param {string} language a name or a file extension
 */
export function tokenize(code, language) {
  const id = lang(language);
  if (!id || id === "plaintext" || code.length > lengthMax) return null;
  const { lines } = parse(code, languages.find((known) => known.id === id)?.config);
  const tokens = lines.flatMap((line, i) => [{ text: i ? "\n" : "" }, ...tokensOf(line)]).filter(({ text }) => text);
  return tokens.map(({ text }) => text).join("") === code ? tokens : null; // readers must see exactly what was sent
}
