// Finds the comments, strings, keywords and names in a code block. It knows only how each language delimits those, and parses nothing.

/** @typedef {{text: string, kind?: string}} Token */
/** @typedef {[kind: string, pattern: RegExp]} Rule The pattern must have no capturing groups. */

const lengthMax = 20_000; // characters; more would block the page, and need thousands of elements

// A construct that is not closed ends with its line or with the code, so that no pattern fails after a long search.
const slashComment = /\/\/.*|\/\*[^]*?(?:\*\/|(?![^]))/;
const hashComment = /(?<!\S)#.*/;
const doubleQuoted = /"(?:[^"\\\n]|\\[^])*"?/;
const singleQuoted = /(?<!\w)'(?:[^'\\\n]|\\[^])*'?/;
const character = /'(?:[^'\\\n]|\\.[^'\n]{0,8})'/; // unlike a string, it leaves Rust's lifetimes alone
const backquoted = /`(?:[^`\\]|\\[^])*`?/;
const tripleQuoted = /"""[^]*?(?:"""|(?![^]))|'''[^]*?(?:'''|(?![^]))/;

/** @param {...RegExp} patterns @returns {Rule[]} */
const strings = (...patterns) => patterns.map((pattern) => ["string", pattern]);
/** @param {string} words @returns {Rule} */
const keywords = (words) => ["keyword", new RegExp(`(?<![\\w.$-])(?:${words.trim().split(/\s+/).join("|")})\\b`)];

const common = "break case catch class const continue default do else enum false for if import in new null return static switch this throw true try while";
/** @type {Rule[]} */
const names = [["class", /\b[A-Z]\w*/], ["entity", /\b[a-z_]\w*(?=\()/], ["property", /\b\d[\w.]*/]];

/** @param {string} words the keywords besides the common ones @param {...RegExp} quotes @returns {Rule[]} */
const likeC = (words, ...quotes) => [["comment", slashComment], ...strings(...quotes, doubleQuoted), keywords(`${common} ${words}`), ...names];
/** @param {string} words @returns {Rule[]} */
const script = (words) => [["comment", hashComment], ...strings(tripleQuoted, doubleQuoted, singleQuoted), keywords(words), ...names];

/** @type {[names: string, rules: Rule[], flags?: string][]} */
const languages = [
  ["js jsx javascript mjs cjs ts tsx typescript", likeC(
    "as async await delete export extends finally from function implements instanceof interface let of type typeof undefined var void yield",
    backquoted, singleQuoted,
  )],
  ["go golang", likeC("chan defer fallthrough func go goto interface map nil package range select struct type var", backquoted, character)],
  ["rs rust", likeC("as async await crate dyn fn impl let loop match mod move mut pub ref self struct trait type unsafe use where", character)],
  ["c h cc cpp c++ hpp", likeC(
    "auto bool char define double extern float include int long namespace nullptr sizeof struct template typedef union unsigned using void", character,
  )],
  ["java cs c# csharp kt kotlin scala swift dart", likeC(
    `abstract async await boolean extends final finally fun func implements int interface let namespace object override package private protected
    public struct super using val var void when`, tripleQuoted, character,
  )],
  ["php", likeC("as echo elseif extends foreach function namespace private protected public use", singleQuoted)],
  ["py python", script(`and as assert async await break class continue def del elif else except False finally for from global if import in is lambda
    None not or pass raise return True try while with yield`)],
  ["rb ruby", script("begin case class def do else elsif end ensure false if module nil require rescue return self true unless until when while yield")],
  ["sh bash zsh shell", script("case do done elif else esac exit export fi for function if in local return then until while")],
  ["sql", [["comment", /--.*/], ...strings(singleQuoted), keywords(`alter and as begin between by case commit create delete desc distinct drop else end
    from group having in index insert into is join left like limit not null on or order select set table then union update values when where with`)], "i"],
  ["json jsonc", [["comment", slashComment], ["property", /"[^"\\\n]{0,100}"(?=:)/], ...strings(doubleQuoted), keywords("false null true")]],
  ["yaml yml toml ini", [["comment", hashComment], ["property", /(?<![\w.-])[\w.-]+(?=:\s| ?=)/], ...strings(doubleQuoted, singleQuoted)]],
  ["css scss", [["comment", /\/\*[^]*?(?:\*\/|(?![^]))/], ["keyword", /@[\w-]+/], ["property", /(?<![\w-])[\w-]+(?=: )/], ...strings(doubleQuoted)]],
  ["html xml svg", [["comment", /<!--[^]*?(?:-->|(?![^]))/], ["entity", /<\/?[\w:-]+/], ["string", /(?<==)"[^"]*"?/]]],
  ["diff patch", [["diff-add", /^\+.*/], ["diff-remove", /^-.*/], ["comment", /^@@.*/]]],
];

/**
 * Splits code into pieces of text, some of which have a kind. Returns null for code that should stay plain.
 * @param {string} code @param {string} language a name or a file extension @returns {Token[] | null}
 */
export function tokenize(code, language) {
  const [, rules, flags = ""] = languages.find(([known]) => known.split(" ").includes(language.toLowerCase())) ?? [];
  if (!rules || code.length > lengthMax) return null;
  const anyRule = new RegExp(rules.map(([, { source }]) => `(${source})`).join("|"), `gm${flags}`);
  const tokens = [];
  let end = 0;
  for (const match of code.matchAll(anyRule)) {
    const [text, ...groups] = match;
    tokens.push({ text: code.slice(end, match.index) }, { text, kind: rules[groups.findIndex(Boolean)][0] });
    end = match.index + text.length;
  }
  return [...tokens, { text: code.slice(end) }].filter(({ text }) => text);
}
