import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Parser } from "commonmark";
import { parseInline } from "../static/sdk/markdown.js";

const { formatted, literal, pathological } = JSON.parse(readFileSync(new URL("../../internal/content/markdown/testdata/inline.json", import.meta.url), "utf8"));

/** Writes each span as kind⟨content⟩. @param {string} text */
function outline(text) {
  const chars = text.split("");
  for (const { kind, from, start, end, to } of parseInline(text)) {
    chars.fill("", from, start).fill("", end, to);
    chars[from] = `${kind}⟨${chars[from]}`;
    chars[to - 1] += "⟩";
  }
  return chars.join("");
}

test("the vectors that the Go parser has too", () => {
  for (const [text, want] of Object.entries(formatted)) assert.equal(outline(text), want);
  for (const text of literal) assert.equal(outline(text), text);
});

/** Counts the characters that the parser reads, including all that it searches or passes to a pattern. @param {string} text */
function work(text) {
  let steps = 0;
  const read = (count, result) => {
    steps += count;
    return result;
  };
  const watched = (string) => new Proxy({
    length: string.length,
    [Symbol.toPrimitive]: () => read(string.length, string),
    slice: (from, to) => read(1, watched(string.slice(from, to))),
    split: (separator) => read(string.length, string.split(separator).map(watched)),
    startsWith: (part) => read(part.length, string.startsWith(part)),
    indexOf(part, from) {
      const at = string.indexOf(part, from);
      return read((at < 0 ? string.length : at) - from, at);
    },
  }, { get: (methods, key) => methods[key] ?? (typeof string[key] === "function" ? assert.fail(`${key} is not counted`) : read(1, string[key])) });
  assert.deepEqual(parseInline(watched(text)), parseInline(text));
  return steps;
}

test("the work is linear in the length of the text", () => {
  for (const unit of pathological) {
    const [short, long] = [100, 1000].map((n) => work(unit.repeat(n) + " b*".repeat(n)));
    assert.ok(long < 15 * short, `${unit}: ${short} steps, and ${long} for ten times the text`);
  }
});

test("nesting is bounded", () => assert.equal(parseInline("*a ".repeat(1000) + "b* ".repeat(1000)).length, 16));

test("the supported subset agrees with CommonMark", () => {
  let seed = 1;
  const pick = (...choices) => choices[(seed = (seed * 48271) % 0x7fffffff) % choices.length];
  const word = () => pick("tea", "Größe", "mañana", "غدا", "会议", "42");
  const marker = () => pick("*", "**", "***", "_");
  const around = (sign, text) => sign + text + sign;
  const phrase = (depth, inLink) => `${word()} ${Array.from({ length: pick(0, 1, 2, 3) }, () => `${part(depth, inLink)} `).join("")}${word()}`;
  const part = (depth, inLink) => pick("%", "%", "(see %)", "%,", "%.", "¿%?", "«%»", "%؟", "“%”。").replace("%", !depth ? word : pick(
    () => pick("snake_case", "a * b", "a _ b", "[c]", "hi _@bob_ there"),
    () => around(marker(), word()),
    () => around(marker(), phrase(depth - 1, inLink)),
    () => `see **_${word()}_** there`,
    () => pick("**tea**pot", "*tea*pot", depth === 3 ? "un**believ**able" : "tea"),
    () => around(pick("`", "``"), marker() + word()),
    () => (inLink ? word() : `[${phrase(depth - 1, true)}](https://example.org/a_(b)_c)`),
  ));
  // Markers that are not closed, or whose spans overlap.
  const unbalanced = (star) => Array.from({ length: 8 }, () => pick(word(), pick(star, "_") + word(), word() + pick(star, "_"))).join(" ");
  const children = (node) => (node ? describe(node) + children(node.next) : "");
  const describe = ({ type, literal: text, firstChild }) => (type === "text" ? text : `${type.replace("emph", "em")}⟨${text ?? children(firstChild)}⟩`);
  for (let i = 0; i < 5000; i++)
    for (const text of [phrase(3), unbalanced(pick("*", "**"))])
      assert.equal(`${text}\n${outline(text)}`, `${text}\n${children(new Parser().parse(text).firstChild.firstChild)}`);
});
