import "./english.js";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { copyTrouble, daysLeft, recommendations, tolerance, unreachableTitle, verdict } from "../static/js/console/health.js";

const cases = JSON.parse(readFileSync(new URL("../../node/admin/testdata/advice.json", import.meta.url), "utf8"));

for (const { nodes, copies, silent, outdated = "", diverged = "", leader, console: want, remove = false } of cases) {
  test(`advice for copies on ${copies} of ${nodes}, silent "${silent}", unusable "${outdated}${diverged}", leader "${leader}"`, () => {
    const running = (node) => (diverged.includes(node) ? "diverged" : "follower");
    const replicas = [...copies].map((node) => ({ node, lag: 0, role: silent.includes(node) ? "unreachable" : running(node) }));
    const status = {
      nodes: [...nodes].map((node) => ({ node, state: "active", reachable: !silent.includes(node), outdated: outdated.includes(node) })),
      groups: [{ group: 1, leader, replicas }],
      upgrade: {},
    };
    const [first] = recommendations({ status, series: {}, events: [], since: new Map() }, 0);
    assert.ok(want ? first.text.join(" ").includes(want) : !first, first?.text.join(" "));
    assert.equal(!!first?.remove, remove);
    assert.equal(copyTrouble(status).includes("missing"), !!(silent || diverged));
  });
}

test("a replica that has waited long for its vote is reported", () => {
  const status = { nodes: [], groups: [], upgrade: {} };
  const titles = (now) => recommendations({ status, series: {}, events: [], since: new Map([["3 n2", 0]]) }, now).map(({ title }) => title);
  assert.deepEqual(titles(0), []);
  assert.deepEqual(titles(24 * 3600e3), ["The replica of Raft group 3 on n2 is not catching up"]);
});

test("the verdict names the Raft groups that have no leader", () => {
  const groups = [0, 1, 2].map((group) => ({ group, leader: group === 1 ? "a" : "", replicas: [] }));
  const { title, text } = verdict({ health: "down", groups, nodes: [], reasons: [] });
  assert.equal(title, "Unavailable Raft groups: 2 and meta");
  assert.deepEqual(text, ["1 of 3 Raft groups is available."]);
});

test("the verdict keeps the server's English reason apart from the translated text", () => {
  const { text, reason } = verdict({ health: "degraded", groups: [], nodes: [], reasons: ["node b is unreachable"] });
  assert.deepEqual(text, ["Every Raft group has a leader."]);
  assert.equal(reason, "node b is unreachable");
});

test("the events tell for how long a node has been unreachable", () => {
  const events = [{ time: 1000, text: "cannot connect to a peer", facts: [["peer", "b"]] }];
  assert.equal(unreachableTitle("a", events, 2000), "a is unreachable");
  assert.equal(unreachableTitle("b", events, 2000), "b has just become unreachable");
  assert.equal(unreachableTitle("b", events, 200_000), "b has been unreachable for 3 minutes");
});

test("the console says which failures the cluster survives, and what to do about zones", () => {
  const status = (zones, survives) => ({
    nodes: zones.map((zone, i) => ({ node: `n${i}`, zone, reachable: true })),
    groups: [{ group: 0, leader: "n0", replicas: [] }],
    upgrade: {},
    survives: { nodes: 1, zones: [], critical_zones: [], misplaced_groups: [], ...survives },
  });
  const advice = (of) => recommendations({ status: of, series: {}, events: [], since: new Map() }, 0).map(({ text }) => text.join(" "));
  const misplaced = status(["a", "a", "b", "c"], { zones: ["b", "c"], critical_zones: ["a"], misplaced_groups: [0] });
  assert.deepEqual(tolerance(misplaced), [
    "The cluster survives the failure of any 1 node.",
    "It survives the loss of zone b or c.",
    "It would not survive the loss of zone a.",
  ]);
  assert.match(advice(misplaced).join(), /^Affected Raft groups: meta/);
  assert.match(advice(status(["a", "a", "b"], { zones: ["b"], critical_zones: ["a"] })).join(), /three zones/);
  assert.match(advice(status(["", "", ""], {})).join(), /every node a zone/);
  assert.deepEqual(advice(status(["a", "b", "c"], { zones: ["a", "b", "c"] })), []);
  assert.deepEqual(tolerance({}), []);
});

test("a shortened series predicts a full disk as the complete one does", () => {
  const nodes = [{ node: "a", free_bytes: [null, 120, 110, 100] }, { node: "b", free_bytes: [100], free_trend: { first: 120, last: 100, steps: 2 } }];
  const series = { step_ms: 12 * 3600e3, nodes: [...nodes, { node: "c", free_bytes: [null] }] };
  assert.deepEqual(["a", "b", "c", "d"].map((node) => daysLeft(node, series)), [5, 5, Infinity, Infinity]);
  assert.equal(daysLeft("a", undefined), Infinity);
});

test("many faults of one kind make one recommendation", () => {
  const nodes = Array.from({ length: 90 }, (_, i) => ({ node: `n${i}`, zone: "abc"[i % 3], state: "active", reachable: i % 3 < 2, disk_full: i % 3 === 1 }));
  const all = recommendations({ status: { nodes, groups: [], upgrade: {} }, series: {}, events: [], since: new Map() }, 0);
  assert.deepEqual(all.map(({ title }) => title), ["30 of 90 nodes are unreachable", "n1 rejects writes because its disk is full"]);
  assert.deepEqual([all[0].text[0], all[0].remove, all[1].text.at(-1)], ["Affected zones: c.", undefined, "Similar problems: 29."]);
});

test("a broken link, a slow disk and a slow node are named", () => {
  const nodes = [
    { node: "a", reachable: true, slow: "disk", slow_disk: true }, { node: "b", reachable: true, slow: "network" }, { node: "c", reachable: true },
  ];
  const status = { nodes, groups: [], upgrade: {}, broken_links: [{ from: "f", to: "a" }] };
  const titles = recommendations({ status, series: {}, events: [], since: new Map() }, 0).map(({ title }) => title);
  assert.deepEqual(titles, ["a has a slow disk", "The link between f and a is broken", "b is much slower than the other nodes"]);
});
