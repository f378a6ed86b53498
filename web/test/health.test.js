import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

globalThis.navigator ??= { languages: ["en-GB"], language: "en-GB" };
const { copyTrouble, recommendations } = await import("../static/js/console/health.js");
const cases = JSON.parse(readFileSync(new URL("../../node/admin/testdata/advice.json", import.meta.url), "utf8"));

for (const { nodes, copies, silent, leader, console: want, remove = false } of cases) {
  test(`advice for copies on ${copies} of ${nodes}, silent "${silent}", leader "${leader}"`, () => {
    const replicas = [...copies].map((node) => ({ node, lag: 0, role: silent.includes(node) ? "unreachable" : "follower" }));
    const status = {
      nodes: [...nodes].map((node) => ({ node, state: "active", reachable: !silent.includes(node) })),
      groups: [{ group: 1, leader, replicas }],
      upgrade: {},
    };
    const [first] = recommendations({ status, series: {}, events: [], since: new Map() }, 0);
    assert.ok(want ? first.text.includes(want) : !first, first?.text);
    assert.equal(!!first?.remove, remove);
    assert.equal(copyTrouble(status).includes("missing"), !!silent);
  });
}

test("a replica that has waited long for its vote is reported", () => {
  const status = { nodes: [], groups: [], upgrade: {} };
  const titles = (now) => recommendations({ status, series: {}, events: [], since: new Map([["3 n2", 0]]) }, now).map(({ title }) => title);
  assert.deepEqual(titles(0), []);
  assert.deepEqual(titles(24 * 3600e3), ["The replica of group 3 on n2 does not catch up"]);
});
