import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { count } from "../lib/format.js";
import { Icon } from "../ui/icons.js";
import { Remove, Upgrade } from "./action-dialogs.js";
import { action, begin, Card, english, fitsGrid, ltr, newest, nodeLink, nodeURL, Placement, sentences, stateOf, styled } from "./components.js";
import { abridged, minuteOf, percent, short, size } from "./format.js";
import { copyTrouble, daysLeft, recommendations, seriesOf, tolerance, verdict } from "./health.js";
import { LongTable, ofProcesses } from "./long-table.js";
import { progress } from "./moves.js";
import { Webhooks } from "./webhooks.js";

const width = 160;
const height = 32;
const stepsLeast = 12;

// A reason from the server can name thousands of nodes.
const shortenLists = (text) => text.replace(/[^\s,;:]+(?:, [^\s,;:]+)+/g, (list) => abridged(list.split(", ")).join(", "));

// A line without axes. A gap stays a gap.
function Spark({ line: whole, warn }) {
  const line = whole.length ? whole.slice(begin([whole], stepsLeast)) : whole;
  const known = line.filter((v) => v !== null);
  if (known.length < 2) return html`<span class="spark"></span>`;
  const [low, high] = [Math.min(...known), Math.max(...known)];
  const x = (i) => ((i * width) / (line.length - 1)).toFixed(1);
  const y = (v) => (height - 3 - ((v - low) / (high - low || 1)) * (height - 6)).toFixed(1);
  const d = line.map((v, i) => (v === null ? "" : `${line[i - 1] == null ? "M" : "L"}${x(i)} ${y(v)}`)).join("");
  return html`<svg class="spark ${warn ? "warn" : ""}" viewBox="0 0 ${width} ${height}" preserveAspectRatio="none" aria-hidden="true"><path d=${d} /></svg>`;
}

const Figure = ({ label, value, note, line = [], warn, href }) =>
  html`<a class="fig" href=${href}><span class="soft">${label}</span><b class="num">${value}</b>
  <${Spark} line=${line} warn=${warn} /><span class=${warn ? "warnt" : "soft"}>${note}</span></a>`;

// The highest value of the last hour, and when.
function peak(series, name) {
  const line = series?.all[name] ?? [];
  const high = Math.max(...line.filter((v) => v !== null));
  if (!Number.isFinite(high)) return t("consoleMetrics.noData");
  const at = series.end_ms - (line.length - 1 - line.lastIndexOf(high)) * series.step_ms;
  return t("consoleMetrics.peak", { value: short(high), time: minuteOf(at) });
}

function Figures({ cluster: { status, series } }) {
  const hour = series[1];
  const traffic = (label, name) => html`<${Figure} label=${label} value=${short(newest(hour?.all[name]))}
    note=${peak(hour, name)} line=${hour?.all[name]} href="/console/traffic" />`;
  const up = status.nodes.filter((n) => n.reachable);
  const fullest = up.reduce((a, b) => (b.free_bytes < a.free_bytes ? b : a), up[0]);
  const days = daysLeft(fullest?.node, series[24]);
  const changes = hour?.all.elections.reduce((sum, n) => (n === null ? sum : sum + n), null);
  const trouble = copyTrouble(status);
  const diskNote = fullest && (days < 14 ? t("consoleMetrics.daysLeft", { node: fullest.node, count: Math.round(days) }) : ltr(fullest.node));
  return html`<section class="figs" aria-label=${t("consoleMetrics.lastHour")}>
    ${traffic(t("consoleMetrics.appends"), "appends")}${traffic(t("consoleMetrics.commitLatency"), "commit_ms")}
    ${traffic(t("consoleMetrics.clients"), "clients")}
    <${Figure} label=${t("consoleMetrics.leaderChanges")} value=${short(changes)} note=${trouble || t("consoleHealth.noLag")} warn=${trouble}
      line=${hour?.all.elections} href="/console/groups" />
    <${Figure} label=${t("consoleMetrics.lowestFreeDisk")} value=${fullest ? size(fullest.free_bytes) : "–"} note=${diskNote}
      warn=${fullest?.disk_full || days < 14} line=${hour?.all.free_bytes} href=${fullest && nodeURL(fullest.node)} />
  </section>`;
}

function nodes({ status, series }) {
  const ifUp = (show) => (n) => (n.reachable ? show(n) : "–");
  const latest = (name) => ifUp(({ node }) => short(newest(seriesOf(node, series[1])?.[name])));
  const columns = [
    [t("consoleNodes.node"), nodeLink],
    [t("console.status"), stateOf],
    [t("consoleNodes.leaderships"), ifUp((n) => t("console.partOfTotal", { part: n.leads, total: n.replicas })), "r"],
    [t("consoleMetrics.appends"), latest("appends"), "r lo"],
    [t("consoleMetrics.p99"), latest("commit_ms"), "r lo"],
    [t("consoleMetrics.clients"), latest("clients"), "r lo"],
    [t("consoleNodes.freeDisk"), ifUp((n) => styled(n.disk_full && "warnt", size(n.free_bytes))), "r"],
  ];
  return html`<${LongTable} ...${ofProcesses} rows=${status.nodes} columns=${columns} dimmed=${(n) => !n.reachable} />`;
}

function Zones({ status }) {
  const zones = new Map();
  const zoneOf = ({ zone }) => zones.get(zone) ?? zones.set(zone, { zone, nodes: 0, down: 0, leads: 0, frontends: 0, free: Infinity }).get(zone);
  for (const n of status.nodes) {
    const z = zoneOf(n);
    z.nodes++;
    z.leads += n.leads;
    if (n.reachable) z.free = Math.min(z.free, n.free_bytes);
    else z.down++;
  }
  for (const f of status.frontends ?? []) zoneOf(f).frontends++;
  const columns = [
    [t("consoleNodes.zone"), (z) => ltr(z.zone || "–")],
    [t("consoleNodes.nodes"), (z) => count(z.nodes), "r"],
    [t("consoleNodes.unreachable"), (z) => styled(z.down > 0 && "badt", count(z.down)), "r"],
    [t("consoleNodes.leaderships"), (z) => count(z.leads), "r"],
    [t("consoleNodes.frontends"), (z) => count(z.frontends), "r lo"],
    [t("consoleMetrics.lowestFreeDisk"), (z) => (z.down < z.nodes ? size(z.free) : "–"), "r lo"],
  ];
  return html`<${Card} title=${t("consoleNodes.zones")}><${LongTable} rows=${[...zones.keys()].sort().map((zone) => zones.get(zone))} columns=${columns}
    label=${t("consoleNodes.zone")} terms=${(z) => [z.zone]} faults=${(z) => [z.down]} /></>`;
}

function frontends(all) {
  const columns = [
    [t("consoleNodes.frontend"), (f) => ltr(f.id)],
    [t("console.status"), stateOf],
    [t("consoleMetrics.clients"), (f) => t("console.partOfTotal", { part: f.connections, total: f.limit }), "r"],
    [t("consoleMetrics.load"), (f) => percent(f.load), "r"],
  ];
  return html`<${LongTable} ...${ofProcesses} rows=${all} columns=${columns} />`;
}

export function Overview({ cluster, ask }) {
  const { status } = cluster;
  const { level, title, text, reason } = verdict(status);
  const things = recommendations(cluster, Date.now());
  const operates = cluster.access.may("operate");
  const grid = fitsGrid(status);
  const item = (advice) => html`<li class=${advice.level}><${Icon} name=${advice.level === "new" ? "up" : "alert"} />
    <div class="grow"><b>${advice.title}</b><p class="soft">${sentences(advice.text)}</p></div>
    <span class="doit">${advice.open && html`<a class="btn s" href=${nodeURL(advice.open)}>${t("consoleHealth.openNode", { node: advice.open })}</a>`}
      ${advice.groups && html`<a class="btn s" href="/console/groups">${t("consoleHealth.openGroups")}</a>`}
      ${operates && advice.remove && action(t("console.removeAction"), () => ask(Remove, { node: advice.remove }))}
      ${operates && advice.upgrade && action(t("consoleHealth.finalizeAction"), () => ask(Upgrade, { level: advice.upgrade }), "")}</span></li>`;
  return html`<section class="verdict ${level}"><h1>${title}</h1>
      <p>${sentences(text)}${reason && html` ${english(shortenLists(reason))}`}
        ${status.slots?.done === false && html` <a href="/console/groups">${progress(status.slots)}</a>`}</p>
      ${status.survives && html`<p>${sentences(tolerance(status))}</p>`}</section>
    ${things.length > 0 && html`<section class="todo" aria-label=${t("consoleHealth.recommendations")}>
      <h2>${t("consoleHealth.recommendations")}</h2><ul>${things.map(item)}</ul></section>`}
    <${Figures} cluster=${cluster} />
    <div class=${grid && "pair"}><div class="stack">${!grid && html`<${Zones} status=${status} />`}
      <${Card} title=${t("consoleNodes.nodes")}>${nodes(cluster)}</>
      ${status.webhooks && html`<${Webhooks} webhooks=${status.webhooks} />`}
      ${status.frontends?.length > 0 && html`<${Card} title=${t("consoleNodes.frontends")}>${frontends(status.frontends)}</>`}</div>
      ${grid && html`<${Placement} status=${status} />`}</div>`;
}
