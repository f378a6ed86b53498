import { html } from "../ui/view.js";
import { count } from "../lib/format.js";
import { Icon } from "../ui/icons.js";
import { Remove, Upgrade } from "./action-dialogs.js";
import { action, begin, Card, minuteOf, newest, nodeURL, Placement, short, size, stateOf, styled, table } from "./components.js";
import { copyTrouble, daysLeft, recommendations, verdict } from "./health.js";
import { progress } from "./moves.js";
import { Webhooks } from "./webhooks.js";

const width = 160;
const height = 32;
const stepsLeast = 12;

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

const Figure = ({ label, value, unit, note, line = [], warn, href }) =>
  html`<a class="fig" href=${href}><span class="soft">${label}</span><b class="num">${value}${unit && value !== "–" && html`<small>${unit}</small>`}</b>
  <${Spark} line=${line} warn=${warn} /><span class=${warn ? "warnt" : "soft"}>${note}</span></a>`;

// The highest value of the last hour, and when.
function peak(series, name, unit) {
  const line = series?.all[name] ?? [];
  const high = Math.max(...line.filter((v) => v !== null));
  if (!Number.isFinite(high)) return "No values yet";
  const at = series.end_ms - (line.length - 1 - line.lastIndexOf(high)) * series.step_ms;
  return `at most ${short(high)}${unit} at ${minuteOf(at)}`;
}

function Figures({ cluster: { status, series } }) {
  const hour = series[1];
  const traffic = (label, name, unit) => html`<${Figure} label=${label} value=${short(newest(hour?.all[name]))} unit=${unit.trim()}
    note=${peak(hour, name, unit)} line=${hour?.all[name]} href="/console/traffic" />`;
  const up = status.nodes.filter((n) => n.reachable);
  const fullest = up.reduce((a, b) => (b.free_bytes < a.free_bytes ? b : a), up[0]);
  const days = daysLeft(fullest?.node, series[24]);
  const changes = hour?.all.elections.reduce((sum, n) => (n === null ? sum : sum + n), null);
  const trouble = copyTrouble(status);
  const [free, unit] = fullest ? size(fullest.free_bytes).split(" ") : ["–"];
  return html`<section class="figs" aria-label="The last hour">
    ${traffic("Appends", "appends", "/s")}${traffic("Commit, p99", "commit_ms", " ms")}${traffic("Clients", "clients", "")}
    <${Figure} label="Leader changes" value=${short(changes)} note=${trouble || "No replica is far behind"} warn=${trouble}
      line=${hour?.all.elections} href="/console/groups" />
    <${Figure} label="Least free disk" value=${free} unit=${unit} note=${[fullest?.node, days < 14 && `, about ${Math.round(days)} days left`]}
      warn=${fullest?.disk_full || days < 14} line=${hour?.all.free_bytes} href=${fullest && nodeURL(fullest.node)} />
  </section>`;
}

function nodes({ status, series }) {
  const ifUp = (show) => (n) => (n.reachable ? show(n) : "–");
  const latest = (name) => ifUp(({ node }) => short(newest(series[1]?.nodes.find((n) => n.node === node)?.[name])));
  return table(status.nodes, [
    ["Node", (n) => html`<a href=${nodeURL(n.node)}>${n.node}</a>`],
    ["State", stateOf],
    ["Leads", ifUp((n) => `${n.leads} of ${n.replicas}`), "r"],
    ["Appends/s", latest("appends"), "r lo"],
    ["p99, ms", latest("commit_ms"), "r lo"],
    ["Clients", latest("clients"), "r lo"],
    ["Free", ifUp((n) => styled(n.disk_full && "warnt", size(n.free_bytes))), "r"],
  ], (n) => !n.reachable);
}

const frontends = (all) =>
  table(all, [
    ["Front-end", (f) => f.id],
    ["State", stateOf],
    ["Clients", (f) => `${count(f.connections)} of ${count(f.limit)}`, "r"],
    ["Load", (f) => `${Math.round(f.load * 100)} %`, "r"],
  ]);

export function Overview({ cluster, ask }) {
  const { status } = cluster;
  const { level, title, text } = verdict(status);
  const things = recommendations(cluster, Date.now());
  const operates = cluster.access.may("operate");
  const item = (t) => html`<li class=${t.level}><${Icon} name=${t.level === "new" ? "up" : "alert"} />
    <div class="grow"><b>${t.title}</b><p class="soft">${t.text}</p></div>
    <span class="doit">${t.open && html`<a class="btn s" href=${nodeURL(t.open)}>Open ${t.open}</a>`}
      ${t.groups && html`<a class="btn s" href="/console/groups">Open Raft groups</a>`}
      ${operates && t.remove && action("Remove…", () => ask(Remove, { node: t.remove }))}
      ${operates && t.upgrade && action("Finish…", () => ask(Upgrade, { level: t.upgrade }), "")}</span></li>`;
  return html`<section class="verdict ${level}"><h1>${title}</h1>
      <p>${text} ${status.slots?.done === false && html`<a href="/console/groups">${progress(status.slots)}</a>`}</p></section>
    ${things.length > 0 && html`<section class="todo" aria-label="To do now"><h2>To do now</h2><ul>${things.map(item)}</ul></section>`}
    <${Figures} cluster=${cluster} />
    <div class="pair"><div class="stack"><${Card} title="Nodes">${nodes(cluster)}</>
      ${status.webhooks && html`<${Webhooks} webhooks=${status.webhooks} />`}
      ${status.frontends?.length > 0 && html`<${Card} title="Front-ends">${frontends(status.frontends)}</>`}</div>
      <${Placement} status=${status} /></div>`;
}
