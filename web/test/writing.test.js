import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { isQuery } from "../static/sdk/search/messages.js";
import { begunChannel } from "../static/js/channels/channel-autocomplete.js";
import { merge } from "../static/sdk/compose/draft-merge.js";
import { withPick } from "../static/sdk/emoji/favorites.js";
import { begunName, EmojiNames } from "../static/sdk/emoji/shortcodes.js";

const read = (name) => readFileSync(new URL(`../../internal/content/emoji/${name}`, import.meta.url), "utf8");
const names = new EmojiNames(read("emoji.txt"));

test("names of emoji count where they do in the terminal", () => {
  for (const [text, want] of Object.entries(JSON.parse(read("testdata/names.json")))) {
    const got = names.within(text).reduceRight((rest, { from, to, sign }) => rest.slice(0, from) + sign + rest.slice(to), text);
    assert.equal(got, want || text);
  }
});

test("only what can become a name gets offers", () => {
  for (const text of [":ta", "so (:+1", "🎉:ta"]) assert.ok(begunName(text, text.length), text);
  for (const text of [":D", ":p", ":-)", "at :30", "10:am", "http://a:bc", "`:ta", "```\n:ta", ":hearts:"])
    assert.equal(begunName(text, text.length), null, text);
});

test("the exact name comes first, then the favourites", () => {
  const first = (query, favourites = []) => names.find(query, favourites)[0].sign;
  assert.deepEqual([first("tea"), first("tea", ["🫖"]), first("teap"), first("tad"), first("popper party"), first("te", ["🫖"])], ["🍵", "🍵", "🫖", "🎉", "🎉", "🫖"]);
  assert.equal(new Set(names.all.map(({ sign }) => sign)).size, names.all.length);
});

test("frequent emoji come first, and a new one gets in", () => {
  const order = (picks) => picks.reduce(withPick, []).map(([sign]) => sign);
  assert.deepEqual(order([..."aaabbc"]), ["a", "b", "c"]);
  assert.equal(order([..."a".repeat(200), ..."b".repeat(30)])[0], "b");
  const full = order([...Array(300).keys()].map((i) => `e${i % 40}`).concat("new"));
  assert.deepEqual([full.length, full.includes("new")], [28, true]);
});

test("drafts of two devices", () => {
  for (const [name, mine, theirs, base, more, want] of [
    ["typed here", "Gr", "", "", {}, "upload"],
    ["typed there", "Gr", "Green", "Gr", {}, "take"],
    ["sent here", "", "Gr", "Gr", {}, "upload"],
    ["sent there, while this device was away", "Gr", "", "Gr", {}, "take"],
    ["sent there, and more was typed here", "Green", "", "Gr", {}, "hold"],
    ["that stays here", "Green", "", "", { held: { text: "Green" } }, "hold"],
    ["until the user goes on", "Green!", "", "", { held: { text: "Green" } }, "upload"],
    ["sent here, and more was typed there", "", "Green", "Gr", {}, "take"],
    ["different texts", "Black", "Green", "", {}, "ask"],
    ["this one has all of the other", "Green tea", "Green", "", {}, "upload"],
    ["the answer was lost, and then it was sent here", "", "Gr", "", { tried: { text: "Gr" } }, "upload"],
    ["the answer was lost, and then it was sent there", "Gr", "", "", { tried: { text: "Gr" } }, "hold"],
    ["the upload was lost", "Gr", "", "", { tried: { text: "Gr" }, version: 2 }, "upload"],
  ])
    assert.equal(merge({ text: mine }, { text: theirs, version: 2 }, { content: { text: base }, version: 1, ...more }), want, name);
});

test("a search begins with the second letter", () => {
  for (const text of ["ke", "a b", "c#", "茶", "🎉", "чá", "42"]) assert.ok(isQuery(text), text);
  for (const text of ["", "k", " k ", '"k', "?!"]) assert.ok(!isQuery(text), text);
});

test("a channel name needs no space after Chinese text", () => {
  for (const [value, want] of [["see #tea", "tea"], ["请看#市场", "市场"], ["好，＃tea", "tea"], ["请按#"], ["问题#12"], ["C#x"]])
    assert.equal(begunChannel({ value, selectionEnd: value.length })?.query, want, value);
});
