// The report queue: reported messages, and what moderators did about them.
import { html, useEffect, useState } from "../ui/view.js";
import { errorText } from "../i18n/error-text.js";
import { rich, t } from "../i18n/translate.js";
import { FormDialog } from "../ui/dialog.js";
import { action, Card, Command, ltr } from "./components.js";
import { dateAndMinuteOf, shortList } from "./format.js";
import { GuestTag } from "./guest-tag.js";

/** @typedef {import("../../sdk/backend/moderation.js").ReportCase} ReportCase */

const pageSize = 25;

/** For each action: its label in the dialog, and how a resolved report describes it. */
const actions = {
  delete_message: [t("consoleReports.deleteMessage"), t("consoleReports.messageDeleted")],
  delete_all: [t("consoleReports.deleteAll"), t("consoleReports.allDeleted")],
  ban: [t("consoleReports.ban"), t("consoleReports.banned")],
  revoke_link: [t("consoleReports.revokeLink"), t("consoleReports.linkRevoked")],
  disable_account: [t("consoleReports.disableAccount"), t("consoleReports.accountDisabled")],
  dismiss: ["", t("consoleReports.dismissed")],
};

/** @param {{cluster: import("./cluster.js").Cluster, ask: (Dialog: Function, props: object) => void}} props */
export function Reports({ cluster, ask }) {
  const [state, setState] = useState("open");
  const allowed = cluster.access.may("app");
  const tab = (value, text) => html`<button type="button" aria-pressed=${state === value} onClick=${() => setState(value)}>${text}</button>`;
  return html`<header class="titled"><h1>${t("consoleReports.title")}</h1><span class="grow"></span>
      ${allowed && html`<div class="seg" role="group" aria-label=${t("console.status")}>
        ${tab("open", t("consoleReports.open"))}${tab("resolved", t("consoleReports.resolved"))}</div>`}</header>
    ${allowed
      ? html`<${Queue} key=${state} cluster=${cluster} ask=${ask} state=${state} />`
      : html`<p class="soft">${t("consoleReports.forbidden")}</p>`}`;
}

function Queue({ cluster, ask, state }) {
  const [page, setPage] = useState(null); // all cases that are loaded, and the cursor for more
  const [error, setError] = useState(null);
  const load = async (loaded = [], before = 0) => {
    try {
      const { reports, next } = await cluster.call("GET", `reports?state=${state}&limit=${pageSize}&before=${before}`);
      setPage({ reports: [...loaded, ...reports], next });
      cluster.countReports();
    } catch (failure) {
      setError(errorText(failure));
    }
  };
  useEffect(() => void load(), []);
  const dismiss = async ({ id }) => {
    setError(null);
    await cluster.call("POST", "reports/resolve", { id, actions: ["dismiss"] }).catch((failure) => setError(errorText(failure)));
    await load();
  };
  const item = (report) => html`<${Case} key=${report.id} call=${cluster.call} report=${report}
    onDismiss=${() => dismiss(report)} onAct=${() => ask(TakeAction, { report, onDone: () => load() })} />`;
  return html`${error && html`<p class="note bad" role="alert">${error}</p>`}
    ${page?.reports.length === 0 &&
      html`<${Card}><p class="soft" role="status">${state === "open" ? t("consoleReports.noneOpen") : t("consoleReports.noneResolved")}</p></>`}
    ${page?.reports.map(item)}
    ${page?.next && html`<p>${action(t("common.showMore"), () => load(page.reports, page.next), "")}</p>`}`;
}

/** @param {{report: ReportCase, call: Function, onDismiss: () => void, onAct: () => void}} props */
function Case({ report, call, onDismiss, onAct }) {
  const { conv, title, seq, sender, count: total, message, edited_text: edited, edited_data: editedData, reports, resolution } = report;
  const conversation = title ? html`<bdi title=${conv}>${title}</bdi>` : ltr(conv);
  const files = message?.attachments?.map(({ name }) => name) ?? [];
  const { webhook, preview, data, buttons } = /** @type {Partial<import("../../sdk/moderate.js").Report>} */ (message ?? {});
  const quote = (text) => text && html`<blockquote dir="auto">${text}</blockquote>`;
  const labels = (list) => list?.map(({ label }) => quote(`[${label}]`));
  const tag = (user) => html`<${GuestTag} call=${call} user=${user} />`;
  const reporter = ({ user, time, reason = "" }) => html`<li key=${user}><bdi>${user}</bdi>${tag(user)} <span class="soft">${dateAndMinuteOf(time)}</span>
    ${reason && html`<p dir="auto">${reason}</p>`}</li>`;
  return html`<section class="card report"><h2>${rich("consoleReports.heading", { sender: [ltr(sender), tag(sender)], conversation })}</h2>
    <p class="soft">${message
      ? t("consoleReports.messageSent", { number: seq, time: dateAndMinuteOf(message.time) })
      : t("consoleReports.message", { number: seq })}</p>
    ${message
      ? html`<blockquote dir="auto">${message.text}${message.truncated && "…"}</blockquote>`
      : html`<p class="soft">${t("consoleReports.copyDeleted")}</p>`}
    ${labels(buttons)}${quote(webhook?.username)}${quote(preview?.title)}${quote(preview?.text)}${quote(JSON.stringify(data))}
    ${files.length > 0 && html`<p class="soft">${t("consoleReports.attachments", { names: shortList(files) })}</p>`}
    ${(edited || editedData || report.edited_buttons) &&
      html`<p class="soft">${t("consoleReports.edited")}</p>${quote(edited)}${labels(report.edited_buttons)}${quote(JSON.stringify(editedData))}`}
    <h3>${t("consoleReports.reportedBy", { count: total })}</h3><ul>${reports.map(reporter)}</ul>
    ${resolution
      ? html`<p>${resolution.actions.map((name) => html`<small class="tag">${actions[name]?.[1] ?? name}</small> `)}
          <span class="soft">${t("consoleReports.resolvedBy", { user: resolution.by, time: dateAndMinuteOf(resolution.time) })}</span></p>`
      : html`<div class="row">${action(t("consoleReports.takeAction"), onAct, "main")}${action(t("consoleReports.dismiss"), onDismiss, "")}</div>`}</section>`;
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
  return html`<${FormDialog} title=${t("consoleReports.takeActionTitle", { user: sender })} button=${t("consoleReports.resolve")} danger
    disabled=${!chosen.length} run=${run} onClose=${onClose}>
    <fieldset class="choice"><legend class="sr">${t("console.actions")}</legend>${offered.map(option)}</fieldset>
    <p class="soft">${t("consoleReports.deleteWarning")}</p>
    <${Command}>workspace reports resolve ${id} ${chosen.map((name) => `--${name.replace("_", "-")}`).join(" ")}</></>`;
}
