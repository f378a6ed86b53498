// Parses the inline Markdown of messages in linear time. Rendering, mentions and link previews all use its result. The Go package
// internal/content/markdown implements the same rules, and its testdata/inline.json tests both. docs/guides/formatting.md explains them.

/** A formatted range from `from` to `to`. Its content, without the markers, is the range from `start` to `end`. */
export interface Span {
  kind: "fence" | "code" | "url" | "link" | "em" | "strong" | "s";
  from: number;
  start: number;
  end: number;
  to: number;
}

/** A run of markers, or a bracket, that has not been closed. Its unused part is the range from `from` to `to`. */
interface Opener {
  sign: string;
  size: number;
  from: number;
  to: number;
  inWord?: boolean;
}

// Bounds both the nesting and the work per marker. Beyond it, the oldest opener becomes text.
const openersMax = 16;

/** Matches a letter of the scripts that put no space after a word. */
export const unspaced = /[\p{sc=Han}\p{sc=Hira}\p{sc=Kana}\p{sc=Hang}\p{sc=Thai}\p{Lm}]/u;
const letter = /[\p{L}\p{N}\u0300-\u036f\u064b-\u065f]/u;
const cased = /[\p{Lu}\p{Ll}]/u;
const endsURL = /^(?:[\s<>"`«»‹›‘“”„…—\u200b\u2060\u3000-\u3004\u3008-\u303f\uff00-\uffef\p{Bidi_C}\p{So}]|[،؛؟](?!_))/u;

/** Returns the end of the run of equal characters at an index, reading at most `max` of them. */
function runEnd(text: string, from: number, max = Infinity): number {
  let to = from + 1;
  while (to - from < max && text[to] === text[from]) to++;
  return to;
}

/** Returns the code blocks of a text. A fence of four or five backticks encloses code that contains three. */
export function fencesIn(text: string): Span[] {
  const spans: Span[] = [];
  for (let from = 0; (from = text.indexOf("```", from)) >= 0; ) {
    let start = runEnd(text, from, 5);
    let end = -1;
    while (start - from > 2 && (end = text.indexOf(text.slice(from, start), start + 1)) < 0) start--;
    if (end < 0) break;
    const to = end + start - from;
    // The first word is a language only if both fences have their own lines.
    start += /^(?:[\w+#.-]+\n(?=.+\n$))?(?:\n(?=.))?/s.exec(text.slice(start, end))![0].length;
    if (end > start + 1 && text[end - 1] === "\n") end--;
    spans.push({ kind: "fence", from, start, end, to });
    from = to;
  }
  return spans;
}

/** Returns where a URL ends: before a character that URLs do not contain, before an unbalanced bracket, or where `stops` says. */
function urlEnd(line: string, at: number, stops?: (at: number) => boolean): number {
  let bracket = 0;
  for (; at < line.length && !endsURL.test(line.slice(at, at + 2)) && !stops?.(at); at++) {
    if (!"([{}])".includes(line[at]!)) continue;
    if ("([{".includes(line[at]!) === bracket > 0) break;
    bracket = bracket ? 0 : at;
  }
  return bracket || at;
}

/** Returns the end of the URL that starts at an index of a sentence, or 0 if none does. */
function bareURLEnd(line: string, from: number, openers: Opener[]): number {
  const before = line[from - 1] ?? " ";
  const prefix = /^(?:https?:\/\/|(www\.)(?=[^\s.]{1,63}\.\p{L}))/iu.exec(line.slice(from, from + 70));
  if (!prefix || (prefix[1] && /[a-z\d.@/-]/i.test(before))) return 0;
  const start = from + prefix[0].length;
  const isOpen = (at: number) => openers.some(({ sign }) => sign === line[at] && sign !== "[");
  let inPath = false;
  let to = urlEnd(line, start, (at) => {
    const [last, char] = [line[at - 1]!, line[at]!];
    inPath ||= "/?#".includes(char);
    // A change of script ends the host. It also ends the path if the writer put no space before the URL.
    if (/\p{Lo}/u.test(char)) return /[a-z\d]/i.test(last) && (!inPath || unspaced.test(before));
    return char === "@" ? last > "~" : char !== "_" && char === line[at + 1] && isOpen(at);
  });
  while (to > start && (".,;:!?'’*।".includes(line[to - 1]!) || isOpen(to - 1))) to--;
  return to > start ? to : 0;
}

/** Returns whether a run of markers can be an end of emphasis, given the characters outside and inside of it. */
function flanks(run: string, outer: string, inner: string): boolean {
  if (/\s/.test(inner) || outer === "\\") return false;
  if (!letter.test(outer)) return outer !== inner || !`^"'*+|>`.includes(outer); // ^_^ and "*"
  if (run[0] === "_") return unspaced.test(outer); // snake_case
  return /\d/.test(outer) ? inner > "~" : !cased.test(outer) || letter.test(inner); // 2*x
}

/** Returns whether a run can open and close emphasis. The exceptions keep paths, patterns, formulas and identifiers as they are. */
function rolesOf(line: string, from: number, to: number): [opens?: boolean, closes?: boolean] {
  const run = line.slice(from, to);
  const [before, after, rest] = [line[from - 1] ?? " ", line[to] ?? " ", line.slice(to, to + 32)];
  if (/^~~$/.test(run)) return [flanks(run, before, after) && after !== "/", flanks(run, after, before)];
  const opens = flanks(run, before, after) && !")]".includes(before) && !",;)]".includes(after);
  const closes = flanks(run, after, before) && !"/(\\".includes(before) && !(/[\p{Ps}\p{Pi}¿¡]/u.test(before) && letter.test(after));
  if (/^\*\*\*?$/.test(run)) return [opens && (before !== "/" || letter.test(after)), closes && (after !== "/" || letter.test(before))];
  // internal/content/slackmsg escapes a marker by putting a word joiner before it.
  if (!/^[*_]$/.test(run) || rest.startsWith(`\u2060${run}`)) return [];
  return [
    opens && !"/}=.@$\u2060".includes(before) && !"/.:=_-".includes(after) && !/^_[a-z\d]+_\w/i.test(run + rest),
    closes && !/(?:[_-]|[\s*]\u2060)$/.test(line.slice(Math.max(0, from - 2), from)) && !/^(?:[/(]|\.\w)/.test(rest),
  ];
}

/** Calls `add` for each span of a line. With `plain`, only URLs count. */
function parseLine(line: string, plain: boolean, add: (kind: Span["kind"], from: number, start: number, end: number, to: number) => void): void {
  let openers: Opener[] = [];
  let space = -1; // the index of the latest white space
  const open = (opener: Opener) => (openers = [...openers.slice(1 - openersMax), opener]);
  const latest = (fits: (opener: Opener) => boolean) => openers.map(fits).lastIndexOf(true);

  // Each of these functions reads what starts at an index, and returns the index at which parsing continues.
  const code = (from: number) => {
    const start = runEnd(line, from);
    if (start - from > 2 || /[a-z\d]/i.test(line[from - 1] ?? "")) return start; // don`t
    // This search fails at most once per line and size, because no run of that size remains afterwards.
    for (let end, to = start; (end = line.indexOf("`", to)) >= 0; ) {
      to = runEnd(line, end);
      if (to - end !== start - from) continue;
      const padding = Number(/^`` .+ ``$/s.test(line.slice(from, to)));
      add("code", from, start + padding, end - padding, to);
      return to;
    }
    return start;
  };
  const link = (end: number) => {
    const i = latest(({ sign }) => sign === "[");
    const [label] = i < 0 ? [] : openers.splice(i, 1);
    const to = label && label.to < end && /^\]\((?:https?:\/\/|mailto:)[^)]/i.test(line.slice(end, end + 11)) && urlEnd(line, end + 2);
    if (!to || line[to] !== ")") return end + 1;
    add("link", label.from, label.to, end, to + 1);
    openers = openers.slice(0, i).filter(({ sign }) => sign !== "["); // links do not nest
    return to + 1;
  };
  const emphasis = (from: number, sign: string) => {
    const to = runEnd(line, from);
    const [size, before, after] = [to - from, line[from - 1] ?? " ", line[to] ?? " "];
    const [opens, closes] = rolesOf(line, from, to);
    const inWord = letter.test(before) && letter.test(after);
    const fits = (opener: Opener) => {
      if (opener.sign !== sign || opener.size + size === 3 || (openers.at(-1)!.to === from && letter.test(after))) return false;
      if (!opener.inWord && !inWord) return true;
      const [both, oneWord] = [opener.inWord && inWord, space < opener.from];
      if (size === 1) return oneWord && (!both || (sign === "*" && unspaced.test(after) && from - opener.to > 1)); // a*b*c, 长*宽*高
      return both ? oneWord || !cased.test(after) : sign === "*" || inWord || /\S/.test(after); // f**k s**t, 好的~~谢谢~~
    };
    for (let i; from < to && (i = closes ? latest(fits) : -1) >= 0; ) {
      const opener = openers[i]!;
      const used = Math.min(2, to - from, opener.to - opener.from);
      add(sign === "~" ? "s" : used > 1 ? "strong" : "em", opener.to - used, opener.to, from, from + used);
      opener.to -= used;
      from += used;
      openers.length = opener.to > opener.from ? i + 1 : i;
    }
    if (opens && from < to) open({ sign, size, from, to, inWord });
    return to;
  };

  for (let at = 0; at < line.length; ) {
    const sign = line[at]!;
    const to = "hHwW".includes(sign) && bareURLEnd(line, at, openers);
    if (to) {
      add("url", at, at, to, to);
      at = to;
    } else if (plain) at++;
    else if (sign === "`") at = code(at);
    else if (sign === "]") at = link(at);
    else if ("*_~".includes(sign)) at = emphasis(at, sign);
    else {
      if (sign === "[") open({ sign, size: 1, from: at, to: at + 1 });
      if (/\s/.test(sign)) space = at;
      at++;
    }
  }
}

/** Returns the spans of a text, ordered by `from`. Two spans are either disjoint or nested. With `plain`, only URLs count. */
export function parseInline(text: string, plain = false): Span[] {
  const spans = plain ? [] : fencesIn(text);
  let at = 0;
  for (const fence of [...spans, undefined]) {
    for (const line of text.slice(at, fence?.from).split("\n")) {
      parseLine(line, plain, (kind, from, start, end, to) => spans.push({ kind, from: at + from, start: at + start, end: at + end, to: at + to }));
      at += line.length + 1;
    }
    at = fence?.to ?? 0;
  }
  // Placing the spans by index sorts them in linear time. No two start at the same index.
  const byIndex: Span[] = [];
  for (const span of spans) byIndex[span.from] = span;
  return Object.values(byIndex);
}

/** Overwrites the markers of the spans with NUL, so that indexes still hold. With `proseOnly`, it overwrites code and links too. */
export function blank(text: string, spans: Span[], proseOnly = false): string {
  const chars = text.split("");
  for (const { kind, from, start, end, to } of spans) {
    chars.fill("\0", from, proseOnly && !["em", "strong", "s"].includes(kind) ? end : start).fill("\0", end, to);
  }
  return chars.join("");
}
