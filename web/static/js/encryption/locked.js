// What an unverified device shows in place of encrypted conversations, and the three ways to verify it.
import { html, useEffect, useState } from "../ui/view.js";
import { rich, t } from "../i18n/translate.js";
import { Field } from "../ui/field.js";
import { Icon } from "../ui/icons.js";
import { Disown } from "./banners.js";
import { Code, codeField, Confirm, Failure, useSealed } from "./components.js";
import { explain, obstacles } from "./error-messages.js";
import { QRCode } from "./qr-code.js";

/** @typedef {{model: import("../state/model.js").Model, sealed: import("../../sdk/sealed/index.js").Sealed, onBack: () => void}} Way */

const titles = { removed: t("encryption.deviceRemovedTitle"), replaced: t("encryption.keysResetTitle") };

/** @param {{model: import("../state/model.js").Model}} props */
export function Locked({ model }) {
  const sealed = useSealed(model);
  const [way, setWay] = useState("");
  const frame = (title, body) => html`<div class="locked"><div><span class="emblem"><${Icon} name="lock" /></span><h2>${title}</h2>${body}</div></div>`;
  const obstacle = model.privacy?.obstacle;
  if (obstacle || !sealed) return obstacle && frame(t("encryption.unavailableTitle"), html`<p>${obstacles[obstacle]}</p>`);
  const props = { model, sealed, onBack: () => setWay("") };
  const anew = sealed.state === "replaced" && sealed.news.find(({ kind }) => kind === "anew");
  const choices = html`<p>${anew ? t("encryption.verifyAfterReset") : t("encryption.verifyHint")}</p>
    <button class="btn main wide" onClick=${() => setWay("device")}>${t("encryption.verifyWithDevice")}</button>
    <button class="btn wide" onClick=${() => setWay("recovery")}>${t("encryption.enterCode")}</button>
    ${anew
      ? html`<button class="btn bad wide" onClick=${() => setWay("deny")}>${t("encryption.wasNotMe")}</button>`
      : html`<button class="btn bare s" onClick=${() => setWay("anew")}>${t("encryption.cannotVerify")}</button>`}
    ${way === "anew" && html`<${ResetKeys} ...${props} />`}
    ${way === "deny" && anew && html`<${Disown} model=${model} sealed=${sealed} news=${anew} onClose=${props.onBack} />`}`;
  const Way = { device: ByDevice, recovery: ByCode }[way];
  return frame(titles[sealed.state] ?? t("encryption.verifyTitle"), Way ? html`<${Way} ...${props} />` : choices);
}

/** @param {Way} props */
function ByDevice({ model, sealed, onBack }) {
  const [attempt, setAttempt] = useState(0);
  const [code, setCode] = useState("");
  const [failure, setFailure] = useState("");
  useEffect(() => {
    const asking = new AbortController();
    const words = { conflict: t("encryption.linkFailed"), canceled: t("encryption.linkFailed"), expired: t("encryption.linkTimedOut") };
    setCode("");
    setFailure("");
    sealed.askToBeLetIn({ signal: asking.signal, code: setCode })
      .catch((error) => asking.signal.aborted || setFailure(explain(error, model, words).message));
    return () => asking.abort();
  }, [attempt]);
  const back = html`<button class="btn bare s" onClick=${onBack}>${t("common.back")}</button>`;
  if (failure)
    return html`<${Failure} text=${failure} /><button class="btn main wide" onClick=${() => setAttempt(attempt + 1)}>${t("common.retry")}</button>${back}`;
  return html`<div role="status">${code
      ? html`<p>${t("encryption.typeCode")}</p><${Code} groups=${[code.slice(0, 3), code.slice(3)]} large />`
      : html`<p>${rich("encryption.linkSteps", { b: (text) => html`<b>${text}</b>` })}</p>`}</div>
    ${!code && html`<${QRCode} text="${location.origin}/#settings/letin" label=${t("encryption.qrCode")} />
      <p class="small">${rich("encryption.linkAlternatives", { command: html`<code dir="ltr">chatnode account device approve</code>` })}</p>`}${back}`;
}

/** @param {Way} props */
function ByCode({ model, sealed, onBack }) {
  const [typed, setTyped] = useState("");
  const [busy, setBusy] = useState(false);
  const [failure, setFailure] = useState("");
  useEffect(() => document.getElementById("recovery")?.focus(), []);
  const words = { invalid: t("encryption.malformedCode"), wrong_code: t("encryption.wrongCode") };
  const submit = async (event) => {
    event.preventDefault();
    setBusy(true);
    setFailure("");
    await sealed.recover(typed).catch((error) => setFailure(explain(error, model, words).message));
    setBusy(false);
  };
  return html`<form onSubmit=${submit}>
      <${Field} id="recovery" label=${t("encryption.recoveryCode")} ...${codeField} value=${typed} error=${failure}
        onInput=${({ target }) => setTyped(target.value)} />
      <button class="btn main wide" disabled=${busy || !typed.trim()}>${t("encryption.verify")}</button></form>
    <button class="btn bare s" onClick=${onBack}>${t("common.back")}</button>`;
}

/** @param {Way} props */
const ResetKeys = ({ model, sealed, onBack }) => html`<${Confirm} model=${model} title=${t("encryption.resetTitle")} button=${t("encryption.reset")} danger
  onClose=${onBack} run=${() => sealed.startAnew()} words=${{ rate_limited: t("encryption.resetLimit") }}>
  <p>${t("encryption.resetWarning")}</p><p>${t("encryption.resetDevices")}</p><//>`;
