// Tables of nodes, front-ends and Raft groups, which can have thousands of rows.
import { html, useState } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { count } from "../lib/format.js";
import { Checkbox, SearchField, table } from "./components.js";
import { answers, farBehind } from "./health.js";
import { Pager } from "./paging.js";

export const plainRowsMax = 64;
const pageRows = 10;

/**
 * A long table is shown in pages and can be filtered. The rows that most need attention come first.
 * @param {object} props
 * @param {any[]} props.rows
 * @param {Parameters<typeof table>[1]} props.columns
 * @param {(row: any) => boolean} [props.dimmed]
 * @param {(row: any) => string[]} props.terms what the filter matches, beginning with the row's name
 * @param {(row: any) => unknown[]} props.faults the conditions under which a row needs attention, the most serious first
 * @param {string} props.label says what the filter matches
 */
export function LongTable({ rows, columns, dimmed, terms, faults, label }) {
  const [{ text, onlyFaulty, page }, setView] = useState({ text: "", onlyFaulty: false, page: 0 });
  if (rows.length <= plainRowsMax) return table(rows, columns, dimmed);
  const wanted = text.trim().toLowerCase();
  const ranked = rows.map((row) => {
    const conditions = faults(row);
    const worst = conditions.findIndex(Boolean);
    return { row, urgency: worst < 0 ? 0 : conditions.length - worst, words: wanted ? terms(row).map((term) => term.toLowerCase()) : [""] };
  });
  // An exact match hides the partial ones. Otherwise zone "a" would also select every name with an "a" in it.
  const exact = ranked.filter(({ words }) => words.includes(wanted));
  const matching = exact.length ? exact : ranked.filter(({ words }) => words.some((word) => word.includes(wanted)));
  const faulty = matching.filter(({ urgency }) => urgency);
  const found = (onlyFaulty ? faulty : matching).sort((a, b) => b.urgency - a.urgency);
  const last = Math.max(0, Math.ceil(found.length / pageRows) - 1);
  const at = Math.min(page, last);
  const go = (to) => (to >= 0 && to <= last ? () => setView({ text, onlyFaulty, page: to }) : null);
  return html`<div class="stack"><div class="lookup">
      <${SearchField} placeholder=${label} aria-label=${label} value=${text} onInput=${(event) => setView({ text: event.target.value, onlyFaulty, page: 0 })} />
      <${Checkbox} label=${t("console.onlyProblems", { number: count(faulty.length) })} checked=${onlyFaulty}
        onToggle=${(on) => setView({ text, onlyFaulty: on, page: 0 })} />
      <span class="soft num">${t("console.partOfTotal", { part: found.length, total: rows.length })}</span></div>
    ${found.length > 0 && table(found.slice(at * pageRows, (at + 1) * pageRows).map(({ row }) => row), columns, dimmed)}
    <${Pager} pages=${{ number: at + 1, previous: go(at - 1), next: go(at + 1) }} /></div>`;
}

/** The properties of a LongTable whose rows are nodes or front-ends. */
export const ofProcesses = {
  label: t("consoleNodes.filter"),
  terms: (p) => [p.node ?? p.id, p.zone, p.version],
  // Unreachable nodes come after the rarer faults, which a lost zone would otherwise hide.
  faults: (p) => [
    p.outdated || p.disk_full || p.slow || p.slow_disk || p.files_lost || p.clock_offset_ms,
    p.reachable === false || p.load >= 0.9,
    p.draining || p.state === "leaving",
  ],
};

/** The properties of a LongTable whose rows are Raft groups. */
export const ofGroups = {
  label: t("consoleGroups.filter"),
  terms: (g) => [String(g.group || "meta"), ...g.replicas.map((r) => r.node)],
  faults: ({ leader, replicas, catching_up: waiting }) =>
    [!leader, replicas.some((r) => r.role === "diverged"), waiting || replicas.some((r) => answers(r) && r.lag > farBehind), !replicas.every(answers)],
};
