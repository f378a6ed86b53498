// The cluster webhooks on the overview page: how far behind each one is, and why its lanes fail.
import { html } from "../ui/view.js";
import { rich, t } from "../i18n/translate.js";
import { count } from "../lib/format.js";
import { Card, Command, commandLine, ltr, styled, table } from "./components.js";
import { short } from "./format.js";

const lagWarning = 60_000; // ms

/**
 * @typedef {object} Webhook
 * @property {string} name
 * @property {string} host
 * @property {"active" | "failing" | "stopped"} state
 * @property {number} lanes
 * @property {{entries: number, lag_ms: number}} [backlog]
 * @property {{stopped: boolean, error: string, event?: string}[]} failures
 */

const states = {
  active: styled("state ok", t("console.active")),
  failing: styled("state warn", t("consoleWebhooks.failing")),
  stopped: styled("state bad", t("consoleWebhooks.stopped")),
};

/** @param {{webhooks: Webhook[]}} props */
export function Webhooks({ webhooks }) {
  const lag = ({ backlog }) => (backlog ? styled(backlog.lag_ms >= lagWarning && "warnt", short(backlog.lag_ms / 1000)) : "–");
  const skip = (name, event) => {
    const command = commandLine(`cluster webhook resume ${name} --skip-event ${shellQuote(event)}`);
    return html`<p class="cmd soft">${rich("consoleWebhooks.skipEvent", { command })}</p>`;
  };
  const failure = ({ name, failures }) => {
    const distinct = new Map(failures.map((f) => [f.error, f.event]));
    return [...distinct].map(([error, event]) => html`<p class="soft" lang="en" dir="ltr"><b>${name}</b>: ${error}</p>${event && skip(name, event)}`);
  };
  return html`<${Card} title=${t("consoleWebhooks.title")}>${table(webhooks, [
    [t("consoleWebhooks.webhook"), (w) => ltr(w.name)],
    [t("console.status"), (w) => states[w.state] ?? w.state],
    [t("consoleWebhooks.lag"), lag, "r"],
    [t("consoleWebhooks.backlog"), (w) => (w.backlog ? count(w.backlog.entries) : "–"), "r lo"],
    [t("consoleWebhooks.stoppedLanes"), (w) => t("console.partOfTotal", { part: w.failures.filter((f) => f.stopped).length, total: w.lanes }), "r lo"],
  ])}${webhooks.flatMap(failure)}<${Command}>cluster webhook list</></>`;
}

/**
 * Quotes an argument for a POSIX shell. The ID of a direct conversation contains user IDs, which can have characters such as `$` and `|`.
 * @param {string} text
 */
function shellQuote(text) {
  return /^[\w./:@-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
