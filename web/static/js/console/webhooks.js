// The cluster webhooks on the overview page: how far behind each one is, and why its lanes fail.
import { html } from "../ui/view.js";
import { count } from "../lib/format.js";
import { Card, Command, short, styled, table } from "./components.js";

const lagWarning = 60_000; // ms

/**
 * @typedef {object} Webhook
 * @property {string} name
 * @property {string} host
 * @property {"active" | "failing" | "stopped"} state
 * @property {number} lanes
 * @property {{entries: number, lag_ms: number}} [backlog]
 * @property {{stopped: boolean, error: string}[]} failures
 */

const states = { active: ["state ok", "Active"], failing: ["state warn", "Failing"], stopped: ["state bad", "Stopped"] };

/** @param {{webhooks: Webhook[]}} props */
export function Webhooks({ webhooks }) {
  const lag = ({ backlog }) => (backlog ? styled(backlog.lag_ms >= lagWarning && "warnt", short(backlog.lag_ms / 1000)) : "–");
  const failure = ({ name, failures }) => {
    const { error } = failures.find((f) => f.stopped) ?? failures[0];
    return html`<p class="soft"><b>${name}</b>: ${error}</p>`;
  };
  return html`<${Card} title="Cluster webhooks">${table(webhooks, [
    ["Webhook", (w) => w.name],
    ["State", (w) => styled(states[w.state][0], states[w.state][1])],
    ["Lag, s", lag, "r"],
    ["Backlog", (w) => (w.backlog ? count(w.backlog.entries) : "–"), "r lo"],
    ["Stopped lanes", (w) => `${w.failures.filter((f) => f.stopped).length} of ${w.lanes}`, "r lo"],
  ])}${webhooks.filter((w) => w.failures.length > 0).map(failure)}<${Command}>cluster-webhook list</></>`;
}
