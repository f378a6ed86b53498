// Parses search queries and matches messages against them. The Go package internal/content/searchquery implements the same rules, and
// client/testdata/search.json tests both.
import { searchParts } from "../dates.js";
import { structureOf } from "../message.js";
import type { Entry, Hit } from "../protocol.js";
import { fold, ignored, searchableText } from "../searchtext.js";
import { Refusal } from "./bytes.js";
import { formsOf } from "./forms.js";

export type Marks = NonNullable<Hit["marks"]>;

interface Syntax {
  mentions?: boolean;
  prefix?: boolean;
  languages?: string;
}

interface Word {
  folded: string;
  from: number;
  to: number;
}

interface Phrase {
  words: string[];
  exclude: boolean;
  /** Whether the last word may be a prefix. */
  begins: boolean;
  /** The other forms of the last word. */
  forms: string[];
}

const limits = { words: 40, senders: 10, filters: 20, inflected: 8 };

// In scripts without spaces, each character counts as a word, so that any substring can match as a phrase.
const unspaced = String.raw`\p{sc=Han}\p{sc=Hira}\p{sc=Kana}\p{sc=Hang}\p{sc=Thai}\p{sc=Laoo}\p{sc=Khmr}\p{sc=Mymr}\p{So}`;
// Markers inside a word: asterisks as in **ket**tle, or any with the zero-width space that a formatting shortcut adds.
const marker = "[*_~`\u200b\u2060]";
const asterisks = String.raw`(?<=[\p{L}\p{M}]\u2060*)[*\u2060]+(?=\p{L})`;
const shortcut = String.raw`${marker}+(?=[\p{L}\p{N}])(?<=\u200b${marker}*)`;
const emphasis = `(?:${asterisks}|${shortcut})(?![${unspaced}])`;
const word = new RegExp(
  String.raw`[${unspaced}]\p{M}*|(?:(?![${unspaced}])[\p{L}\p{N}](?:\p{M}|${ignored.source})*(?:${emphasis})?)+(?:[+#]+(?![\p{L}\p{N}]))?`,
  "gu",
);
const quotes = '"“”„‟«»「」『』';
const inQuotes = new RegExp(`^[${quotes}]([^${quotes}]*)(.?)$`);
const negated = new RegExp(String.raw`^-[\p{L}\p{N}\p{So}#@${quotes}]`, "u"); // but not --force or ->
const separators = new RegExp(String.raw`[-\s${quotes}]+`, "g");

const invalidQuery = (reason: string, message: string): Refusal => Object.assign(new Refusal("invalid", message), { reason });
export const searchable = (message: Entry): string => searchableText(message.text ?? "", structureOf(message));
const wordsOf = (text: string): Word[] =>
  [...text.matchAll(word)].map(({ 0: one, index }) => ({ folded: fold(one.replace(/[*_~`]/g, "")), from: index, to: index + one.length }));

/** Normalizes a title, so that in:tea-time finds "#Tea Time". */
const nameKey = (title: string): string => fold(title).replace(/^#+/, "").replace(separators, " ").trim();
const same = (a: string, b = ""): boolean => a.toLowerCase() === b.toLowerCase();

function malformed(name: string, examples: string): Refusal {
  const message = `invalid use of the search operator ${name} (examples: ${examples}); to search for it as text, put it in quotes`;
  return Object.assign(invalidQuery("search_invalid_filter", message), { args: { text: examples } });
}

function hasLink(message: Entry): boolean {
  const text = searchable(message);
  return wordsOf(text).some(({ folded, to }, i, words) => {
    const gap = text.slice(to, words[i + 1]?.from ?? to);
    return /^(https?|www)$/.test(folded) && (gap.startsWith("://") || (gap === "." && folded === "www"));
  });
}

function occurrences({ words: sought, begins, forms }: Phrase, words: Word[]): Marks {
  const last = sought.length - 1;
  const fits = (one: string, i: number, folded = "") => folded === one || (i === last && (forms.includes(folded) || (begins && folded.startsWith(one))));
  return words.flatMap(({ from }, at) => (sought.every((one, i) => fits(one, i, words[at + i]?.folded)) ? [{ from, to: words[at + last]!.to }] : []));
}

/** A parsed query, whose dates `resolveDates` has converted to timestamps. The constructor throws if it is malformed. */
export class Terms {
  private readonly phrases: Phrase[] = [];
  private readonly senders = new Set<string>();
  private readonly places: { name: string; isUser: boolean; exclude: boolean }[] = [];
  private readonly filters: ((message: Entry) => boolean)[] = [];
  private inflected = 0;

  constructor(text: string, private readonly syntax: Syntax, private readonly user: string) {
    for (const part of text.match(searchParts) ?? []) {
      const exclude = negated.test(part);
      this.add(exclude ? part.slice(1) : part, exclude);
    }
    const words = this.phrases.flatMap(({ words }) => words).length;
    if (words > limits.words || this.senders.size > limits.senders || this.places.length + this.filters.length > limits.filters) {
      throw invalidQuery("search_too_long", "a search can contain at most 40 words, 10 senders and 20 operators");
    }
    if (!syntax.mentions && words + this.senders.size + this.places.length + this.filters.length === 0) {
      throw invalidQuery("search_empty", "the search query is empty: enter at least one word");
    }
  }

  /** Whether the in: operators admit a conversation. */
  covers(conv: string, title = ""): boolean {
    const [, a, b] = /^d~~?([^~]+)~([^~]+)$/.exec(conv) ?? [];
    const peer = a === this.user ? b : a;
    const named = this.places.filter(({ name, isUser }) => same(name, peer) || (!isUser && (same(name, conv) || (title && nameKey(name) === nameKey(title)))));
    return named.length ? !named.some(({ exclude }) => exclude) : this.places.every(({ exclude }) => exclude);
  }

  /** Returns the match positions in a message's searchable text, or undefined if the message does not match. */
  match(message: Entry): Marks | undefined {
    if (this.senders.size && !this.senders.has(message.sender.toLowerCase())) return undefined;
    if (!this.filters.every((holds) => holds(message))) return undefined;
    const words = wordsOf(searchable(message));
    const marks: Marks = [];
    for (const phrase of this.phrases) {
      const found = occurrences(phrase, words);
      if (found.length > 0 === phrase.exclude) return undefined;
      marks.push(...found);
    }
    let end = 0;
    return marks.sort((a, b) => a.from - b.from || b.to - a.to).filter(({ from, to }) => from >= end && (end = to));
  }

  private add(part: string, exclude: boolean): void {
    const [, written = "", value = ""] = /^((?:from|after|before|in|has):)(.*)$/is.exec(part) ?? [];
    const name = written.toLowerCase();
    if (!name) this.addPhrase(part, exclude);
    else if (name === "after:" || name === "before:") this.addDate(name, value, exclude);
    else this.addFilter(name, value, exclude);
  }

  private addPhrase(part: string, exclude: boolean): void {
    const [, quoted, closed] = inQuotes.exec(part) ?? [];
    const found = wordsOf(quoted ?? part);
    if (!found.length) return;
    const words = found.map(({ folded }) => folded);
    const { from, to, folded } = found.at(-1)!;
    const forms = quoted === undefined && this.inflected < limits.inflected ? formsOf(part.slice(from, to), folded, this.syntax.languages ?? "") : [];
    if (forms.length) this.inflected++;
    this.phrases.push({ words, exclude, forms, begins: !!this.syntax.prefix && !closed && !exclude });
  }

  private addDate(name: string, value: string, exclude: boolean): void {
    if (exclude) throw malformed(`-${name}`, "after:2026-03-01, before:2026-03-01");
    const moment = Date.parse(value);
    if (Number.isNaN(moment) || !/^\d{4}-\d\d-\d\dT/.test(value)) {
      throw invalidQuery("search_invalid_date", `invalid date in ${name}${value}: use a date such as 2026-03-01`);
    }
    this.filters.push(({ time }) => time >= moment === (name === "after:"));
  }

  private addFilter(name: string, value: string, exclude: boolean): void {
    const bare = value.replace(/^[#~@]+/, "");
    const isUser = name === "from:" || value.startsWith("@");
    const text = inQuotes.exec(bare)?.[1] ?? (isUser && same(bare, "me") ? this.user : bare);
    if (name === "from:") {
      if (!/^[!-~]{1,120}$/.test(text) || /[,~/\\"%?#]/.test(text)) throw malformed(name, "from:me, from:ann");
      if (exclude) this.filters.push(({ sender }) => !same(sender, text));
      else this.senders.add(text.toLowerCase());
    } else if (name === "in:") {
      if (!text.trim()) throw malformed(name, 'in:#general, in:"Tea time", in:@ann');
      this.places.push({ name: text, isUser, exclude });
    } else if (/^links?$/i.test(value)) this.filters.push((message) => hasLink(message) !== exclude);
    else if (/^files?$/i.test(value)) this.filters.push((message) => !structureOf(message).attachments?.length === exclude);
    else throw malformed(name, "has:link, has:file");
  }
}
