// Translates the text of the user interface. docs/internals/translating.md describes the catalogs in web/locales.
//
//   t("members.removed", { name })                                    a string
//   rich("signIn.help", { link: (text) => html`<a>${text}</a>` })     a list of strings and elements, for a template
//
// The first argument must be a literal message ID. web/bundle replaces it with the English text, in the form
// "one|other|context", so English needs no download. The other languages map a hash of that text to their translation. A page
// that loads files of two versions during an upgrade therefore shows English at worst, and never the wrong message.

/**
 * A catalog as web/bundle compiles it. A message with plural forms is an object, keyed by plural category.
 * @typedef {{language: string, dir: "ltr" | "rtl", messages: Record<string, string | Record<string, string>>}} Catalog
 * @typedef {Record<string, any>} Values the values of the placeholders and tags; `count` also selects the plural form
 */

/** The tags of the languages that have a catalog. web/bundle fills them in. */
export const languages = "{{languages}}".split(" ");

/** @type {Catalog} */
export let catalog = { language: "en", dir: "ltr", messages: {} };

/** The locale for dates and numbers: the catalog's language, with the user's region if the browser names one. */
export let locale = "en-GB";

/** @type {Map<string, string>} the translations of messages without values */
const constants = new Map();
/** @type {Intl.PluralRules | undefined} */
let pluralRules;

/** @param {Catalog} next @param {string} nextLocale */
export function setCatalog(next, nextLocale) {
  catalog = next;
  locale = nextLocale;
  constants.clear();
  pluralRules = undefined;
}

/** Returns the key of a message in a compiled catalog. locales.Key is the same function in Go. @param {string} message */
export function keyOf(message) {
  let hash = 0;
  for (const character of message) hash = (Math.imul(hash, 131) + (character.codePointAt(0) ?? 0)) >>> 0;
  return hash.toString(36);
}

/** @param {string} message @param {number} count @returns {string} */
function select(message, count) {
  const translated = catalog.messages[keyOf(message)];
  if (typeof translated === "object") return translated[(pluralRules ??= new Intl.PluralRules(catalog.language)).select(count)] ?? translated.other;
  const [one, other] = message.split("|");
  return translated ?? ((count !== 1 && other) || one);
}

/** Keeps a value whose direction differs from that of the sentence around it from reordering that sentence. @param {string} text */
export const isolated = (text) => (catalog.dir === "rtl" || /[\u0590-\u08ff\ufb1d-\ufefc\p{Bidi_C}]/u.test(text) ? `\u2068${text}\u2069` : text);

/** @param {string} text @param {Values} values @returns {any[]} */
const expand = (text, values) =>
  text.split(/(\{\w+\}|<\w+>.*?<\/\w+>)/).map((piece, i) => {
    if (i % 2 === 0) return piece;
    const [, name, inner] = piece.match(/(\w+)(?:>(.*)<)?/) ?? [];
    const value = values[name];
    if (inner) return value(expand(inner, values));
    if (typeof value === "number") return value.toLocaleString(locale);
    return typeof value === "string" ? isolated(value) : value;
  });

/**
 * Translates a message whose placeholders may be elements. A tag such as <b>text</b> calls the function `values.b` with its content.
 * Neither the message nor the values are ever parsed as HTML.
 * @param {string} message @param {Values} values
 */
export const rich = (message, values = {}) => expand(select(message, values.count), values);

/** @param {string} message @param {Values} values */
const toText = (message, values) => expand(select(message, values.count), values).join("");

/** Translates a message into a string. @type {(message: string, values?: Values) => string} */
export const t = (message, values) => {
  if (values) return toText(message, values);
  if (!constants.has(message)) constants.set(message, toText(message, {}));
  return constants.get(message) ?? "";
};

/**
 * Returns a function like `rich` for all messages of a section, whose IDs the SDK chooses at run time.
 * @param {string | Record<string, string>} section a literal name, which web/bundle replaces with the section's English messages
 * @returns {(id: string, values: Values) => any[]}
 */
export const richSection = (section) => (id, values) => expand(select(typeof section === "string" ? `${section}.${id}` : section[id], values.count), values);
