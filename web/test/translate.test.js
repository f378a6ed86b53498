// These tests call t() and rich() as the bundle does: with the English text in place of the message ID.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { loadLanguage } from "../static/js/i18n/load.js";
import { catalog, keyOf, locale, rich, setCatalog, t } from "../static/js/i18n/translate.js";

const replies = "{count} reply|{count} replies";

/** @param {string} language @param {object} translations keyed by their English text */
function use(language, translations = {}) {
  const messages = Object.fromEntries(Object.entries(translations).map(([english, text]) => [keyOf(english), text]));
  setCatalog({ language, dir: language === "ar" ? "rtl" : "ltr", messages }, language);
}

const repliesFor = (...counts) => counts.map((count) => t(replies, { count }));

test("keys match those that Go computes", () => {
  const vectors = JSON.parse(readFileSync(new URL("../locales/testdata/keys.json", import.meta.url), "utf8"));
  for (const [message, key] of Object.entries(vectors)) assert.equal(keyOf(message), key, message);
});

test("the count selects the plural form of the language", () => {
  use("en");
  assert.deepEqual(repliesFor(0, 1, 2, 1200), ["0 replies", "1 reply", "2 replies", "1,200 replies"]);
  use("ar", { [replies]: { zero: "zero", one: "one", two: "two", few: "few", many: "many", other: "other" } });
  assert.deepEqual(repliesFor(0, 1, 2, 3, 11, 100), ["zero", "one", "two", "few", "many", "other"]);
  use("zh", { [replies]: { other: "{count} 条回复" } });
  assert.deepEqual(repliesFor(1, 2), ["1 条回复", "2 条回复"]);
});

test("a form that the catalog lacks falls back to the form other", () => {
  use("es", { [replies]: { one: "una respuesta", other: "{count} respuestas" } });
  assert.deepEqual(repliesFor(1e6), ["1.000.000 respuestas"]);
});

test("an untranslated message is English, with English plural rules", () => {
  use("ru"); // Russian has the form `one` for 21
  assert.deepEqual(repliesFor(1, 21), ["1 reply", "21 replies"]);
  use("zh"); // Chinese has no form `one`
  assert.deepEqual(repliesFor(1), ["1 reply"]);
});

test("equal English texts have separate translations, and never show their context", () => {
  use("de", { Open: "Öffnen", "Open||2": "Offen" });
  assert.deepEqual([t("Open"), t("Open||2"), t("Open||3"), t(`${replies}|2`, { count: 2 })], ["Öffnen", "Offen", "Open", "2 replies"]);
});

test("numbers are formatted for the locale, and strings are not", () => {
  use("de");
  assert.equal(t("{size} on port {port}", { size: 7400.5, port: "7400" }), "7.400,5 on port 7400");
});

test("a translation may reorder tags and elements", () => {
  const [english, key] = ["Press {key} to <b>search {name}</b>", { element: "kbd" }];
  use("de", { [english]: "<b>{name} suchen</b> mit {key}" });
  const pieces = rich(english, { key, name: "Tee", b: (content) => ({ bold: content.join("") }) });
  assert.deepEqual(pieces.filter(Boolean), [{ bold: "Tee suchen" }, " mit ", key]);
});

test("values that look like placeholders, markup or plural forms stay text", () => {
  use("en");
  for (const name of ["{other}", "{{other}}", "<b>x</b>", "$& $1", "a|b"]) {
    const values = { name, other: "wrong", b: (content) => `[${content.join("")}]` };
    assert.equal(t("{name} and <b>{name}</b>", values), `${name} and [${name}]`);
  }
});

test("values are isolated wherever they could reorder the sentence", () => {
  use("en");
  assert.equal(t("{name} left", { name: "Ann" }), "Ann left");
  for (const name of ["ليلى", "דוד", "Ann\u202e"]) assert.equal(t("{name} left", { name }), `\u2068${name}\u2069 left`);
  use("ar", { "{name} left": "غادر {name}" });
  assert.equal(t("{name} left", { name: "Ann" }), "غادر \u2068Ann\u2069");
});

test("the language is English if its catalog cannot be downloaded", async () => {
  Object.defineProperty(globalThis, "navigator", { value: { languages: ["de-AT"] }, configurable: true });
  const german = JSON.stringify({ language: "de", dir: "ltr", messages: { [keyOf("Open")]: "Öffnen" } });
  const failures = [async () => new Response("404 page not found", { status: 404 }), async () => Response.json({ code: "unavailable" }, { status: 503 })];
  for (const failure of [...failures, () => Promise.reject(new TypeError("offline"))]) {
    await loadLanguage("de", async () => new Response(german));
    assert.deepEqual([catalog.language, locale, t("Open")], ["de", "de-AT", "Öffnen"]);
    await loadLanguage("de", failure);
    assert.deepEqual([catalog.language, locale, t("Open")], ["en", "en-GB", "Open"]);
  }
});
