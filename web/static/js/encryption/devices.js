// The settings of private conversations: which devices read them, and the recovery code.
import { html, useState } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { dateAndTime } from "../lib/date-time.js";
import { Icon } from "../ui/icons.js";
import { PersonCode } from "./about.js";
import { ApproveDevice } from "./approve-device.js";
import { Confirm, useSealed } from "./components.js";
import { unreviewed } from "./error-messages.js";
import { Locked } from "./locked.js";
import { useRecoveryCode } from "./recovery.js";

/** @import { Model } from "../state/model.js" */

const codesMax = 2;

const nameOf = ({ kind, name }) => (kind === "recovery" ? t("encryption.recoveryCode") : name || t("encryption.unnamedDevice"));

/** @param {{kind: string, time: number}} device */
function addedOn({ kind, time }) {
  const date = dateAndTime(time);
  return kind === "recovery" ? t("encryption.createdOn", { date }) : t("encryption.linkedOn", { date });
}

/** @param {{model: Model, letIn: boolean}} props letIn: the dialog for a new device is open at first */
export function PrivateDevices({ model, letIn }) {
  const sealed = useSealed(model);
  const body = model.privacy?.locked
    ? html`<div class="cards"><${Locked} model=${model} /></div>`
    : sealed?.state === "ready" && html`<${Readers} model=${model} sealed=${sealed} letIn=${letIn} />`;
  return html`<section class="readers" aria-labelledby="readers"><h3 id="readers"><${Icon} name="lock" s />${t("encryption.title")}</h3>${body}
    <p class="soft small"><span>${t("encryption.webLimits")}</span> <span>${unreviewed}</span></p></section>`;
}

/** @param {{model: Model, sealed: import("../../sdk/sealed/index.js").Sealed, letIn: boolean}} props */
function Readers({ model, sealed, letIn }) {
  const [letting, setLetting] = useState(letIn);
  const [removing, setRemoving] = useState(null);
  const [said, setSaid] = useState(null); // {text}, and with it the device whose coming can be undone
  const [makeCode, codeDialog] = useRecoveryCode(model);
  const devices = [...sealed.devices].sort((a, b) => Number(b.own) - Number(a.own) || b.time - a.time);
  const codes = devices.filter(({ kind }) => kind === "recovery").length;
  const card = (device) => html`<li key=${device.id}>
    <${Icon} name=${device.kind === "recovery" ? "key" : /Android|iPhone/.test(device.name) ? "phone" : "laptop"} />
    <span class="grow"><b dir="auto">${nameOf(device)}</b>
      <small>${addedOn(device)}</small></span>
    ${device.own
      ? html`<span class="tag">${t("settings.thisDevice")}</span>`
      : html`<button class="btn s" onClick=${() => setRemoving(device)}>${t("common.remove")}</button>`}</li>`;
  const action = (icon, text, more, onClick) =>
    html`<button class="set" onClick=${onClick}><${Icon} name=${icon} /><span class="grow">${text}${more}</span></button>`;
  const cameIn = (device) => setSaid({ text: t("encryption.linked", { device: nameOf(device) }), device });
  const aboutCode = codes
    ? html`<small>${codes < codesMax ? t("encryption.oldCodeStays") : t("encryption.olderCodeReplaced")}</small>`
    : html`<small class="lacking">${t("encryption.noCodeYet")}</small>`;
  return html`${said && html`<p class="note ok" role="status"><${Icon} name="check" /><span class="grow">${said.text}</span>
      ${said.device && html`<button class="btn bare s" onClick=${() => setRemoving(said.device)}>${t("encryption.undo")}</button>`}</p>`}
    <div class="cards">${action("plus", t("encryption.linkDevice"), html`<small>${t("encryption.linkDeviceHint")}</small>`, () => setLetting(true))}
      ${action("key", codes ? t("encryption.createNewCode") : t("encryption.createCode"), aboutCode, makeCode)}</div>
    <ul class="cards">${devices.map(card)}</ul>
    <${PersonCode} model=${model} user=${model.me} />
    ${letting && html`<${ApproveDevice} model=${model} sealed=${sealed} onIn=${cameIn} onClose=${() => setLetting(false)} />`}
    ${removing && html`<${Remove} model=${model} sealed=${sealed} device=${removing} onClose=${() => setRemoving(null)}
      onDone=${() => setSaid({ text: t("encryption.removed") })} />`}
    ${codeDialog}`;
}

function Remove({ model, sealed, device, onDone, onClose }) {
  const [progress, setProgress] = useState("");
  const tell = (done, total) => setProgress(t("encryption.removeProgress", { done, total }));
  const isCode = device.kind === "recovery";
  return html`<${Confirm} model=${model} title=${isCode ? t("encryption.removeCodeTitle") : t("encryption.removeDeviceTitle", { device: nameOf(device) })}
    button=${t("common.remove")} danger run=${() => sealed.remove([device.id], { progress: tell }).then(onDone)} onClose=${onClose}>
    <p>${isCode ? t("encryption.removeCode") : t("encryption.removeDevice")}</p>${!isCode && html`<p class="soft">${t("encryption.removeLostDevice")}</p>`}
    <p class="soft num" role="status">${progress}</p><//>`;
}

/**
 * In the question before signing out. Also for who has no private conversation yet: others would begin one for a device that is gone.
 * @param {{model: Model, stay: boolean, onStay: (stay: boolean) => void}} props stay: whether this device stays linked
 */
export function SignOutAdvice({ model, stay, onStay }) {
  const sealed = useSealed(model);
  const [makeCode, codeDialog] = useRecoveryCode(model);
  if (!sealed || !["ready", "starting"].includes(sealed.state)) return null;
  const inUse = model.privacy?.inUse;
  const choice = html`<label class="privately"><span class="grow"><b>${t("encryption.keepLinked")}</b>
      <small>${t("encryption.keepLinkedHint")}</small></span>
    <input type="checkbox" role="switch" class="switch" checked=${stay} onChange=${({ target }) => onStay(target.checked)} /></label>`;
  // Without a connection the other devices are not known. Those in the list may have signed out long ago.
  const lastDevice = inUse ? t("encryption.signOutLastDevice") : t("encryption.signOutLastDeviceUnused");
  const risk = sealed.devices.length === 1 ? lastDevice : t("encryption.signOutNeedsDevice");
  const lacksCode = sealed.state === "ready" && !sealed.hasRecoveryCode;
  return html`${lacksCode
      ? html`<p class=${inUse && !stay ? "note bad" : "note"}><${Icon} name="alert" />
          <span><span>${t("encryption.noRecoveryCode")}</span> <span>${risk}</span></span></p>
        <p><button type="button" class="btn" onClick=${makeCode}><${Icon} name="key" s />${t("encryption.createCode")}</button></p>`
      : html`<p>${risk}</p>`}
    ${(stay || !sealed.hasRecoveryCode) && choice}
    ${codeDialog && html`<div onSubmit=${(event) => event.stopPropagation()}>${codeDialog}</div>`}`; // closing it must not sign out
}
