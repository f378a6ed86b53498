import "./english.js";
import assert from "node:assert/strict";
import { test } from "node:test";
import { localeFor } from "../static/js/i18n/load.js";
import { catalog, setCatalog } from "../static/js/i18n/translate.js";

// format.js caches its formats, so each locale gets its own copy of the module.
function formatsFor(language, preferred) {
  setCatalog(catalog, localeFor(language, preferred));
  return import(`../static/js/lib/format.js?${language},${preferred}`);
}

const afternoon = () => new Date(2020, 11, 24, 15, 5).getTime();

test("the locale is the language of the catalog, with the region that the browser names for it", () => {
  const cases = [
    ["de", ["de-AT", "en-US"], "de-AT"],
    ["de", ["fr-FR", "de-CH", "de-DE"], "de-CH"],
    ["de", ["en-US"], "de"],
    ["es", ["es-419"], "es-419"],
    ["zh", ["zh-Hans-CN"], "zh-Hans-CN"],
    ["ar", ["ar-EG-u-nu-latn"], "ar-EG"],
    ["pt-BR", ["en-US"], "pt-BR"],
    ["en", ["en-US@posix"], "en-US"],
    ["en", [], "en-GB"],
  ];
  for (const [language, preferred, expected] of cases) assert.equal(localeFor(language, preferred), expected, `${language} for ${preferred}`);
});

test("in English, the browser's first language decides on the clock and the order of a date", async () => {
  for (const first of ["de-DE", "fr", "zh-Hans-CN", "en-GB", "C"]) {
    const { clock, shortTime } = await formatsFor("en", [first, "en-US", "en"]);
    assert.deepEqual([clock(afternoon()), shortTime(afternoon())], ["15:05", "24 Dec 2020"], first);
  }
  assert.equal((await formatsFor("en", ["en-US@posix"])).shortTime(afternoon()), "Dec 24, 2020");
});

test("dates, numbers, lists and durations follow the chosen language", async () => {
  const { count, listOf, shortTime, spanName } = await formatsFor("de", ["en-US"]);
  assert.equal(shortTime(afternoon()), "24. Dez. 2020");
  assert.equal(count(12345), "12.345");
  assert.equal(listOf(["Ann", "Bob", "Cas"]), "Ann, Bob und Cas");
  assert.deepEqual([spanName(36e5), spanName(30 * 864e5), spanName(1500)], ["1 Stunde", "30 Tage", "2 Sekunden"]);
});

test("times follow the device into another zone, and old ones have their year", async () => {
  const { clock, since } = await formatsFor("en", ["de"]);
  for (const zone of ["Asia/Tokyo", "America/Lima"]) {
    process.env.TZ = zone;
    assert.equal(clock(afternoon()), "15:05");
  }
  assert.match(since(afternoon()), /2020/);
});
