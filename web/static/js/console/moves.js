// Slots that move between groups, and what an operator can do about them.
import { html, useState } from "../ui/view.js";
import { UserError } from "../i18n/error-text.js";
import { rich, t } from "../i18n/translate.js";
import { FormDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { action, Command, english, ltr, table } from "./components.js";
import { abridged, percent, size } from "./format.js";

const groupsMax = 1024;

export function progress({ balancing, paused, left }) {
  if (!left) return paused ? t("consoleHealth.movesPaused") : t("consoleMoves.finishing");
  if (paused) return balancing ? t("consoleMoves.aboutLeftPaused", { count: left }) : t("consoleMoves.leftPaused", { count: left });
  return balancing ? t("consoleMoves.aboutLeft", { count: left }) : t("consoleMoves.left", { count: left });
}

export function AddGroups({ status, call, onClose }) {
  const [typed, setTyped] = useState("");
  const [have] = useState(status.groups.length - 1);
  const n = Number(typed);
  const fits = Number.isInteger(n) && n >= 1 && have + n <= groupsMax;
  // Raft groups cannot be removed, so neither a retry nor a second operator may add them twice.
  const obstacleIn = ({ groups }) => groups.length - 1 !== have && t("consoleGroups.addedMeanwhile");
  const run = async () => {
    const obstacle = obstacleIn(await call("GET", "status"));
    if (obstacle) throw new UserError(obstacle);
    await call("POST", "groups/add", { count: n });
  };
  return html`<${FormDialog} title=${t("consoleGroups.addTitle")} button=${fits ? t("consoleGroups.add", { count: n }) : t("common.add")}
    disabled=${!fits} onClose=${onClose} obstacle=${obstacleIn(status)} run=${run}>
    <p>${t("consoleGroups.addEffect")}</p>
    <p>${t("consoleGroups.addWarning")}</p>
    <${Field} id="count" label=${t("consoleGroups.addCount")} inputmode="numeric" autocomplete="off" autofocus value=${typed}
      onInput=${(event) => setTyped(event.target.value)} hint=${t("consoleGroups.addHint", { current: have, max: groupsMax })} />
    <${Command}>groups add ${fits ? n : "N"}</></>`;
}

const Ask = ({ call, verb, slot, title, button, text, onClose }) =>
  html`<${FormDialog} title=${title} button=${button} onClose=${onClose} run=${() => call("POST", `groups/${verb}`, { slot })}>
    <p>${text}</p><${Command}>groups ${verb}${slot !== undefined && ` --slot ${slot}`}</></>`;

export const Release = (props) =>
  html`<${Ask} ...${props} verb="release" title=${t("consoleMoves.releaseTitle", { group: props.group })} button=${t("consoleMoves.release")}
    text=${t("consoleMoves.releaseEffect", { slot: String(props.slot) })} />`;

const questions = {
  pause: {
    label: t("consoleMoves.pauseAction"),
    title: t("consoleMoves.pauseTitle"),
    button: t("consoleMoves.pause"),
    text: t("consoleMoves.pauseEffect"),
  },
  resume: {
    label: t("consoleMoves.resumeAction"),
    title: t("consoleMoves.resumeTitle"),
    button: t("consoleMoves.resume"),
    text: t("consoleMoves.resumeEffect"),
  },
  cancel: {
    label: t("consoleMoves.cancelAction"),
    title: t("consoleMoves.cancelTitle"),
    button: t("consoleMoves.cancel"),
    text: t("consoleMoves.cancelEffect"),
  },
  balance: {
    label: t("consoleMoves.balanceAction"),
    title: t("consoleMoves.balanceTitle"),
    button: t("consoleMoves.balance"),
    text: t("consoleMoves.balanceEffect"),
  },
  isolate: {
    label: t("consoleMoves.isolateAction"),
    title: t("consoleMoves.isolateTitle"),
    button: t("consoleMoves.isolate"),
    text: t("consoleMoves.isolateEffect"),
  },
};

const phases = {
  beginning: t("consoleMoves.phaseBeginning"),
  copying: t("consoleMoves.phaseCopying"),
  paused: t("consoleMoves.phasePaused"),
  frozen: t("consoleMoves.phaseFrozen"),
  switching: t("consoleMoves.phaseSwitching"),
  aborting: t("consoleMoves.phaseAborting"),
  cleaning: t("consoleMoves.phaseCleaning"),
  unknown: t("console.unknown"),
};

const phaseOf = ({ step, waits }) =>
  html`<span>${phases[step] ?? step}</span>${waits && html`<small class="warnt detail">${rich("consoleMoves.waiting", { reason: english(waits) })}</small>`}`;

function copied({ bytes, bytes_total: total }) {
  if (!bytes) return "–";
  if (!total || total <= bytes) return size(bytes);
  return html`<progress value=${bytes} max=${total} aria-label=${t("consoleMoves.copied")}></progress>
    ${t("consoleMoves.copiedOf", { copied: size(bytes), total: size(total) })}`;
}

// ask is false for who may only look.
export function Moves({ slots, ask }) {
  const offer = (verb, slot) => ask && action(questions[verb].label, () => ask(Ask, { verb, slot, ...questions[verb] }), "");
  const line = (text, ...buttons) => html`<div class="titled"><p class="grow">${text}</p>${buttons}</div>`;
  if (slots.done && !slots.paused) {
    const advice = slots.hot.map(({ slot, group, rate, share }) =>
      line(t("consoleMoves.hotSlot", { slot: String(slot), group, rate, share: percent(share) }), offer("isolate", slot)));
    if (slots.uneven) advice.push(line(t("consoleHealth.uneven"), offer("balance")));
    return advice.length > 0 && html`<section class="note warn moves">${advice}</section>`;
  }
  return html`<section class="card moves" aria-label=${t("consoleMoves.title")}>
    ${line(html`<b>${progress(slots)}</b>`, offer(slots.paused ? "resume" : "pause"), offer("cancel"))}
    ${slots.waits.length > 0 && html`<p class="warnt">${rich("consoleMoves.blocked", { reasons: english(abridged(slots.waits).join("; ")) })}</p>`}
    ${slots.moves.length > 0 && table(slots.moves, [
      [t("consoleGroups.slots"), (m) => (m.slots.length > 24 ? t("consoleMoves.slotCount", { count: m.count }) : ltr(m.slots))],
      [t("consoleGroups.group"), (m) => ltr(`${m.from} → ${m.to}`)],
      [t("consoleMoves.phase"), phaseOf],
      [t("consoleMoves.copied"), copied, "r lo"],
    ])}</section>`;
}
