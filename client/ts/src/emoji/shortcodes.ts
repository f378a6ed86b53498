// Emoji by their names, such as :tada:. The terminal has the same rules in internal/content/emoji.
import { fold } from "../searchtext.js";
import { withoutCode } from "./custom-names.js";

/** An emoji. `sign` is the emoji itself, or the shortcode of a custom one. `label` is its name in the user's language. */
export interface Named {
  sign: string;
  names: string[];
  words: string[];
  group: string;
  label?: string;
}

// Names count at the start of a word only: times and addresses have something before their colons. Chinese has no spaces.
const written = /(?<=^|[\s(\p{So}\ufe0f\p{sc=Han}，。！？、（])(?::[a-z\d_+-]+:)+(?![\w/:])/gu;
// Requires two characters, so that :D and :p get no suggestions. A German noun may start with a capital letter.
const begun = /(?<=^|[\s(\p{So}\ufe0f，。！？、（]):(?:\p{Lu}?[\p{Ll}\p{Lo}][\p{Ll}\p{Lo}\p{M}\d_+-]+|\p{sc=Han}|[+-]1)$/u;
const nameMax = 60; // characters

/** Returns the shortcode that is being typed before a position. */
export function begunName(text: string, to: number): { from: number; to: number; query: string } | null {
  const typed = withoutCode(text).slice(Math.max(0, to - nameMax), to).match(begun)?.[0];
  return typed && !/^[\w:]/.test(text.slice(to)) ? { from: to - typed.length, to, query: typed.slice(1) } : null;
}

/** Returns whether a text may contain a complete or partial shortcode. */
export const mayHaveName = (text: string) => /(?<![\w:]):\p{Lu}?[\p{Ll}\p{Lo}\d+-]/u.test(text);

/** Splits a text into the words that are compared: folded, and without the Arabic article. */
const wordsOf = (text: string) => fold(text).split(/[\s:_,،]+/).filter(Boolean).map((word) => word.replace(/^ال(?=..)/, ""));

/** Returns a custom emoji in the form that is searched and picked. */
export const namedCustom = ({ name }: { name: string }): Named =>
  ({ sign: `:${name}:`, names: [name], words: wordsOf(`${name} ${name.replaceAll("-", " ")}`), group: "Custom" });

/** The emoji that have names. */
export class EmojiNames {
  readonly all: Named[] = [];
  readonly #byName = new Map<string, Named>();

  /** `table` is the text of emoji.txt, and `keywords` that of a file in web/static/emoji. */
  constructor(table: string, keywords = "") {
    const translated = new Map(keywords.split("\n").map((line) => line.split("\t")).map(([sign, ...columns]) => [sign, columns]));
    let group = "";
    for (const line of table.split("\n")) {
      const [sign = "", names, more = ""] = line.split("\t");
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

  /** Finds emoji by the prefixes of their words. An exact name ranks first, then the user's favorites, then the names that start with the query. */
  find(query: string, favorites: string[], custom: Named[] = []): Named[] {
    const parts = wordsOf(query);
    const name = parts.join("_");
    const rank = ({ sign, names, words, label = "" }: Named) => {
      if (names.includes(name)) return -2;
      if (wordsOf(label).join("_") === name) return -1;
      if (favorites.includes(sign)) return favorites.indexOf(sign);
      return favorites.length + Number(!names.some((one) => one.startsWith(name))) * 2 + Number(!words.includes(name));
    };
    // Chinese has no spaces, so any part of a word counts.
    const has = (words: string[], part: string) => words.some(/\p{sc=Han}/u.test(part) ? (word) => word.includes(part) : (word) => word.startsWith(part));
    const found = [...custom, ...this.all].filter(({ sign, words }) => parts.every((part) => has(words, part) || part === fold(sign)));
    return found.map((emoji) => ({ emoji, place: rank(emoji) })).sort((a, b) => a.place - b.place).map(({ emoji }) => emoji);
  }

  /** Returns the shortcodes in a text, each with its emoji. */
  within(text: string): { from: number; to: number; sign: string }[] {
    return [...withoutCode(text).matchAll(written)].flatMap((run) =>
      [...run[0].matchAll(/:(.+?):/g)].flatMap(({ 0: whole, 1: name = "", index }) => {
        const sign = this.#byName.get(name)?.sign;
        const from = run.index + index;
        return sign ? [{ from, to: from + whole.length, sign }] : [];
      }),
    );
  }
}
