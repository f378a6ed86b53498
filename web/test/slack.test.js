import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { markdown } from "../static/js/messages/markdown.js";
import { outline } from "./outline.js";

const cases = JSON.parse(readFileSync(new URL("../../internal/content/slackmsg/testdata/rendered.json", import.meta.url), "utf8"));

test("the Markdown that the server writes for Slack messages renders as intended", () => {
  for (const { slack, markdown: text, rendered } of cases) {
    assert.equal(outline(markdown(text, () => [])).replaceAll("\u2060", ""), rendered, slack);
  }
});
