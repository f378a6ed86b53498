import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { count } from "../lib/format.js";
import { Drain, Remove, Transfer } from "./action-dialogs.js";
import { action, Card, commandLine, facts, groupName, ltr, stateOf, styled } from "./components.js";
import { Events } from "./events.js";
import { size, span } from "./format.js";
import { answers, majorityLost, replaceable, unreachableTitle } from "./health.js";
import { LongTable, ofGroups } from "./long-table.js";

const command = (text) => html`<p class="cmd">${commandLine(text)}</p>`;

function adviceIfLost({ node, state }, { status, access }, ask) {
  if (majorityLost(status))
    return html`<p>${t("consoleNodes.lostWithoutQuorum", { setting: "cluster.abandon" })}</p>${command("init --recover --dry-run")}`;
  if (state === "leaving") return html`<p>${t("consoleNodes.beingRemoved")}</p>`;
  const first = replaceable(node, status)
    ? html`<p>${t("consoleNodes.removeAdvice")}</p>`
    : html`<p>${t("consoleNodes.replaceAdvice", { node })}</p>${command("nodes add … --host …")}`;
  return [first, command(`nodes remove ${node}`), access.may("operate") && action(t("console.removeAction"), () => ask(Remove, { node }))];
}

function Trouble({ node: n, cluster, ask }) {
  if (!n.reachable) {
    return html`<section class="note warn"><p><b>${unreachableTitle(n.node, cluster.events, Date.now())}</b></p></section>
      <div class="charts ways"><${Card} title=${t("consoleNodes.recoverable")}>
          <p>${t("consoleNodes.restartAdvice", { node: n.node, address: n.peer })}</p>${command("start --data-dir …")}</>
        <${Card} title=${t("consoleNodes.lost")}>${adviceIfLost(n, cluster, ask)}</></div>`;
  }
  if (n.disk_full) {
    return html`<section class="note warn"><p><b>${t("consoleNodes.lowDisk", { size: size(n.free_bytes) })}</b></p>
      <p>${t("consoleNodes.lowDiskAdvice")}</p></section>`;
  }
  return null;
}

function roleIn({ leader, own }) {
  if (leader === own.node) return t("consoleGroups.leader");
  if (!answers(own)) return t("console.unknown");
  return leader ? t("consoleGroups.follower") : t("consoleGroups.noLeader");
}

export function Node({ cluster, id, ask }) {
  const { status, events } = cluster;
  const n = status.nodes.find((one) => one.node === id);
  if (!n) return html`<h1>${ltr(id)}</h1><p>${t("consoleNodes.notFound")} <a href="/console/overview">${t("console.overview")}</a></p>`;
  const operates = cluster.access.may("operate");
  const others = operates && status.nodes.length > 1 && !majorityLost(status); // else nobody can take over
  const here = status.groups.flatMap((g) => g.replicas.filter((r) => r.node === id).map((r) => ({ ...g, own: r })));
  const columns = [
    [t("consoleGroups.group"), groupName],
    [t("console.role"), roleIn],
    [t("consoleGroups.lag"), (g) => (answers(g.own) ? count(g.own.lag) : "–"), "r"],
    [t("console.size"), (g) => size(g.own.bytes || g.bytes), "r"],
    ["", (g) => operates && g.leader === id && g.replicas.length > 1 && action(t("consoleGroups.transferAction"), () => ask(Transfer, { group: g })), "r"],
  ];
  const groups = html`<${LongTable} key=${id} ...${ofGroups} rows=${here} columns=${columns} />`;
  const about = facts([
    [t("consoleNodes.zone"), ltr(n.zone || "–")],
    [t("consoleNodes.clientAddress"), styled("mono", ltr(n.client))],
    [t("consoleNodes.peerAddress"), styled("mono", ltr(n.peer))],
    [t("consoleNodes.version"), ltr(n.version || "–")],
    [t("consoleNodes.uptime"), n.reachable ? span(n.uptime_ms) : "–"],
    [t("consoleNodes.freeDisk"), n.reachable ? size(n.free_bytes) : "–"],
    [t("consoleNodes.raftLogs"), n.reachable ? size(n.log_bytes) : "–"],
  ]);
  return html`<header class="titled"><h1>${ltr(id)}</h1>${stateOf(n)}<span class="grow"></span>
      ${others && id === status.from &&
        action(n.draining ? t("consoleNodes.undrainAction") : t("consoleNodes.drainAction"), () => ask(Drain, { node: id, off: !!n.draining }), "")}
      ${others && n.reachable && n.state !== "leaving" && action(t("console.removeAction"), () => ask(Remove, { node: id }), "bad")}</header>
    <${Trouble} node=${n} cluster=${cluster} ask=${ask} />
    <div class="pair"><${Card} title=${t("consoleNodes.groupCount", { count: here.length })}>${groups}</>
      <${Card} title=${t("console.details")}>${about}</></div>
    <${Card} title=${t("consoleNodes.recentEvents")}>
      <${Events} hidden=${cluster.access.viewOnly} events=${events.filter((e) => e.node === id).slice(0, 20)} /></>`;
}
