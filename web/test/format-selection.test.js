import assert from "node:assert/strict";
import { test } from "node:test";
import { insertLink, toggleMarker } from "../static/js/composer/format-selection.js";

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
