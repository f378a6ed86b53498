import assert from "node:assert/strict";
import { test } from "node:test";
import { tokenize } from "../static/js/messages/tokenize.js";

const colored = (code, language) => tokenize(code, language)?.filter(({ kind }) => kind).map(({ kind, text }) => `${kind} ${text}`);

test("a language is known by its name or its file extension", () => {
  for (const language of ["python", "py", "Python"]) assert.deepEqual(colored('return "<b>"', language), ["keyword return", 'string "<b>"']);
  assert.deepEqual(colored("-old\n+new\n same", "diff"), ["diff-remove -old", "diff-add +new"]);
});

test("comments and strings hide what is inside them, and end where the language ends them", () => {
  assert.deepEqual(colored('if x == "// no" { // return', "go"), ["keyword if", 'string "// no"', "comment // return"]);
  assert.deepEqual(colored("fn f<'a>(c: &'a str) { 'x' }", "rust"), ["keyword fn", "string 'x'"]);
  assert.deepEqual(colored("echo ${#list} it's --for # done", "sh"), ["comment # done"]);
  assert.deepEqual(colored('"open\nreturn', "js"), ['string "open', "keyword return"]);
  assert.deepEqual(colored("SELECT 'from' -- where", "sql"), ["keyword SELECT", "string 'from'", "comment -- where"]);
  assert.deepEqual(colored('{"a": "b"}', "json"), ['property "a"', 'string "b"']);
});

test("unknown languages and very long code stay plain", () => {
  for (const language of ["klingon", "text", "constructor", "__proto__"]) assert.equal(tokenize("return 1", language), null);
  assert.equal(tokenize("x = 1\n".repeat(5000), "python"), null);
});

test("unfinished and repetitive code keeps its text", () => {
  for (const language of ["js", "go", "rust", "java", "py", "sh", "sql", "json", "yaml", "css", "html", "diff"]) {
    for (const piece of ["<a ", "/*", '"\\', "`${", "[(", "\r\n", "\n\n ", "😀م"]) {
      const code = piece.repeat(2000);
      assert.equal(tokenize(code, language).map(({ text }) => text).join(""), code);
    }
  }
});
