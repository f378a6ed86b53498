import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { begunName, EmojiNames } from "../static/js/emoji/shortcodes.js";

const read = (name) => readFileSync(new URL(`../static/${name}.txt`, import.meta.url), "utf8");

test("emoji are found in the user's language and in English", () => {
  for (const [language, queries] of Object.entries({
    de: { "Daumen hoch": "👍", käse: "🧀", Kaese: "🧀", fussball: "⚽", Österreich: "🇦🇹" },
    es: { "corazon rojo": "❤️", avión: "✈️", espana: "🇪🇸" },
    ar: { "قلب احمر": "❤️", القهوة: "☕", أَسَد: "🦁" },
    zh: { 咖啡: "☕", 赞: "👍", 熊猫: "🐼", 拇指: "👍" },
  })) {
    const names = new EmojiNames(read("emoji"), read(`emoji/${language}`));
    for (const [query, want] of Object.entries({ ...queries, tada: "🎉", "❤️": "❤️" })) {
      const first = names.find(query, []).slice(0, 4).map(({ sign }) => sign);
      assert.ok(first.includes(want), `${query} finds ${first}`);
    }
  }
});

test("a colon starts suggestions in any script", () => {
  for (const query of ["käse", "Käse", "قلب", "赞"]) assert.equal(begunName(`:${query}`, query.length + 1)?.query, query);
  assert.equal(begunName("好。:赞", 4)?.query, "赞");
  assert.equal(begunName("注意:赞", 4), null);
});
