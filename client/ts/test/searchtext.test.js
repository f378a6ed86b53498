import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { resolveDates } from "../dist/dates.js";
import { search } from "../dist/sealed/search.js";
import { fold, searchableText } from "../dist/searchtext.js";

const file = process.env.CHATNODE_SEARCH_VECTORS ?? new URL("../../testdata/search.json", import.meta.url);
const vectors = JSON.parse(readFileSync(file, "utf8"));

test("folding and searchable text match the vectors that Go runs too", () => {
  for (const [text, want] of vectors.fold) assert.equal(fold(text), want, text);
  for (const { body, want, ...details } of vectors.searchable) assert.equal(searchableText(body, details), want);
});

test("a search of a private conversation finds file names", async () => {
  const entries = [{ type: "message", seq: 2, time: 1, text: "ket\u00adtle", title: JSON.stringify({ attachments: [{ name: "Søren.pdf" }] }) }];
  const found = async (text) => (await search(async () => ({ entries }), ["tea"], { text }, "ann")).hits.map((hit) => hit.text);
  assert.deepEqual(await found("soren"), ["ket\u00adtle\nSøren.pdf"]);
  assert.deepEqual(await found("kettle"), ["ket\u00adtle"]);
});

/** Runs a vector as internal/content/searchquery/query_test.go does. */
async function run({ query, body, prefix, languages, file, sender = "bob", conv = "team-7" }) {
  const title = file && JSON.stringify({ attachments: [{ name: "a.pdf" }] });
  const read = async () => ({ title: "Tea time", entries: [{ type: "message", seq: 2, time: Date.UTC(2027), sender, text: body, title }] });
  const highlighted = ({ text, marks }) => marks.reduceRight((s, { from, to }) => `${s.slice(0, from)}{${s.slice(from, to)}}${s.slice(to)}`, text);
  const found = search(read, [conv], { ...resolveDates(query, "UTC"), prefix, languages }, "ann");
  return found.then(({ hits }) => (hits.length ? highlighted(hits[0]) : "no match"), (error) => error.reason);
}

test("operators and word forms match the vectors that Go runs too", async () => {
  for (const vector of vectors.queries) assert.equal(await run(vector), vector.want, vector.query);
  for (const [languages, groups] of Object.entries(vectors.forms)) {
    for (const group of groups) for (const query of group) for (const body of group) assert.equal(await run({ query, body, languages }), `{${body}}`, query);
  }
});
