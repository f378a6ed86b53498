import "./english.js";
import assert from "node:assert/strict";
import { test } from "node:test";
import { finished, usesOperators } from "../static/js/search/operators.js";
import { rank } from "../static/js/search/ranking.js";

test("only an operator that is still being typed is held back", () => {
  for (const end of ["in:", "-in:#", 'in:"', "from:@", "has:li", "after:202", "before:2026-03-0"]) assert.equal(finished(`tea ${end}`), "tea ");
  for (const text of ["in: tea", "has:li ", "has:cake", "has:link", "after:2026", '"log in:', "login:"]) assert.equal(finished(text), text);
});

test("queries that an older server would misread are recognized", () => {
  for (const text of ["tea -pot", "IN:tea", "has:file", "from:me", '-"a b"']) assert.ok(usesOperators(text), text);
  for (const text of ["sign-up --force", "from:mei", '"a -b in:c"', "https://example.org 10:30"]) assert.ok(!usesOperators(text), text);
});

test("the switcher prefers a person to a group that lists them, and an exact name to both", () => {
  const results = [
    { names: ["Bob Stone, Amy Reed"] }, { names: ["Milestones"] }, { names: ["Bob Stone", "u17"], person: true, unfamiliar: true },
    { names: ["design-reviews"] }, { names: ["Desi Gnome", "design.lead"], person: true }, { names: ["Design"] },
  ];
  const first = (query) => [...results].sort((a, b) => rank(query, a) - rank(query, b))[0].names[0];
  for (const query of ["Bob Stone", "bob", "stone", "@u17", "stone bob"]) assert.equal(first(query), "Bob Stone", query);
  assert.equal(first("#design"), "Design");
  assert.equal(first("design rev"), "design-reviews");
  assert.equal(first("bob amy"), "Bob Stone, Amy Reed");
});
