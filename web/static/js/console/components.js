// What several pages of the console show.
import { html } from "../ui/view.js";
import { count } from "../lib/format.js";
import { Icon } from "../ui/icons.js";
import { answers } from "./health.js";

// As in logs: all 24 hours.
export const dateOf = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium" }).format;
export const minuteOf = new Intl.DateTimeFormat("en-GB", { timeStyle: "short" }).format;
export const secondOf = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" }).format;

const gib = 2 ** 30;
const tenth = new Intl.NumberFormat("en-GB", { maximumFractionDigits: 1 });

export function size(bytes) {
  if (bytes >= 10 * gib) return `${count(Math.round(bytes / gib))} GiB`;
  if (bytes >= gib) return `${tenth.format(bytes / gib)} GiB`;
  return bytes >= 2 ** 20 ? `${Math.round(bytes / 2 ** 20)} MiB` : `${Math.ceil(bytes / 1024)} KiB`;
}

// A number as short as it can be read: 1,842, 6.2, 0.85.
export const short = (n) => (n == null ? "–" : n >= 10 ? count(Math.round(n)) : tenth.format(n));

// A cluster that has just started has no past: its charts begin where there is something.
export function begin(lines, least) {
  const first = lines[0].findIndex((_, i) => lines.some((line) => line[i] !== null));
  return first < 0 ? 0 : Math.max(0, Math.min(first, lines[0].length - least));
}

// What is older than a minute is not the present value.
export const newest = (line) => line?.slice(-4).findLast((v) => v !== null);

export const nodeURL = (node) => `/console/nodes/${encodeURIComponent(node)}`;

export const channelURL = (conv) => `/console/channels/${encodeURIComponent(conv)}`;

export const groupName = (g) => g.group || "meta";

export const Card = ({ title, children }) => html`<section class="card">${title && html`<h2>${title}</h2>`}${children}</section>`;
export const Command = ({ children }) => html`<p class="cmd soft">Same as <code class="mono">chatnode ${children}</code></p>`;
export const SearchField = (input) => html`<label class="seek"><${Icon} name="search" s /><input type="search" ...${input} /></label>`;
/** @param {string} [label] the accessible name, if the text alone does not say which row the button belongs to */
export const action = (text, run, look = "bare", label) =>
  html`<button type="button" class="btn s ${look}" aria-label=${label} onClick=${run}>${text}</button>`;
export const named = (name, detail) => (name ? html`<bdi>${name}</bdi><small class="soft detail">${detail}</small>` : detail);
export const ErrorNote = ({ text }) => text && html`<p class="note bad" role="alert">${text}</p>`;
export const Secret = ({ label, value }) =>
  html`<textarea class="input mono" rows="4" readonly aria-label=${label} value=${value} onFocus=${(event) => event.target.select()} autofocus />`;
export const Checkbox = ({ label, checked, onToggle }) =>
  html`<label class="check"><input type="checkbox" checked=${checked} onChange=${(event) => onToggle(event.target.checked)} />${label}</label>`;

/** A drop-down list. `options` maps each value to its text. */
export function Choice({ label, options, onChoose, children: _children, ...select }) {
  const list = html`<select class="input" ...${select} onChange=${(event) => onChoose(event.target.value)}>
    ${Object.entries(options).map(([value, text]) => html`<option value=${value}>${text}</option>`)}</select>`;
  return label ? html`<div class="field"><label for=${select.id}>${label}</label>${list}</div>` : list;
}

/** Returns a promise that never settles, so that a FormDialog does not close and its component can show a result instead. */
export const staysOpen = () => new Promise(() => {});

export const hasLevel4 = (status) => status.level >= 4;
export const styled = (look, text) => html`<span class=${look}>${text}</span>`;
export const facts = (all) => html`<dl class="facts">${Object.entries(all).map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;

/**
 * A column is its title, what it shows of a row, and its classes (r: right-aligned, lo: hidden on phones). The first one names the row.
 * @param {[string, (row: any) => unknown, string?][]} columns
 */
export function table(rows, columns, dimmed = (_row) => false) {
  const head = columns.map(([title, , look]) => html`<th class=${look}>${title || styled("sr", "Actions")}</th>`);
  const cells = (row) => columns.map(([, show, look], i) => html`<${i ? "td" : "th"} scope=${!i && "row"} class=${look}>${show(row)}</>`);
  return html`<div class="wide" tabindex="0"><table class="data"><thead><tr>${head}</tr></thead>
    <tbody>${rows.map((row) => html`<tr class=${dimmed(row) && "off"}>${cells(row)}</tr>`)}</tbody></table></div>`;
}

export function stateOf({ reachable = true, state, draining, disk_full: full }) {
  if (!reachable) return styled("state bad", "Unreachable");
  const warning = (full && "Disk full") || (state === "leaving" && "Leaving") || (draining && "Draining");
  return styled(warning ? "state warn" : "state ok", warning || "Up");
}

const kinds = { lead: "leads", copy: "follows", new: "is being filled", lost: "does not answer" };

function kindOf(group, replica) {
  if (!answers(replica)) return replica.role === "absent" ? "new" : "lost";
  return group.leader === replica.node ? "lead" : "copy";
}

// Which copy of which group is where.
export function Placement({ status: { nodes, groups } }) {
  const zones = [...new Set(nodes.map((n) => n.zone))].sort().map((zone) => ({ zone, nodes: nodes.filter((n) => n.zone === zone) }));
  const all = zones.flatMap((z) => z.nodes);
  const cell = (group, node) => {
    const replica = group.replicas.find((r) => r.node === node);
    if (!replica) return "";
    const kind = kindOf(group, replica);
    const text = `${kind === "copy" && !group.leader ? "has no leader" : kinds[kind]}${replica.lag ? `, ${count(replica.lag)} behind` : ""}`;
    return html`<a class="cell ${kind}" href=${nodeURL(node)} aria-label="Group ${groupName(group)} on ${node}: ${text}" title=${text}></a>`;
  };
  return html`<${Card} title="Replica placement"><div class="wide"><table class="map"><caption class="sr">Replicas of each Raft group by node</caption>
    <thead>${zones.length > 1 && html`<tr><td></td>${zones.map((z) => html`<th scope="colgroup" colspan=${z.nodes.length}>Zone ${z.zone || "–"}</th>`)}</tr>`}
      <tr><td></td>${all.map((n) => html`<th scope="col"><a class=${n.reachable ? "" : "lost"} href=${nodeURL(n.node)}>${n.node}</a></th>`)}</tr></thead>
    <tbody>${groups.map((g) => html`<tr><th scope="row" class=${g.leader ? "" : "badt"}>${groupName(g)}</th>
      ${all.map((n) => html`<td>${cell(g, n.node)}</td>`)}</tr>`)}</tbody></table></div>
    <p class="key soft"><i class="cell lead"></i>leads<i class="cell copy"></i>follows<i class="cell lost"></i>doesn’t answer</p></>`;
}
