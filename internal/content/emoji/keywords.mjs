// Writes the emoji keywords of each language of the web client, from the npm package cldr-annotations-full:
//
//	npm pack cldr-annotations-full && tar xzf cldr-annotations-full-*.tgz && node internal/content/emoji/keywords.mjs package
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const columnsMax = 150;

const read = (name) => readFileSync(join(process.argv[2], name), "utf8");
const here = (path) => new URL(path, import.meta.url);
const signs = readFileSync(here("emoji.txt"), "utf8").match(/^\S+(?=\t)/gm);
const credit = `Emoji, their names, and more words to find them by, with tabs between. Written by internal/content/emoji/keywords.mjs: do not edit.

From the Unicode CLDR ${JSON.parse(read("package.json")).version}, https://cldr.unicode.org.

${read("LICENSE").trim()}`;

for (const file of readdirSync(here("../../../web/locales")).filter((name) => name.endsWith(".json") && name !== "en.json")) {
  const language = file.replace(".json", "");
  const { annotations } = JSON.parse(read(`annotations/${language}/annotations.json`)).annotations;
  const regions = new Intl.DisplayNames(language, { type: "region" }); // the annotations omit the flags of countries
  const country = (sign) => /^\p{RI}{2}$/u.test(sign) && regions.of(sign.replace(/./gu, (half) => String.fromCharCode(half.codePointAt(0) - 0x1f1a5)));
  const lines = signs.flatMap((sign) => {
    const { tts: [label] = [country(sign)], default: keywords = [] } = annotations[sign.replaceAll("\ufe0f", "")] ?? {};
    if (!label) return [];
    const words = [...new Set(keywords.join(" ").toLowerCase().match(/[\p{L}\p{M}\d]+/gu))].filter((word) => !label.toLowerCase().split(" ").includes(word));
    const line = () => [sign, label, words.join(" ")].join("\t").trimEnd();
    while (line().length > columnsMax && words.length) words.pop();
    return line();
  });
  writeFileSync(here(`../../../web/static/emoji/${language}.txt`), [...credit.split("\n").map((line) => `// ${line}`.trimEnd()), ...lines, ""].join("\n"));
}
