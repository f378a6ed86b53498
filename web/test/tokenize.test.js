import assert from "node:assert/strict";
import { test } from "node:test";
import { tokenize } from "../dist/js/messages/tokenize.js"; // the bundle, which needs no npm package

const colored = (code, language) => tokenize(code, language)?.filter(({ kind }) => kind).map(({ kind, text }) => `${kind} ${text}`);

test("a language is known by its name or its file extension", () => {
  for (const language of ["python", "py", "Python"]) assert.deepEqual(colored('return "<b>"', language), ["keyword return", 'string "<b>"']);
  assert.deepEqual(colored("-old\n+new\n same", "diff"), ["diff-remove -old", "diff-add +new"]);
});

test("unknown languages and very long code stay plain", () => {
  for (const language of ["klingon", "text", "constructor", "__proto__"]) assert.equal(tokenize("return 1", language), null);
  assert.equal(tokenize("x = 1\n".repeat(5000), "python"), null);
});

test("unfinished and repetitive code keeps its text", () => {
  for (const language of ["js", "html", "css", "markdown", "yaml", "sh", "rust"]) {
    for (const piece of ["<a ", "/*", '"\\', "`${", "[(", "\r\n", "\n\n ", "😀م"]) {
      const code = piece.repeat(2000);
      assert.equal(tokenize(code, language)?.map(({ text }) => text).join("") ?? code, code);
    }
  }
});
