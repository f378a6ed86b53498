// Derives the cluster's health and the recommended actions from its status. Each `text` is a list of complete sentences.
import { locale, t } from "../i18n/translate.js";
import { count, listOf } from "../lib/format.js";
import { abridged, percent, span } from "./format.js";

const recovery = { setting: "cluster.abandon", command: "chatnode init --recover" };

const day = 864e5;
const soon = 14; // days of disk that are worth a word
export const farBehind = 1000; // entries
const versionsFor = day;
const catchesUpWithin = 5 * 6e4;
const alikeMax = 8; // recommendations of one kind; beyond that, only the first is shown

const allOf = (names) => listOf(abridged(names));
const anyOf = (names) => new Intl.ListFormat(locale, { type: "disjunction" }).format(abridged(names));
// "3, 6 and meta"
const groupList = (groups) => {
  const names = groups.filter((g) => g.group).map((g) => count(g.group));
  return allOf(names.length < groups.length ? [...names, "meta"] : names);
};

export const answers = (replica) => !["unreachable", "absent", "diverged"].includes(replica.role);
export const groupsOn = (node, { groups }) => groups.filter((g) => g.replicas.some((r) => r.node === node));
const nodesIn = (group, role) => group.replicas.filter((r) => r.role === role).map((r) => r.node);
const stoppedOf = (group) => [...nodesIn(group, "diverged"), ...nodesIn(group, "unreachable")];
// How many nodes have to come back before the group can choose a leader.
const needed = (group) => (group.leader ? 0 : stoppedOf(group).length - Math.floor((group.replicas.length - 1) / 2));
// A group without slots, as a new one, serves nobody.
const isLost = (g) => !g.leader && (!g.group || g.slots !== 0);
export const majorityLost = ({ groups }) => groups.some((g) => needed(g) > 0);

// Whether each group of conversations on a node has another node to go to.
export function replaceable(node, status) {
  const able = status.nodes.filter((n) => n.reachable && n.state === "active" && !n.disk_full);
  return groupsOn(node, status).every((g) => !g.group || able.some((n) => g.replicas.every((r) => r.node !== n.node)));
}

function stopped(lost, all) {
  if (lost.length === all.length) return t("consoleHealth.noWrites");
  if (lost.every((g) => !g.group)) return t("consoleHealth.noMembershipChanges");
  return t("consoleHealth.groupsUnavailable", { groups: groupList(lost) });
}

/**
 * Summarizes the cluster's health. `reason` is the server's English explanation, for a cause that the console does not recognize.
 * @returns {{level: string, short: string, title: string, text: string[], reason?: string}}
 */
export function verdict({ health, groups, nodes, reasons, survives, broken_links: links }) {
  const lost = groups.filter(isLost);
  if (lost.length) {
    const available = groups.length - lost.length;
    const summary = available ? t("consoleHealth.groupsAvailable", { count: available, total: groups.length }) : t("consoleHealth.noLeaders");
    return { level: "bad", short: t("consoleHealth.down"), title: stopped(lost, groups), text: [summary] };
  }
  const healthy = t("consoleHealth.healthy");
  if (health === "healthy") return { level: "ok", short: healthy, title: healthy, text: [t("consoleHealth.allReplicas")] };
  const degraded = { level: "warn", short: t("consoleHealth.degraded"), title: t("consoleHealth.degradedTitle") };
  const leaders = t("consoleHealth.allLeaders");
  const thin = groups.filter((g) => !g.replicas.every(answers)).length;
  if (thin) return { ...degraded, text: [leaders, t("consoleHealth.underReplicated", { count: thin, total: groups.length })] };
  if (nodes.some((n) => n.disk_full)) return { ...degraded, text: [leaders, t("consoleHealth.someDiskFull")] };
  if (survives?.misplaced_groups.length || links || nodes.some(({ slow }) => slow)) return { ...degraded, text: [leaders] }; // a recommendation explains it
  return { ...degraded, text: [leaders], reason: reasons[0] };
}

/** Says which further failures the cluster would survive. A cluster that is down does not report that. */
export function tolerance({ survives }) {
  if (!survives) return [];
  const { nodes, zones, critical_zones: critical } = survives;
  const text = [nodes ? t("consoleHealth.survivesNodes", { count: nodes }) : t("consoleHealth.survivesNoNode")];
  if (zones.length) text.push(t("consoleHealth.survivesZones", { zones: anyOf(zones) }));
  if (critical.length) text.push(t("consoleHealth.zonesCritical", { zones: anyOf(critical) }));
  return text;
}

// Follows addZones in node/admin/zones.go.
function zoneAdvice({ survives, nodes, groups }) {
  if (!survives) return [];
  const misplaced = groups.filter((g) => survives.misplaced_groups.includes(g.group));
  const title = t("consoleHealth.zoneRisk");
  if (misplaced.length) return [{ title, text: [t("consoleHealth.zoneRiskMoving", { groups: groupList(misplaced) })], groups: true }];
  if (nodes.length < 3 || nodes.some((n) => !n.reachable)) return [];
  const out = survives.critical_zones.length ? [{ title, text: [t("consoleHealth.zoneRiskAdvice")] }] : [];
  if (nodes.some((n) => !n.zone)) out.push({ title: t("consoleHealth.zoneMissing"), text: [t("consoleHealth.zoneMissingAdvice")] });
  return out;
}

// What is wrong with the copies, if anything. One that does not answer reports no lag.
export function copyTrouble({ groups }) {
  const copies = groups.flatMap((g) => g.replicas.map((r) => ({ ...r, group: g.group || "meta" })));
  const gone = copies.filter((r) => !answers(r));
  if (gone.length) return t("consoleHealth.replicasMissing", { count: gone.length, nodes: allOf([...new Set(gone.map((r) => r.node))]) });
  const [last] = copies.sort((a, b) => b.lag - a.lag);
  return last?.lag > farBehind ? t("consoleHealth.replicaLagging", { group: last.group, node: last.node, count: last.lag }) : "";
}

// When a node fell silent, as the logs of the others have it.
function silentSince(node, events) {
  let since;
  for (const event of events) {
    if (!event.facts.some(([name, value]) => name === "peer" && value === node)) continue;
    if (event.text !== "cannot connect to a peer" && event.text !== "the process of a peer has ended") break;
    since = event.time;
  }
  return since;
}

const seriesByNode = new WeakMap();

/** Returns one node's part of a response from the series route. */
export function seriesOf(node, series) {
  if (series && !seriesByNode.has(series)) seriesByNode.set(series, new Map(series.nodes.map((n) => [n.node, n])));
  return seriesByNode.get(series)?.get(node);
}

function trendOf(line = []) {
  const first = line.findIndex((v) => v !== null);
  const last = line.findLastIndex((v) => v !== null);
  return { first: line[first], last: line[last], steps: last - first };
}

// Days until a disk is full at the rate of the last day; Infinity while that cannot be told.
export function daysLeft(node, series) {
  const own = seriesOf(node, series);
  const { first, last, steps } = own?.free_trend ?? trendOf(own?.free_bytes);
  const hours = (steps * series?.step_ms) / 36e5;
  return hours >= 6 && first > last ? last / (((first - last) / hours) * 24) : Infinity;
}

// Returns the recommendation for each item, or only that for the first if there are many.
function alike(items, advise) {
  if (items.length <= alikeMax) return items.map(advise);
  const first = advise(items[0]);
  return [{ ...first, text: [...first.text, t("consoleHealth.moreAlike", { number: count(items.length - 1) })] }];
}

// Groups that lack the same nodes need the same.
function lostGroups({ groups, nodes }) {
  const outdated = new Set(nodes.filter((n) => n.outdated).map((n) => n.node));
  const silentOf = (group) => nodesIn(group, "unreachable").filter((node) => !outdated.has(node));
  const byNodes = new Map();
  for (const g of groups.filter(isLost)) {
    const key = `${needed(g)} ${silentOf(g)}`;
    byNodes.set(key, [...(byNodes.get(key) ?? []), g]);
  }
  return alike([...byNodes.values()], (all) => {
    const silent = silentOf(all[0]);
    const least = needed(all[0]);
    if (least > silent.length) {
      const unusable = stoppedOf(all[0]).filter((node) => !silent.includes(node));
      const advice = t("consoleHealth.recoverUnusable", { nodes: listOf(unusable), ...recovery });
      return { level: "bad", title: stopped(all, groups), text: [advice], open: unusable[0] };
    }
    const start = least === 1
      ? t("consoleHealth.startOne", { nodes: anyOf(silent) })
      : t("consoleHealth.startSeveral", { needed: least, nodes: listOf(silent) });
    const unreachable = t("consoleHealth.replicasUnreachable", { count: silent.length, total: all[0].replicas.length });
    const text = least > 0 ? [unreachable, start, t("consoleHealth.recover", recovery)] : [t("consoleHealth.electing")];
    return { level: "bad", title: stopped(all, groups), text, open: silent[0] };
  });
}

/** Says for how long a node has been unreachable, if the events tell. */
export function unreachableTitle(node, events, now) {
  const since = silentSince(node, events);
  if (!since) return t("consoleHealth.unreachable", { node });
  return now - since < 6e4 ? t("consoleHealth.justUnreachable", { node }) : t("consoleHealth.unreachableFor", { node, duration: span(now - since) });
}

function silentNode(node, status, events, now) {
  const here = groupsOn(node, status);
  const title = unreachableTitle(node, events, now);
  const affected = here.length ? t("consoleHealth.affectedGroups", { groups: groupList(here) }) : t("consoleHealth.noAffectedGroups");
  const text = [affected, t("consoleHealth.start", { node })];
  if (majorityLost(status)) return { title, text, open: node }; // joining and removing need a quorum
  const remove = replaceable(node, status) && node;
  text.push(remove ? t("consoleHealth.removeIfLost", { node }) : t("consoleHealth.replaceIfLost", { node }));
  return { title, text, open: node, remove };
}

// Many nodes rarely fail independently, so this names their zones and does not offer to remove them.
function silentNodes(silent, { nodes, groups }) {
  const zones = [...new Set(silent.map((n) => n.zone))].filter(Boolean).sort();
  const affected = groups.filter((g) => nodesIn(g, "unreachable").length);
  const text = [
    zones.length && t("consoleHealth.affectedZones", { zones: allOf(zones) }),
    affected.length && t("consoleHealth.affectedGroups", { groups: groupList(affected) }),
    t("consoleHealth.commonCause"),
  ];
  return { title: t("consoleHealth.manyUnreachable", { part: silent.length, total: nodes.length }), text: text.filter(Boolean) };
}

function nodeAdvice(status, events, now) {
  const diverged = new Set(status.groups.flatMap((g) => nodesIn(g, "diverged")));
  const isUnusable = (n) => n.outdated || diverged.has(n.node);
  const unusable = alike(status.nodes.filter(isUnusable), ({ node }) => {
    const replace = majorityLost(status) ? [] : [t("consoleHealth.unusableReplace", { node })];
    return { title: t("consoleHealth.unusable", { node }), text: [...replace, t("consoleHealth.unusableKeep")], open: node };
  });
  const down = status.nodes.filter((n) => !n.reachable && n.state !== "leaving" && !isUnusable(n));
  const silent = down.length > alikeMax ? [silentNodes(down, status)] : down.map(({ node }) => silentNode(node, status, events, now));
  const full = alike(status.nodes.filter((n) => n.disk_full), ({ node }) =>
    ({ title: t("consoleHealth.diskFull", { node }), text: [t("consoleHealth.diskFullAdvice")], open: node }));
  const slow = alike(status.nodes.filter((n) => n.slow), ({ node, slow_disk: disk }) => disk
    ? { title: t("consoleHealth.diskSlow", { node }), text: [t("consoleHealth.diskSlowAdvice")], open: node }
    : { title: t("consoleHealth.nodeSlow", { node }), text: [t("consoleHealth.nodeSlowAdvice")], open: node });
  const links = alike(status.broken_links ?? [], ({ from, to }) =>
    ({ title: t("consoleHealth.linkBroken", { from, to }), text: [t("consoleHealth.linkBrokenAdvice")], open: to }));
  const position = ({ open }) => status.nodes.findIndex((n) => n.node === open);
  return [...unusable, ...silent, ...full, ...slow, ...links].sort((a, b) => position(a) - position(b));
}

function slotAdvice(slots) {
  const out = (slots?.hot ?? []).map(({ slot, group, rate, share }) => ({
    title: t("consoleHealth.hotSlot", { slot: String(slot), share: percent(share) }),
    text: [t("consoleHealth.hotSlotEffect", { rate, group })],
    groups: true,
  }));
  if (slots?.paused) out.push({ title: t("consoleHealth.movesPaused"), text: [t("consoleHealth.movesPausedEffect")], groups: true });
  if (slots?.uneven) out.push({ title: t("consoleHealth.uneven"), text: [t("consoleHealth.unevenAdvice")], groups: true });
  return out;
}

// Each has title and text, and may offer to open a node or the groups, to remove a node, or to finish an upgrade.
export function recommendations({ status, series, events, since }, now) {
  const { nodes, upgrade } = status;
  /** @type {{title: string, text: string[], level?: string, open?: string, groups?: boolean, remove?: string, upgrade?: number}[]} */
  const out = lostGroups(status);
  out.push(...nodeAdvice(status, events, now));
  const stuck = [...since].filter(([, first]) => now - first > catchesUpWithin).map(([replica]) => replica.split(" "));
  out.push(...alike(stuck, ([group, node]) =>
    ({ title: t("consoleHealth.notCatchingUp", { group, node }), text: [t("consoleHealth.checkEvents")], open: node })));
  const filling = nodes.filter((n) => !n.disk_full).map(({ node }) => ({ node, days: daysLeft(node, series[24]) })).filter(({ days }) => days < soon);
  if (filling.length > alikeMax) filling.sort((a, b) => a.days - b.days);
  out.push(...alike(filling, ({ node, days }) => ({
    title: t("consoleHealth.diskFilling", { node, count: Math.max(1, Math.round(days)) }),
    text: [t("consoleHealth.diskFillingAdvice")],
    open: node,
  })));
  if (nodes.length === 2) out.push({ title: t("consoleHealth.twoNodes"), text: [t("consoleHealth.twoNodesAdvice")] });
  const versions = [...new Set(nodes.filter((n) => n.reachable).map((n) => n.version))];
  if (versions.length > 1 && nodes.every((n) => !n.reachable || n.uptime_ms > versionsFor)) {
    out.push({
      title: t("consoleHealth.mixedVersions"),
      text: [t("consoleHealth.mixedVersionsAdvice", { versions: listOf(versions.sort()) })],
    });
  }
  if ([...nodes, ...(status.frontends ?? [])].some((p) => p.email?.error))
    out.push({ title: t("consoleEmail.failing"), text: [t("consoleEmail.failingAdvice")] });
  out.push(...zoneAdvice(status), ...slotAdvice(status.slots));
  if (upgrade.to && !upgrade.missing.length) {
    out.push({
      level: "new",
      title: t("consoleHealth.upgradePending"),
      text: [t("consoleHealth.upgradePendingAdvice")],
      upgrade: upgrade.to,
    });
  }
  return out;
}
