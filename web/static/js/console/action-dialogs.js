// The dialogs that change the cluster. Each explains its effect, and shows the equivalent command.
import { html, useState } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { FormDialog, InfoDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { Command, confirms } from "./components.js";
import { size } from "./format.js";
import { answers, groupsOn, replaceable } from "./health.js";

export function Remove({ status, call, node, onClose }) {
  const [typed, setTyped] = useState("");
  const here = groupsOn(node, status);
  const bytes = here.reduce((sum, g) => sum + g.bytes, 0);
  const effect = replaceable(node, status)
    ? t("consoleNodes.removeRebuilds", { count: here.length, size: size(bytes) })
    : t("consoleNodes.removeReduces");
  return html`<${FormDialog} title=${t("consoleNodes.removeTitle", { node })} button=${t("consoleNodes.remove", { node })} danger
    disabled=${!confirms(typed, node)} onClose=${onClose} run=${() => call("POST", "remove", { node })}>
    <p>${here.length ? effect : t("consoleNodes.noReplicas")}</p>
    <p>${t("consoleNodes.removeWarning", { node })}</p>
    <${Field} id="word" label=${t("console.typeToConfirm", { name: node })} dir="ltr" autocomplete="off" spellcheck="false" autofocus
      value=${typed} onInput=${(event) => setTyped(event.target.value)} />
    <${Command}>nodes remove ${node}</></>`;
}

export function Transfer({ call, group: { group, leader, replicas }, onClose }) {
  const able = replicas.filter((r) => r.node !== leader && r.voter && answers(r));
  const [to, setTo] = useState(able[0]?.node);
  if (!to) {
    return html`<${InfoDialog} title=${t("consoleGroups.noCandidateTitle", { group })} button=${t("common.close")} onClose=${onClose}>
      <p>${t("consoleGroups.noCandidate")}</p></>`;
  }
  return html`<${FormDialog} title=${group ? t("consoleGroups.transferTitle", { group }) : t("consoleGroups.transferMetaTitle")}
    button=${t("consoleGroups.transfer")} onClose=${onClose} run=${() => call("POST", "transfer", { group, to })}>
    <p>${t("consoleGroups.transferEffect")}</p>
    <div class="field"><label for="to">${t("consoleGroups.newLeader")}</label>
      <select class="input" id="to" value=${to} onChange=${(event) => setTo(event.target.value)}>
        ${able.map((r) => html`<option>${r.node}</option>`)}</select></div>
    <${Command}>groups transfer-leadership ${group} ${to}</></>`;
}

export const Drain = ({ call, node, off, onClose }) =>
  html`<${FormDialog} title=${off ? t("consoleNodes.undrainTitle", { node }) : t("consoleNodes.drainTitle", { node })}
    button=${off ? t("consoleNodes.undrain") : t("consoleNodes.drain")} onClose=${onClose} run=${() => call("POST", "drain", { node, off })}>
    <p>${off ? t("consoleNodes.undrainEffect") : t("consoleNodes.drainEffect")}</p>
    <${Command}>nodes drain ${node}${off && " --off"}</></>`;

export const Upgrade = ({ status, call, level, onClose }) =>
  html`<${FormDialog} title=${t("consoleHealth.finalizeTitle")} button=${t("consoleHealth.finalize")} onClose=${onClose}
    run=${() => call("POST", "upgrade", { level })}>
    <ul class="brings" lang="en" dir="ltr">${status.upgrade.brings.map((text) => html`<li>${text}</li>`)}</ul>
    <p>${t("consoleHealth.finalizeWarning")}</p>
    <${Command}>upgrade --finalize</></>`;
