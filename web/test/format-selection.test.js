import assert from "node:assert/strict";
import { test } from "node:test";
import { insertLink, toggleMarker } from "../static/js/composer/format-selection.js";
import { blank, parseInline } from "../static/sdk/markdown.js";
import { Terms } from "../static/sdk/sealed/query.js";

// Applies a shortcut to a text in which ⟨ and ⟩ mark the selection.
function apply(marked, format, marker) {
  const text = marked.replace(/[⟨⟩]/g, "");
  const edit = format(text, marked.indexOf("⟨"), marked.indexOf("⟩") - 1, marker);
  const result = text.slice(0, edit.from) + edit.text + text.slice(edit.to);
  const [from, to] = edit.select;
  return `${result.slice(0, from)}⟨${result.slice(from, to)}⟩${result.slice(to)}`;
}

test("a shortcut adds a marker, and removes it when it is pressed again", () => {
  for (const [marker, before, after] of [
    ["**", "a ⟨b⟩ c", "a **⟨b⟩** c"],
    ["_", "a ⟨⟩", "a _⟨⟩_"],
    ["_", "**⟨b⟩**", "**_⟨b⟩_**"],
    ["~~", "⟨a\n\nb c⟩", "⟨~~a~~\n\n~~b c~~⟩"],
  ]) {
    assert.equal(apply(before, toggleMarker, marker), after);
    assert.equal(apply(after, toggleMarker, marker), before);
  }
  assert.equal(apply("⟨**a**⟩", toggleMarker, "**"), "⟨a⟩");
});

test("spaces around the selection stay outside the marker", () => {
  assert.equal(apply("⟨word ⟩next", toggleMarker, "**"), "**⟨word⟩** next");
});

test("several lines of code become a block", () => {
  assert.equal(apply("⟨  a\nb⟩", toggleMarker, "`"), "```\n⟨  a\nb⟩\n```");
});

test("a link selects the placeholder of its URL", () => {
  assert.equal(apply("see ⟨the spec ⟩", insertLink), "see [the spec](⟨https://⟩) ");
});

test("every selection is formatted, and restored by the same shortcut", () => {
  for (const text of [
    "Don't (re)commit .env, a/b-c or 42%!", "Die „Größe“ der Kolleg*innen", "¿Mañana, a las 3:30?", "注意：改到“三点”和API。",
    "هل والاجتماع غدًا، «نعم»؟", "my_var = x[1]",
  ])
    for (const [marker, kind] of Object.entries({ "**": "strong", _: "em", "~~": "s", "`": "code" }))
      for (let from = 0; from < text.length; from++)
        for (let to = from + 1; to <= text.length; to++) {
          const part = text.slice(from, to);
          if (part !== part.trim()) continue;
          const before = `${text.slice(0, from)}⟨${part}⟩${text.slice(to)}`;
          const after = apply(before, toggleMarker, marker);
          const source = after.replace(/[⟨⟩]/g, "");
          const spans = parseInline(source);
          const shown = (start, end) => blank(source, spans).slice(start, end).replaceAll("\0", "").replaceAll("\u200b", "");
          assert.deepEqual([shown(), ...spans.map((span) => span.kind + shown(span.start, span.end))], [text, kind + part], after);
          assert.equal(apply(after, toggleMarker, marker), before);
        }
});

test("search finds a word of which any part is formatted", () => {
  for (const word of ["Größe", "ipv6only", "والاجتماع", "这是API文档"])
    for (const marker of ["**", "_", "~~", "`"])
      for (let from = 0; from < word.length; from++)
        for (let to = from + 1; to <= word.length; to++) {
          const { text } = toggleMarker(word, from, to, marker);
          assert.ok(new Terms(word, {}, "ann").match({ text }), text);
        }
});

test("a shortcut respects the Markdown around the selection", () => {
  for (const [marker, before, after] of [
    ["**", "⟨- a\n- b⟩", "- ⟨**a**\n- **b**⟩"],
    ["**", "⟨**a**\nb⟩", "⟨**a**\n**b**⟩"],
    ["**", "**a ⟨b⟩ c**", "**a** ⟨b⟩ **c**"],
    ["**", "⟨**a** b **c**⟩", "**⟨a b c⟩**"],
    ["**", "**_⟨a⟩_**", "_⟨a⟩_"],
    ["**", "**a⟨⟩**", "**a**⟨⟩"],
    ["_", "**⟨⟩**", "**_⟨⟩_**"],
    ["_", "**a ⟨b** c⟩", "_⟨**a b** c⟩_"],
    ["_", "@⟨bob⟩", "_⟨@bob⟩_"],
    ["~~", "https://⟨example⟩.org", "~~⟨https://example.org⟩~~"],
    ["`", "⟨a ` b⟩", "`` ⟨a ` b⟩ ``"],
    ["`", "```\n⟨a\nb⟩\n```", "⟨a\nb⟩"],
  ]) assert.equal(apply(before, toggleMarker, marker), after);
});
