// Writes emoji.txt from the npm package emojibase-data:
//
//	npm pack emojibase-data && tar xzf emojibase-data-*.tgz && node internal/content/emoji/update.mjs package
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const versionMax = 15; // of Unicode's emoji: many devices draw newer ones as empty boxes
const columnsMax = 150;
const components = 2; // the group of skin tones and hair, which are no emoji by themselves

const read = (name) => readFileSync(join(process.argv[2], name), "utf8");
const json = (name) => JSON.parse(read(name));
const shortcodes = ["github", "iamcal"].map((set) => json(`en/shortcodes/${set}.json`)); // the second one is Slack's
const fallback = json("en/shortcodes/emojibase.json");
const taken = new Set();

function lineOf({ hexcode, emoji, type, label, tags = [] }) {
  const known = shortcodes.flatMap((set) => set[hexcode] ?? []);
  const names = [...new Set(known.length ? known : [fallback[hexcode]].flat())].filter((name) => /^[a-z\d_+-]+$/.test(name) && !taken.has(name));
  if (!names.length) return [];
  for (const name of names) taken.add(name);
  // Keyboards leave the variation selector out where the character is drawn as an emoji anyway.
  const sign = type === 1 && !hexcode.includes("-") ? emoji.replace("\ufe0f", "") : emoji;
  const inNames = names.join("_").split(/[_-]/);
  const words = [...new Set([label, ...tags].join(" ").toLowerCase().match(/[\p{L}\d]{2,}/gu))].filter((word) => !inNames.includes(word));
  const line = () => [sign, names.join(" "), words.join(" ")].join("\t").trimEnd();
  while (line().length > columnsMax && words.length) words.pop();
  return [line()];
}

const all = json("en/data.json").filter(({ version }) => version <= versionMax).sort((a, b) => a.order - b.order);
const groups = json("en/messages.json").groups.filter(({ order }) => order !== components);
const credit = `Emoji, their names, and more words to find them by, with tabs between. Written by update.mjs: do not edit.

From emojibase-data ${json("package.json").version}, https://emojibase.dev. Its words come from the Unicode CLDR, copyright Unicode, Inc.,
under the Unicode License, https://www.unicode.org/license.txt; its names from GitHub and from iamcal/emoji-data.

${read("LICENSE").trim()}`;
const lines = [
  ...credit.split("\n").map((line) => `// ${line}`.trimEnd()),
  ...groups.flatMap(({ message, order }) => [
    `= ${message[0].toUpperCase()}${message.slice(1)}`,
    ...all.filter(({ group }) => group === order).flatMap(lineOf),
  ]),
];
writeFileSync(new URL("emoji.txt", import.meta.url), `${lines.join("\n")}\n`);
