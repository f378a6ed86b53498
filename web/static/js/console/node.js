import { html } from "../ui/view.js";
import { count, plural } from "../lib/format.js";
import { Drain, Remove, Transfer } from "./action-dialogs.js";
import { action, Card, facts, groupName, size, stateOf, styled, table } from "./components.js";
import { Events } from "./events.js";
import { answers, majorityLost, replaceable, silence, silentSince, span } from "./health.js";

const command = (text) => html`<p class="cmd"><code class="mono">chatnode ${text}</code></p>`;

function goneForGood({ node, state }, { status, access }, ask) {
  if (majorityLost(status)) {
    return html`<p>Nothing can be removed without a majority. Bring other nodes back first: a disk from a dead machine is enough.
      If too few are left, restore the last backup as a new cluster.</p>${command("restore --help")}`;
  }
  if (state === "leaving") return html`<p>It is being removed.</p>`;
  const { peer } = status.nodes.find((n) => n.reachable) ?? {};
  const first = replaceable(node, status)
    ? html`<p>Remove it. Other nodes have room for its replicas.</p>`
    : html`<p>First add a node under a new name, to take its replicas. Then remove ${node}.</p>${command(`join --peer ${peer} …`)}`;
  return [first, command(`remove ${node}`), access.may("operate") && action("Remove…", () => ask(Remove, { node }))];
}

function Trouble({ node: n, cluster, ask }) {
  if (!n.reachable) {
    return html`<section class="note warn"><p><b>It ${silence(silentSince(n.node, cluster.events), Date.now())}.</b></p></section>
      <div class="charts ways"><${Card} title="It can come back"><p>Start ${n.node} with its data directory: it catches up by itself.
          If it is running, check that the others reach it at ${n.peer}.</p>${command("start --data-dir …")}</>
        <${Card} title="It is gone for good">${goneForGood(n, cluster, ask)}</></div>`;
  }
  if (n.disk_full) {
    return html`<section class="note warn"><p><b>Only ${size(n.free_bytes)} are free.</b> The groups that it leads take no
      messages; reading goes on. Free some space, or transfer their leadership.</p></section>`;
  }
  return null;
}

export function Node({ cluster, id, ask }) {
  const { status, events } = cluster;
  const n = status.nodes.find((one) => one.node === id);
  if (!n)
    return html`<h1>${id}</h1><p>This is no node of the cluster, or not any more. <a href="/console">Overview</a></p>`;
  const operates = cluster.access.may("operate");
  const others = operates && status.nodes.length > 1 && !majorityLost(status); // else nobody can take over
  const here = status.groups.flatMap((g) => g.replicas.filter((r) => r.node === id).map((r) => ({ ...g, own: r })));
  const groups = table(here, [
    ["Group", groupName],
    ["Role", (g) => (g.leader === id ? "Leads" : !answers(g.own) ? "Unknown" : g.leader ? "Follows" : "Has no leader")],
    ["Behind", (g) => (answers(g.own) ? count(g.own.lag) : "–"), "r"],
    ["Size", (g) => size(g.own.bytes || g.bytes), "r"],
    ["", (g) => operates && g.leader === id && g.replicas.length > 1 && action("Transfer leadership…", () => ask(Transfer, { group: g })), "r"],
  ]);
  const about = facts({
    Zone: n.zone || "–",
    "Clients dial": styled("mono", n.client),
    "Nodes dial": styled("mono", n.peer),
    Version: n.version || "–",
    "Up for": n.reachable ? span(n.uptime_ms) : "–",
    "Free disk": n.reachable ? size(n.free_bytes) : "–",
    "Raft logs": n.reachable ? size(n.log_bytes) : "–",
  });
  return html`<header class="titled"><h1>${id}</h1>${stateOf(n)}<span class="grow"></span>
      ${others && id === status.from && action(n.draining ? "Undrain…" : "Drain…", () => ask(Drain, { node: id, off: !!n.draining }), "")}
      ${others && n.reachable && n.state !== "leaving" && action("Remove…", () => ask(Remove, { node: id }), "bad")}</header>
    <${Trouble} node=${n} cluster=${cluster} ask=${ask} />
    <div class="pair"><${Card} title="${plural(here.length, "group")} here">${groups}</><${Card} title="Details">${about}</></div>
    <${Card} title="What its log says"><${Events} hidden=${cluster.access.viewOnly} events=${events.filter((e) => e.node === id).slice(0, 20)} /></>`;
}
