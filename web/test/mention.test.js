import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { findMentions, mentionedEveryone, mentionedUsers, unmatchedMentions } from "../static/sdk/index.js";

const { people, always, known, everyone, unmatched } = JSON.parse(readFileSync(new URL("../../client/testdata/mentions.json", import.meta.url), "utf8"));
const found = (text, roster) => findMentions(text, roster).map(({ from, to, user }) => [text.slice(from, to), user]);

test("the vectors that the Go SDK has too", () => {
  for (const { text, want } of always) assert.deepEqual(found(text), want, text);
  for (const { text, want } of [...always, ...known]) assert.deepEqual(found(text, people), want, text);
  for (const { text, want } of unmatched) assert.deepEqual(unmatchedMentions(text, people).map(({ from, to }) => text.slice(from, to)), want);
  for (const { text, want, people: roster } of everyone) assert.equal(mentionedEveryone(text, roster) ?? "", want, text);
});

test("a message mentions each user once, and at most 50", () => {
  const users = Array.from({ length: 60 }, (_, i) => `u${i}`);
  assert.deepEqual(mentionedUsers(users.map((user) => `@${user} @${user}`).join(" ")), users.slice(0, 50));
});
