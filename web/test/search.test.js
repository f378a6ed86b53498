import "./english.js";
import assert from "node:assert/strict";
import { test } from "node:test";
import { resolveNames } from "../static/sdk/search/displayed-names.js";
import { finished } from "../static/sdk/search/operators.js";
import { rank } from "../static/js/search/ranking.js";
import { says } from "../static/js/search/use-search.js";

test("only an operator that is still being typed is held back", () => {
  for (const end of ["in:", "-in:#", 'in:"', "from:@", "has:li", "after:202", "before:2026-03-0"]) assert.equal(finished(`tea ${end}`), "tea ");
  for (const text of ["in: tea", "has:li ", "has:cake", "has:link", "after:2026", '"log in:', "login:"]) assert.equal(finished(text), text);
});

test("the switcher prefers a person to a group that lists them, and an exact name to both", () => {
  const results = [
    { names: ["Bob Stone, Amy Reed"] }, { names: ["Milestones"] }, { names: ["Bob Stone", "u17"], person: true, unfamiliar: true },
    { names: ["design-reviews"] }, { names: ["Desi Gnome", "design.lead"], person: true }, { names: ["Design"] },
  ];
  const first = (query) => [...results].sort((a, b) => rank(query, a) - rank(query, b))[0].names[0];
  for (const query of ["Bob Stone", "bob", "stone", "@u17", "stone bob"]) assert.equal(first(query), "Bob Stone", query);
  assert.ok(rank("Bob Stone", results[2]) < rank("Bob Stone", { names: ["Bob Stone"] }));
  assert.equal(first("#design"), "Design");
  assert.equal(first("design rev"), "design-reviews");
  assert.equal(first("bob amy"), "Bob Stone, Amy Reed");
});

test("displayed names in from: and in: become IDs", async () => {
  const people = [{ id: "u1", names: ["Priya Raman"] }, { id: "u2", names: ["Priya Shah"] }, { id: "shah", names: ["Zoë"] }];
  const places = [{ id: "x1", title: "Tea time" }, { id: "x2", title: "Tea" }, { id: "d~me~u1", title: "Priya Raman", direct: true }];
  const resolve = (query) => resolveNames(query, { people: async () => people, places });
  for (const [query, text] of Object.entries({
    "from:Priya invoice": "from:u1 from:u2 invoice", "from:@priya raman invoice ": "from:u1 invoice ", 'a -from:"Priya Shah" b': "a -from:u2 b",
    "from:shah": "from:shah", "from:zoe": "from:shah", "from:me in:@me": "from:me in:@me", "in:@Raman a": "in:@u1 a",
    "in:Tea time pot": 'in:"x1" pot', 'in:"Tea" time': 'in:"x2" time', "in:#tea -time": 'in:"x2" -time', "in:Priya a": 'in:"d~me~u1" a',
    '"from:Priya a"': '"from:Priya a"',
  })) assert.deepEqual(await resolve(query), { text, unknown: undefined, ambiguous: undefined }, query);
  assert.deepEqual((await resolve("from:Pryia a")).unknown, { name: "Pryia", person: true });
  assert.deepEqual((await resolve("in:#coffee a")).unknown, { name: "coffee", person: false });
  people.push(..."abcd".split("").map((id) => ({ id, names: [`Priya ${id}`] })));
  assert.equal((await resolve("from:Priya")).ambiguous, "Priya");
});

test("only a complete search says that there are no results", () => {
  assert.equal(says({ hits: [] }), "No results");
  for (const reason of [{ stale: true }, { partial: true }, { before: "cursor" }, { error: "Offline" }, { explanation: "Nobody" }])
    assert.notEqual(says({ hits: [], ...reason }), "No results");
  assert.match(says({ hits: [{}], partial: true }), /can't be searched/);
});
