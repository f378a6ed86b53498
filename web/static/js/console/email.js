// Shows which processes can send email, and sends a test message.
import { html, useState } from "../ui/view.js";
import { errorText } from "../i18n/error-text.js";
import { catalog, rich, t } from "../i18n/translate.js";
import { Field } from "../ui/field.js";
import { Card, Command, english, facts, ltr, styled } from "./components.js";
import { LongTable, ofProcesses, plainRowsMax } from "./long-table.js";

/** @param {{error?: string} | undefined} email a process's status, which is missing if it has no email settings */
function stateOf(email) {
  if (!email) return styled("soft", t("consoleEmail.off"));
  return email.error ? styled("badt", english(email.error)) : t("consoleEmail.on");
}

/** @param {{call: Function}} props */
function TestForm({ call }) {
  const [busy, setBusy] = useState(false);
  const [outcome, setOutcome] = useState(null);
  const submit = async (event) => {
    event.preventDefault();
    setOutcome(null);
    setBusy(true);
    try {
      const { node } = await call("POST", "email/test", { to: event.target.elements.to.value, locale: catalog.language });
      setOutcome(html`<p role="status">${t("consoleEmail.sent", { node })}</p>`);
    } catch (error) {
      const why = error.code === "conflict" ? english(error.message) : errorText(error); // the operator needs the SMTP server's own words
      setOutcome(html`<div class="note bad" role="alert"><p><b>${t("consoleEmail.failed")}</b></p><p dir="auto">${why}</p></div>`);
    }
    setBusy(false);
  };
  return html`<form class="card one test-email" onSubmit=${submit}><h2>${t("consoleEmail.test")}</h2>
    <${Field} id="to" label=${t("consoleEmail.to")} type="email" dir="ltr" autocomplete="email" required />
    <p><button class="btn main" disabled=${busy}>${t("consoleEmail.send")}</button></p>
    ${outcome}<${Command}>cluster test-email ADDRESS</></form>`;
}

/** @param {{cluster: import("./cluster.js").Cluster}} props */
export function Email({ cluster: { status, access, call } }) {
  const processes = [...status.nodes.filter((n) => n.reachable), ...(status.frontends ?? [])];
  const settings = english("email.smtp_url, email.from, email.public_url");
  const name = (p) => ltr(p.node ?? p.id);
  const columns = [[t("consoleNodes.node"), name], [t("console.status"), (p) => stateOf(p.email), "wrap"]];
  const servers = processes.length > plainRowsMax
    ? html`<${LongTable} ...${ofProcesses} rows=${processes} columns=${columns} faults=${(p) => [p.email?.failing, p.email?.error]} />`
    : facts(processes.map((p) => [name(p), stateOf(p.email)]));
  return html`<h1>${t("consoleEmail.title")}</h1><p class="soft about">${t("consoleEmail.intro")}</p>
    ${processes.some((p) => !p.email) && html`<p class="note warn">${rich("consoleEmail.setUp", { settings })}</p>`}
    ${processes.some((p) => p.email) && access.may("operate") && html`<${TestForm} call=${call} />`}
    <${Card} title=${t("consoleEmail.servers")}>${servers}</>`;
}
