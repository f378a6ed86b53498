import assert from "node:assert/strict";
import { test } from "node:test";
import { mentionsOf } from "../static/sdk/compose/audience.js";
import { groupHints } from "../static/sdk/compose/group-hints.js";
import { mentionHints } from "../static/sdk/compose/hints.js";
import { suggestMentions } from "../static/sdk/compose/suggestions.js";
import { privateID } from "../static/sdk/index.js";
import { highlightsOf } from "../static/sdk/messages/highlight.js";
import { candidates } from "../static/sdk/search/people.js";

const handles = [...Array.from({ length: 998 }, (_, i) => `eu${i}-support`), "bob", "support"];
const groups = new Map(handles.map((handle) => [handle, { handle, name: "", member_count: 70, member: true }]));
const info = { kind: "channel", role: "writer", member_count: 2, members: [{ user: "ann" }, { user: "bob" }] };
const audience = { conv: "tea", me: "ann", info, entries: [], groups, profile: () => ({ name: "Support Smith" }) };

test("a handle wins over a first name, and a member's ID over a handle", () => {
  assert.deepEqual(mentionsOf("@Support, @nobody and `@eu1-support`", audience), ["support"]);
  const suggest = (query) => suggestMentions(query, audience, { senders: [], found: [], wordsOf: (user) => `${user} Support` });
  assert.deepEqual([suggest("support")[0].key, suggest("support").length], ["support", 8]);
  assert.deepEqual(suggest("bob").map(({ user }) => user), ["bob"]);
});

test("only a user group that the message mentioned is highlighted", () => {
  const context = { me: "ann", members: new Set(["ann", "bob"]), complete: false, groups, person: (user) => ({ user }), name: String };
  const marks = highlightsOf("@SUPPORT @eu1-support @bob", { mentions: ["SUPPORT", "bob"] }, context);
  assert.deepEqual(marks.map(({ name, me }) => [name, me]), [["support", true], ["bob", false]]);
});

test("a deleted user group is no person, also where the members are unknown", () => {
  const context = { me: "ann", members: new Set(), complete: false, person: (user) => ({ user }), name: String, unknown: (user) => user === "gone" };
  assert.deepEqual(highlightsOf("@gone @bob", { mentions: ["gone", "bob"] }, context).map(({ name }) => name), ["bob"]);
});

test("the sender learns who is absent, or that too many would be notified", () => {
  const hintsFor = (count) =>
    groupHints({ text: "@support" }, audience, { get: () => ({ present_count: count, absent: [..."abcdef"], absent_count: 20 }) }, String);
  assert.deepEqual(hintsFor(50).hints[1].names, [..."abcde", "+15"]);
  assert.deepEqual(hintsFor(51).hints, [{ kind: "groupRestricted", mention: "@support" }]);
});

test("the sender learns that a user group has nobody to notify, also after sending and in an edit", () => {
  const empty = { get: () => ({ present_count: 0, absent: [], absent_count: 0 }) };
  for (const writing of [{ text: "@support" }, { text: "@support", edit: {} }, { text: "", sent: { text: "@support", mentions: ["support"] } }]) {
    assert.deepEqual(groupHints(writing, audience, empty, String).hints, [{ kind: "notifiesGroup", mention: "@support", count: 0 }]);
  }
});

test("an encrypted draft causes no lookup until it is sent", () => {
  const question = (writing) => groupHints(writing, { ...audience, conv: privateID("ann", "bob") }, new Map(), String).unknown;
  assert.equal(question({ text: "@support" }), undefined);
  assert.ok(question({ text: "", sent: { text: "@support", mentions: ["support"] } }));
});

test("a guest's unknown words are mentioned without a warning, except under encryption", () => {
  const guest = { ...audience, groups: new Map(), groupsHidden: true };
  assert.deepEqual(mentionsOf("@support", guest), ["support"]);
  assert.deepEqual(mentionHints({ text: "@support" }, guest, new Map()), { hints: [], unknown: undefined });
  assert.deepEqual(mentionsOf("@support", { ...guest, conv: privateID("ann", "bob") }), []);
});

test("a picker offers a handle only if a user has that ID", () => {
  const people = { known: () => ["support"], label: String, handle: String, disabled: () => false, unknown: () => false };
  for (const text of ["support", "@Support"]) assert.deepEqual(candidates(people, text, [], [], groups), []);
  assert.deepEqual(candidates(people, "bob", ["bob"], [], groups), ["bob"]);
});
