import { readFileSync } from "node:fs";

/** Returns the contents of src/emoji/table.ts. The license of the data is part of the string, so that it survives minification. */
export function emojiTable() {
  const table = readFileSync(new URL("../../../internal/content/emoji/emoji.txt", import.meta.url), "utf8").replace(/[\\`]|\$\{/g, "\\$&");
  return `// Generated from internal/content/emoji/emoji.txt by \`make sdk\`. Do not edit.\nexport const table: string = \`${table}\`;\n`;
}
