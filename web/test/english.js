// Lets the unit tests run the unbundled source in English. Import this module before any other module of the client.
//
// The source passes message IDs to t() and rich(), which only web/bundle replaces with text. This catalog translates the IDs instead.
import { readFileSync } from "node:fs";
import { keyOf, setCatalog } from "../static/js/i18n/translate.js";

/** @type {import("../static/js/i18n/translate.js").Catalog["messages"]} */
const messages = {};

/** @param {string} prefix @param {object} tree */
function add(prefix, tree) {
  for (const [name, value] of Object.entries(tree)) {
    if (typeof value === "object") {
      add(`${prefix}${name}.`, value);
      continue;
    }
    const [, id, category] = `${prefix}${name}`.match(/^(.*?)(?:_(one|other))?$/);
    const text = value.replace(/\{(\{\w+\})\}/g, "$1");
    messages[keyOf(id)] = category ? { ...messages[keyOf(id)], [category]: text } : text;
  }
}

add("", JSON.parse(readFileSync(new URL("../locales/en.json", import.meta.url), "utf8")));
setCatalog({ language: "en", dir: "ltr", messages }, "en-GB");
globalThis.navigator ??= { languages: ["en-GB"] }; // Node.js has a navigator from version 21
