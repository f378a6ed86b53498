// Emoji by their names, such as :tada:. The terminal has the same rules in internal/emoji.
import { fold } from "../../sdk/searchtext.js";

/** @typedef {{sign: string, names: string[], words: string[], group: string, label?: string}} Named */

// Code, closed or not.
const code = /```.*?(?:```|$)|`[^`\n]*`?/gs;
// Names count at the start of a word only: times and addresses have something before their colons. Chinese has no spaces.
const written = /(?<=^|[\s(\p{So}\ufe0f\p{sc=Han}，。！？、（])(?::[a-z\d_+-]+:)+(?![\w/:])/gu;
// Two characters, so that :D and :p stay what they are. German nouns add a capital.
const begun = /(?<=^|[\s(\p{So}\ufe0f，。！？、（]):(?:\p{Lu}?[\p{Ll}\p{Lo}][\p{Ll}\p{Lo}\p{M}\d_+-]+|\p{sc=Han}|[+-]1)$/u;
// The characters are those of internal/customemoji.
const customRun = /(?<!:)(?::[\p{Ll}\p{Lo}\p{Lm}\p{Mc}\p{Mn}\d_+-]{1,62}:)+(?!:)/gu;
const customMax = 100; // in one paragraph
const nameMax = 60; // characters

/** The text with all code overwritten, so that positions still hold. @param {string} text */
const withoutCode = (text) => text.replace(code, (part) => "`".repeat(part.length));

/** The name that is being typed before a position. @param {string} text @param {number} to */
export function begunName(text, to) {
  const typed = withoutCode(text).slice(Math.max(0, to - nameMax), to).match(begun)?.[0];
  return typed && !/^[\w:]/.test(text.slice(to)) ? { from: to - typed.length, to, query: typed.slice(1) } : null;
}

/** Whether a text may have a name, finished or not. @param {string} text */
export const mayHaveName = (text) => /(?<![\w:]):\p{Lu}?[\p{Ll}\p{Lo}\d+-]/u.test(text);

/**
 * Returns the names in a text that may be custom emoji. Those in code do not count, nor do those in the middle of a word, as in 10:30:45.
 * @param {string} text
 */
export function customNamesIn(text) {
  const inWord = ({ 0: run, index }) => /^[a-z\d]{2}$/i.test(text.charAt(index - 1) + text.charAt(index + run.length));
  const namesOf = (run) =>
    [...run[0].matchAll(/:(.+?):/g)].map(({ 0: whole, 1: name, index }) => ({ from: run.index + index, to: run.index + index + whole.length, name }));
  return [...withoutCode(text).matchAll(customRun)].filter((run) => !inWord(run)).flatMap(namesOf).slice(0, customMax);
}

/** Splits a text into the words that are compared: folded, and without the Arabic article. @param {string} text */
const wordsOf = (text) => fold(text).split(/[\s:_,،]+/).filter(Boolean).map((word) => word.replace(/^ال(?=..)/, ""));

/** Returns a custom emoji in the form that is searched and picked. @param {{name: string}} listed @returns {Named} */
export const namedCustom = ({ name }) => ({ sign: `:${name}:`, names: [name], words: wordsOf(`${name} ${name.replaceAll("-", " ")}`), group: "Custom" });

/** The emoji that have names. */
export class EmojiNames {
  /** @type {Named[]} */
  all = [];
  /** @type {Map<string, Named>} */
  #byName = new Map();

  /** @param {string} table the text of emoji.txt @param {string} [keywords] the text of a file in web/static/emoji */
  constructor(table, keywords = "") {
    const translated = new Map(keywords.split("\n").map((line) => line.split("\t")).map(([sign, ...columns]) => [sign, columns]));
    let group = "";
    for (const line of table.split("\n")) {
      const [sign, names, more = ""] = line.split("\t");
      if (line.startsWith("= ")) group = line.slice(2);
      if (!names) continue;
      const [label, local = ""] = translated.get(sign) ?? [];
      const all = `${names} ${names.replaceAll("-", " ")} ${more} ${label ?? ""} ${local}`;
      const words = wordsOf(`${all} ${all.replace(/[äöü]/gi, "$&e")}`); // Kaese finds Käse
      const emoji = { sign, group, label, names: names.split(" "), words: [...new Set(words)] };
      this.all.push(emoji);
      for (const name of emoji.names) this.#byName.set(name, emoji);
    }
  }

  /**
   * Finds emoji by beginnings of their words. The one of exactly this name comes first, then the user's favourites, then
   * those whose name begins so.
   * @param {string} query
   * @param {string[]} favourites
   * @param {Named[]} [custom]
   */
  find(query, favourites, custom = []) {
    const parts = wordsOf(query);
    const name = parts.join("_");
    /** @param {Named} emoji */
    const rank = ({ sign, names, words, label = "" }) => {
      if (names.includes(name)) return -2;
      if (wordsOf(label).join("_") === name) return -1;
      if (favourites.includes(sign)) return favourites.indexOf(sign);
      return favourites.length + Number(!names.some((one) => one.startsWith(name))) * 2 + Number(!words.includes(name));
    };
    // Chinese has no spaces, so any part of a word counts.
    const has = (words, part) => words.some(/\p{sc=Han}/u.test(part) ? (word) => word.includes(part) : (word) => word.startsWith(part));
    const found = [...custom, ...this.all].filter(({ sign, words }) => parts.every((part) => has(words, part) || part === fold(sign)));
    return found.map((emoji) => ({ emoji, place: rank(emoji) })).sort((a, b) => a.place - b.place).map(({ emoji }) => emoji);
  }

  /** The names in a text, each with its emoji. @param {string} text */
  within(text) {
    return [...withoutCode(text).matchAll(written)].flatMap((run) =>
      [...run[0].matchAll(/:(.+?):/g)].flatMap(({ 0: whole, 1: name, index }) => {
        const sign = this.#byName.get(name)?.sign;
        const from = run.index + index;
        return sign ? [{ from, to: from + whole.length, sign }] : [];
      }),
    );
  }
}
