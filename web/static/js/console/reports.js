// The report queue: reported messages, and what moderators did about them.
import { html, useEffect, useState } from "../ui/view.js";
import { count, plural } from "../lib/format.js";
import { FormDialog } from "../ui/dialog.js";
import { action, Card, Command, dateOf, minuteOf } from "./components.js";

/** @typedef {import("../../sdk/backend/moderation.js").ReportCase} ReportCase */

const pageSize = 25;

/** For each action: its label in the dialog, and how a resolved report describes it. */
const actions = {
  delete_message: ["Delete this message", "Message deleted"],
  delete_all: ["Delete all their messages in this conversation", "All messages deleted"],
  ban: ["Ban them from this conversation", "Banned"],
  revoke_link: ["Revoke the invite link that they joined with", "Invite link revoked"],
  disable_account: ["Disable their account", "Account disabled"],
  dismiss: ["", "Dismissed"],
};

/** @param {number} ms */
const timeOf = (ms) => `${dateOf(ms)}, ${minuteOf(ms)}`;

/** @param {{cluster: import("./cluster.js").Cluster, ask: (Dialog: Function, props: object) => void}} props */
export function Reports({ cluster, ask }) {
  const [state, setState] = useState("open");
  const allowed = cluster.access.may("app");
  const tab = (value, text) => html`<button type="button" aria-pressed=${state === value} onClick=${() => setState(value)}>${text}</button>`;
  return html`<header class="titled"><h1>Reports</h1><span class="grow"></span>
      ${allowed && html`<div class="seg" role="group" aria-label="Status">${tab("open", "Open")}${tab("resolved", "Resolved")}</div>`}</header>
    ${allowed
      ? html`<${Queue} key=${state} cluster=${cluster} ask=${ask} state=${state} />`
      : html`<p class="soft">Reports contain users’ messages, so only full administrators can see them.</p>`}`;
}

function Queue({ cluster, ask, state }) {
  const [page, setPage] = useState(null); // all cases that are loaded, and the cursor for more
  const [error, setError] = useState(null);
  const load = async (loaded = [], before = 0) => {
    try {
      const { reports, next } = await cluster.call("GET", `reports?state=${state}&limit=${pageSize}&before=${before}`);
      setPage({ reports: [...loaded, ...reports], next });
    } catch (failure) {
      setError(failure.message);
    }
  };
  useEffect(() => void load(), []);
  const dismiss = async ({ id }) => {
    setError(null);
    await cluster.call("POST", "reports/resolve", { id, actions: ["dismiss"] }).catch((failure) => setError(failure.message));
    await load();
  };
  const item = (report) => html`<${Case} key=${report.id} report=${report}
    onDismiss=${() => dismiss(report)} onAct=${() => ask(TakeAction, { report, onDone: () => load() })} />`;
  return html`${error && html`<p class="note bad" role="alert">${error}</p>`}
    ${page?.reports.length === 0 && html`<${Card}><p class="soft" role="status">${state === "open" ? "No open reports." : "No resolved reports."}</p></>`}
    ${page?.reports.map(item)}
    ${page?.next && html`<p>${action("Show more", () => load(page.reports, page.next), "")}</p>`}`;
}

/** @param {{report: ReportCase, onDismiss: () => void, onAct: () => void}} props */
function Case({ report: { conv, seq, sender, count: total, message, edited_text: edited, reports, resolution }, onDismiss, onAct }) {
  const files = message?.attachments?.map(({ name }) => name) ?? [];
  const reporter = ({ user, time, reason = "" }) => html`<li key=${user}><bdi>${user}</bdi> <span class="soft">${timeOf(time)}</span>
    ${reason && html`<p dir="auto">${reason}</p>`}</li>`;
  return html`<section class="card report"><h2><bdi>${sender}</bdi> in <bdi>${conv}</bdi></h2>
    <p class="soft">Message ${count(seq)}${message && `, sent ${timeOf(message.time)}`}</p>
    ${message ? html`<blockquote dir="auto">${message.text}${message.truncated && "…"}</blockquote>` : html`<p class="soft">The copy was deleted.</p>`}
    ${files.length > 0 && html`<p class="soft">Attachments: <bdi>${files.join(", ")}</bdi></p>`}
    ${edited && html`<p class="soft">Later edited to:</p><blockquote dir="auto">${edited}</blockquote>`}
    <h3>Reported by ${plural(total, "user")}</h3><ul>${reports.map(reporter)}</ul>
    ${resolution
      ? html`<p>${resolution.actions.map((name) => html`<small class="tag">${actions[name]?.[1] ?? name}</small> `)}
          <span class="soft">Resolved by <bdi>${resolution.by}</bdi>, ${timeOf(resolution.time)}</span></p>`
      : html`<div class="row">${action("Take action…", onAct, "main")}${action("Dismiss", onDismiss, "")}</div>`}</section>`;
}

/** @param {{report: ReportCase, call: Function, onDone: () => void, onClose: () => void}} props */
function TakeAction({ report: { id, conv, sender }, call, onDone, onClose }) {
  const [chosen, setChosen] = useState(["delete_message"]);
  const direct = conv.startsWith("d~"); // a direct conversation has no bans or invite links
  const offered = Object.keys(actions).filter((name) => name !== "dismiss" && !(direct && ["ban", "revoke_link"].includes(name)));
  const toggle = (name, on) => setChosen(offered.filter((other) => (other === name ? on : chosen.includes(other))));
  const option = (name) => html`<label><input type="checkbox" id=${name} checked=${chosen.includes(name)}
    onChange=${(event) => toggle(name, event.target.checked)} /><span>${actions[name][0]}</span></label>`;
  const run = () => call("POST", "reports/resolve", { id, actions: chosen }).finally(onDone); // another moderator may have been first
  return html`<${FormDialog} title="Take action against ${sender}?" button="Resolve report" danger disabled=${!chosen.length} run=${run} onClose=${onClose}>
    <fieldset class="choice"><legend class="sr">Actions</legend>${offered.map(option)}</fieldset>
    <p class="soft">Deleting messages can’t be undone.</p>
    <${Command}>reports resolve ${id} ${chosen.map((name) => `--${name.replace("_", "-")}`).join(" ")}</></>`;
}
