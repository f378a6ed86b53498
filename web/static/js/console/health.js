// What the numbers mean: the verdict, and what is to be done, the worst first.
import { count, plural } from "../lib/format.js";

const day = 864e5;
const soon = 14; // days of disk that are worth a word
const farBehind = 1000; // entries
const versionsFor = day;
const catchesUpWithin = 5 * 6e4;

/** @param {Intl.ListFormatType} type */
const list = (words, type = "conjunction") => new Intl.ListFormat("en-GB", { type }).format(words);
// "Groups 3, 6 and meta"
const numbers = (groups) => {
  const names = groups.filter((g) => g.group).map((g) => String(g.group));
  if (names.length < groups.length) names.push("meta");
  return `${names.length === 1 ? "Group" : "Groups"} ${list(names)}`;
};

export const answers = (replica) => replica.role !== "unreachable" && replica.role !== "absent";
export const groupsOn = (node, { groups }) => groups.filter((g) => g.replicas.some((r) => r.node === node));
const silentOf = (group) => group.replicas.filter((r) => r.role === "unreachable").map((r) => r.node);
// How many nodes have to come back before the group can choose a leader.
const needed = (group) => (group.leader ? 0 : silentOf(group).length - Math.floor((group.replicas.length - 1) / 2));
// A group without slots, as a new one, serves nobody.
const isLost = (g) => !g.leader && (!g.group || g.slots !== 0);
export const majorityLost = ({ groups }) => groups.some((g) => needed(g) > 0);

// Whether each group of conversations on a node has another node to go to.
export function replaceable(node, status) {
  const able = status.nodes.filter((n) => n.reachable && n.state === "active" && !n.disk_full);
  return groupsOn(node, status).every((g) => !g.group || able.some((n) => g.replicas.every((r) => r.node !== n.node)));
}

function stopped(lost, all) {
  if (lost.length === all.length) return "Nobody can write";
  if (lost.every((g) => !g.group)) return "Nodes cannot join or leave";
  return `${numbers(lost)} ${lost.length === 1 ? "takes" : "take"} no messages`;
}

export function verdict({ health, groups, nodes, reasons }) {
  const lost = groups.filter(isLost);
  if (lost.length) {
    const text = lost.length === groups.length ? "No group has a leader." : `${groups.length - lost.length} of ${groups.length} groups serve as usual.`;
    return { level: "bad", short: "Down", title: stopped(lost, groups), text };
  }
  if (health === "healthy") return { level: "ok", short: "Healthy", title: "Healthy", text: "Every Raft group has all its replicas." };
  const thin = groups.filter((g) => !g.replicas.every(answers)).length;
  const text = thin
    ? `Every group has a leader. ${thin} of ${groups.length} ${thin === 1 ? "lacks" : "lack"} a replica.`
    : `Every group has a leader, but ${nodes.some((n) => n.disk_full) ? "a disk is full" : reasons[0]}.`;
  return { level: "warn", short: "Degraded", title: "Degraded, and serving", text };
}

// What is wrong with the copies, if anything. One that does not answer reports no lag.
export function copyTrouble({ groups }) {
  const copies = groups.flatMap((g) => g.replicas.map((r) => ({ ...r, group: g.group || "meta" })));
  const gone = copies.filter((r) => !answers(r));
  if (gone.length) return `${plural(gone.length, "replica")} missing on ${list(new Set(gone.map((r) => r.node)))}`;
  const [last] = copies.sort((a, b) => b.lag - a.lag);
  return last?.lag > farBehind ? `Group ${last.group} on ${last.node} is ${count(last.lag)} behind` : "";
}

// When a node fell silent, as the logs of the others have it.
export function silentSince(node, events) {
  let since;
  for (const event of events) {
    if (!event.facts.some(([name, value]) => name === "peer" && value === node)) continue;
    if (event.text !== "cannot connect to a peer" && event.text !== "the process of a peer has ended") break;
    since = event.time;
  }
  return since;
}

export function span(ms) {
  const minutes = Math.max(1, Math.floor(ms / 6e4));
  if (minutes < 120) return plural(minutes, "minute");
  return minutes < 2880 ? plural(Math.floor(minutes / 60), "hour") : plural(Math.floor(minutes / 1440), "day");
}

// Days until a disk is full at the rate of the last day; Infinity while that cannot be told.
export function daysLeft(node, series) {
  const line = series?.nodes.find((n) => n.node === node)?.free_bytes ?? [];
  const first = line.findIndex((v) => v !== null);
  const last = line.findLastIndex((v) => v !== null);
  const hours = ((last - first) * series?.step_ms) / 36e5;
  const lost = line[first] - line[last];
  if (first < 0 || hours < 6 || lost <= 0) return Infinity;
  return line[last] / ((lost / hours) * 24);
}

const lostForGood = "Only if their disks are lost for good, make a new cluster of what is left, with chatnode recover.";

// Groups that lack the same nodes need the same.
function lostGroups(groups) {
  const byNodes = new Map();
  for (const g of groups.filter(isLost)) {
    const key = `${needed(g)} ${silentOf(g)}`;
    byNodes.set(key, [...(byNodes.get(key) ?? []), g]);
  }
  return [...byNodes.values()].map((all) => {
    const silent = silentOf(all[0]);
    const least = needed(all[0]);
    const start = least === 1 ? list(silent, "disjunction") : `${least} of ${list(silent)}`;
    const text = least > 0
      ? `${silent.length} of ${all[0].replicas.length} replicas don’t answer. Start ${start}: then all goes on, and nothing is lost. ${lostForGood}`
      : "The replicas are electing a leader. That takes a moment; if it stays so, the events say why.";
    return { level: "bad", title: stopped(all, groups), text, open: silent[0] };
  });
}

export function silence(since, now) {
  if (!since) return "does not answer";
  return now - since < 6e4 ? "has just stopped answering" : `has not answered for ${span(now - since)}`;
}

function silentNode(node, status, events, now) {
  const since = silentSince(node, events);
  const here = groupsOn(node, status);
  const title = `${node} ${silence(since, now)}`;
  const text = here.length
    ? `${numbers(here)} ${here.length === 1 ? "lacks" : "lack"} its replica.`
    : "No Raft group has a replica there.";
  if (majorityLost(status)) return { title, text: `${text} Start ${node}.`, open: node }; // joining and removing need a quorum
  const remove = replaceable(node, status) && node;
  const otherwise = `If it is gone for good: ${remove ? "" : "add another node, then "}remove ${node}.`;
  return { title, text: `${text} Start ${node}. ${otherwise}`, open: node, remove };
}

// A node of an older version says nothing of slots.
function slotAdvice(slots) {
  const out = (slots?.hot ?? []).map(({ slot, group, rate, share }) => ({
    title: `Slot ${slot} takes ${Math.round(share * 100)} % of all commands`,
    text: `Its ${count(rate)} a second may delay the other conversations of group ${group}.`,
    groups: true,
  }));
  if (slots?.paused) out.push({ title: "Moves of slots are paused", text: "Nothing moves until they are resumed.", groups: true });
  if (slots?.uneven) out.push({ title: "The groups differ in load or size", text: "A balancing makes them even.", groups: true });
  return out;
}

// Each has title and text, and may offer to open a node or the groups, to remove a node, or to finish an upgrade.
export function recommendations({ status, series, events, since }, now) {
  const { nodes, groups, upgrade } = status;
  /** @type {{title: string, text: string, level?: string, open?: string, groups?: boolean, remove?: string, upgrade?: number}[]} */
  const out = lostGroups(groups);
  for (const { node, state, reachable, disk_full: full } of nodes) {
    if (!reachable && state !== "leaving") out.push(silentNode(node, status, events, now));
    if (full)
      out.push({
        title: `${node} takes no messages: its disk is full`,
        text: "Make room on it. Reading goes on, and other nodes can lead its groups.",
        open: node,
      });
  }
  for (const [replica, first] of since) {
    const [group, node] = replica.split(" ");
    if (now - first > catchesUpWithin)
      out.push({
        title: `The replica of group ${group} on ${node} does not catch up`,
        text: "The events of that node say why.",
        open: node,
      });
  }
  for (const { node, disk_full: full } of nodes) {
    const days = full ? Infinity : daysLeft(node, series[24]);
    if (days < soon)
      out.push({
        title: `${node} runs out of disk in about ${plural(Math.max(1, Math.round(days)), "day")}`,
        text: "So it goes if it fills as in the last hours. Make room, or move it to a larger disk.",
        open: node,
      });
  }
  if (nodes.length === 2) out.push({ title: "Two nodes do not survive the loss of one", text: "Add a third node." });
  const versions = [...new Set(nodes.filter((n) => n.reachable).map((n) => n.version))];
  if (versions.length > 1 && nodes.every((n) => !n.reachable || n.uptime_ms > versionsFor)) {
    out.push({
      title: "The nodes run different versions",
      text: `${list(versions.sort())} for more than a day. Bring all to the same one.`,
    });
  }
  out.push(...slotAdvice(status.slots));
  if (upgrade.to && !upgrade.missing.length) {
    out.push({
      level: "new",
      title: "The upgrade is not finished",
      text: "New features wait for it. There is no way back to the older version after it.",
      upgrade: upgrade.to,
    });
  }
  return out;
}
