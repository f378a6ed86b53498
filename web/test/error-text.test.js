import "./english.js";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { errorText, UserError } from "../static/js/i18n/error-text.js";

const unknown = "Something went wrong. Try again.";
const beforeLoading = [errorText({ code: "unavailable" }), errorText({ code: "forbidden", reason: "banned", message: "you are banned" })];
await import("../static/js/i18n/error-messages.js");

const read = (path) => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
const matches = (text, pattern) => [...text.matchAll(pattern)].map(([, name]) => name);

test("until the texts have loaded, only a connection failure has a text of its own", () => {
  assert.deepEqual(beforeLoading, ["Can't reach the server", unknown]);
});

test("every reason of the server has a complete text of its own", () => {
  const reasons = matches(read("chat/reason.go"), /Reason = "(\w+)"/g);
  assert.ok(reasons.includes("banned"));
  const args = { limit: 5, until: Date.UTC(2030, 0, 15), user: "ann", text: "word" };
  const texts = reasons.map((reason) => {
    const text = errorText({ code: "internal", reason, args });
    assert.notEqual(text, unknown, reason);
    assert.doesNotMatch(text, /^\w+\.\w+$|[{}]|undefined|NaN/, reason);
    return text;
  });
  assert.equal(new Set(texts).size, reasons.length);
});

test("every code that a user can act on has a text", () => {
  const [codes] = read("docs/reference/errors.md").split("## Reasons");
  const [, additional] = read("client/ts/README.md").split(/^### Additional error codes$([^]*?)(?=^#|(?![^]))/m);
  const all = matches(codes + additional, /^\| `(\w+)` \|/gm);
  assert.ok(all.includes("forbidden") && all.includes("no_keys"));
  const unexplained = all.filter((code) => errorText({ code, users: ["ann"] }) === unknown);
  assert.deepEqual(unexplained, ["internal", "predecessor_missing", "stale_key"]);
});

test("the reason takes precedence, and a missing or unknown reason falls back to the code", () => {
  assert.equal(errorText({ code: "forbidden", reason: "only_admins_post" }), "Only admins can post in this conversation.");
  assert.equal(errorText({ code: "forbidden" }), "You don't have permission to do this.");
  assert.equal(errorText({ code: "forbidden", reason: "from_a_later_release" }), "You don't have permission to do this.");
});

test("an English message is never shown", () => {
  for (const error of [new TypeError("Failed to fetch"), { code: "from_a_later_release", message: "details" }, "text", null, undefined]) {
    assert.equal(errorText(error), unknown);
  }
});

test("a UserError is shown as it is", () => {
  assert.equal(errorText(new UserError("Schon übersetzt")), "Schon übersetzt");
  assert.equal(errorText(new UserError("")), "");
});

test("arguments are formatted", () => {
  const text = (reason, args) => errorText({ code: "invalid", reason, args });
  assert.match(text("conversation_full", { limit: 10_000 }), /limit of 10,000. An admin can raise it/);
  assert.match(text("conversation_full", { limit: 500 }), /Groups can't be larger/);
  assert.match(text("conversation_full", { limit: 100_000 }), /can't be raised/);
  assert.equal(text("file_too_large", { limit: 25_000_000 }), "This file is too large. The limit is 25 MB.");
  assert.match(text("restricted", { until: new Date(2030, 0, 15, 9, 30).getTime() }), /until 15 Jan 2030, 09:30\.$/);
  assert.equal(text("rejected_by_app", { text: "No links, please." }), "No links, please.");
  assert.equal(text("rejected_by_app"), "This message was rejected by a content filter.");
});

test("users are shown by name if the caller knows the names", () => {
  const nameOf = (user) => ({ ann: "Ann Lee", bob: "Bob Roy" })[user];
  const deleted = { code: "forbidden", reason: "user_deleted", args: { user: "ann" } };
  assert.equal(errorText(deleted), "The account of ann has been deleted.");
  assert.equal(errorText(deleted, nameOf), "The account of Ann Lee has been deleted.");
  assert.equal(errorText({ code: "no_keys", users: ["ann", "bob"] }, nameOf), "Ann Lee and Bob Roy must sign in once before you can add them.");
});

test("a rate limit names the delay only if it is known", () => {
  const text = (retryAfter) => errorText({ code: "rate_limited", retryAfter });
  assert.equal(text(4200), "Too many requests. Try again in 5 seconds.");
  assert.equal(text(0), "Too many requests. Try again later.");
  assert.equal(text(30_000), "Too many requests. Try again later.");
});
