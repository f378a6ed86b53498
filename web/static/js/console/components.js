// What several pages of the console show.
import { html } from "../ui/view.js";
import { rich, t } from "../i18n/translate.js";
import { Icon } from "../ui/icons.js";
import { answers } from "./health.js";

// A cluster that has just started has no past: its charts begin where there is something.
export function begin(lines, least) {
  const first = lines[0].findIndex((_, i) => lines.some((line) => line[i] !== null));
  return first < 0 ? 0 : Math.max(0, Math.min(first, lines[0].length - least));
}

// What is older than a minute is not the present value.
export const newest = (line) => line?.slice(-4).findLast((v) => v !== null);

export const nodeURL = (node) => `/console/nodes/${encodeURIComponent(node)}`;

export const channelURL = (conv) => `/console/channels/${encodeURIComponent(conv)}`;

/** Keeps an ID or an address left to right. @param {string | number} text */
export const ltr = (text) => html`<span dir="ltr" translate="no">${text}</span>`;

/** Marks free text from the server, which is always English. @param {string} text */
export const english = (text) => html`<span lang="en" dir="ltr">${text}</span>`;

/** Shows complete sentences side by side. @param {string[]} all */
export const sentences = (all) => all.map((text, i) => [i > 0 && " ", html`<span>${text}</span>`]);

/** Shows a chatnode command. @param {unknown} args */
export const commandLine = (args) => html`<code class="mono" lang="en" dir="ltr">chatnode ${args}</code>`;

export const groupName = (g) => ltr(g.group || "meta");
export const nodeLink = ({ node }) => html`<a href=${nodeURL(node)} dir="ltr">${node}</a>`;

export const Card = ({ title, children }) => html`<section class="card">${title && html`<h2>${title}</h2>`}${children}</section>`;
export const Command = ({ children }) => html`<p class="cmd soft">${rich("console.command", { command: commandLine(children) })}</p>`;
export const SearchField = (input) => html`<label class="seek"><${Icon} name="search" s /><input type="search" ...${input} /></label>`;
/** @param {string} [label] the accessible name, if the text alone does not say which row the button belongs to */
export const action = (text, run, look = "bare", label) =>
  html`<button type="button" class="btn s ${look}" aria-label=${label} onClick=${run}>${text}</button>`;
export const named = (name, detail, tag) =>
  name ? html`<bdi>${name}</bdi>${tag}<small class="soft detail"><bdi>${detail}</bdi></small>` : html`<bdi>${detail}</bdi>${tag}`;
export const ErrorNote = ({ text }) => text && html`<p class="note bad" role="alert">${text}</p>`;
export const Secret = ({ label, value }) =>
  html`<textarea class="input mono" dir="ltr" rows="4" readonly aria-label=${label} value=${value} onFocus=${(event) => event.target.select()} autofocus />`;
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

export const styled = (look, text) => html`<span class=${look}>${text}</span>`;

/** A description list. Each row is a label and a value; falsy rows are skipped. @param {any[]} rows */
export const facts = (rows) => html`<dl class="facts">${rows.filter(Boolean).map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;

/**
 * A column is its title, what it shows of a row, and its classes (r: right-aligned, lo: hidden on phones). The first one names the row.
 * @param {[string, (row: any) => unknown, string?][]} columns
 */
export function table(rows, columns, dimmed = (_row) => false) {
  const head = columns.map(([title, , look]) => html`<th class=${look}>${title || styled("sr", t("console.actions"))}</th>`);
  const cells = (row) => columns.map(([, show, look], i) => html`<${i ? "td" : "th"} scope=${!i && "row"} class=${look}>${show(row)}</>`);
  return html`<div class="wide" tabindex="0"><table class="data"><thead><tr>${head}</tr></thead>
    <tbody>${rows.map((row) => html`<tr class=${dimmed(row) && "off"}>${cells(row)}</tr>`)}</tbody></table></div>`;
}

export function stateOf({ reachable = true, state, draining, disk_full: full }) {
  if (!reachable) return styled("state bad", t("consoleNodes.unreachable"));
  const warning = (full && t("consoleNodes.diskFull")) || (state === "leaving" && t("consoleNodes.leaving")) || (draining && t("consoleNodes.draining"));
  return styled(warning ? "state warn" : "state ok", warning || t("consoleNodes.up"));
}

const kinds = { lead: t("consoleGroups.leader"), copy: t("consoleGroups.follower"), new: t("consoleGroups.initializing"), lost: t("consoleNodes.unreachable") };

function kindOf(group, replica) {
  if (!answers(replica)) return replica.role === "absent" ? "new" : "lost";
  return group.leader === replica.node ? "lead" : "copy";
}

const gridNodesMax = 32;
const gridGroupsMax = 65; // including the meta group

export const fitsGrid = ({ nodes, groups }) => nodes.length <= gridNodesMax && groups.length <= gridGroupsMax;

// A grid of the replicas, with a row for each Raft group and a column for each node.
export function Placement({ status: { nodes, groups } }) {
  const zones = [...new Set(nodes.map((n) => n.zone))].sort().map((zone) => ({ zone, nodes: nodes.filter((n) => n.zone === zone) }));
  const all = zones.flatMap((z) => z.nodes);
  const cell = (group, node) => {
    const replica = group.replicas.find((r) => r.node === node);
    if (!replica) return "";
    const kind = kindOf(group, replica);
    const role = kind === "copy" && !group.leader ? t("consoleGroups.noLeader") : kinds[kind];
    const title = replica.lag ? `${role}\n${t("consoleGroups.entriesBehind", { count: replica.lag })}` : role;
    const label = t("consoleGroups.replicaOn", { group: group.group || "meta", node });
    return html`<a class="cell ${kind}" href=${nodeURL(node)} aria-label=${label} title=${title}></a>`;
  };
  const nodeHeader = (n) => html`<th scope="col"><a class=${n.reachable ? "" : "lost"} href=${nodeURL(n.node)} dir="ltr">${n.node}</a></th>`;
  const zoneHeader = (z) => html`<th scope="colgroup" colspan=${z.nodes.length}>${t("consoleNodes.namedZone", { zone: z.zone || "–" })}</th>`;
  return html`<${Card} title=${t("consoleGroups.placement")}><div class="wide"><table class="map">
    <caption class="sr">${t("consoleGroups.placementCaption")}</caption>
    <thead>${zones.length > 1 && html`<tr><td></td>${zones.map(zoneHeader)}</tr>`}
      <tr><td></td>${all.map(nodeHeader)}</tr></thead>
    <tbody>${groups.map((g) => html`<tr><th scope="row" class=${g.leader ? "" : "badt"}>${groupName(g)}</th>
      ${all.map((n) => html`<td>${cell(g, n.node)}</td>`)}</tr>`)}</tbody></table></div>
    <p class="key soft">${["lead", "copy", "lost"].map((kind) => html`<i class="cell ${kind}"></i><span>${kinds[kind]}</span>`)}</p></>`;
}

/**
 * Reports whether the user has typed a name to confirm an action. A name that was copied from the prompt can include invisible
 * directional marks.
 * @param {string} typed
 * @param {string} name
 */
export const confirms = (typed, name) => typed.replace(/\p{Bidi_C}/gu, "").trim() === name;
