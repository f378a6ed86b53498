// Lists and changes the user's own factors, in the settings of the web client and in the console.
import { html, useEffect, useRef, useState } from "../ui/view.js";
import { passkeysSupported } from "../../sdk/passkeys.js";
import { twoFactorStatus } from "../../sdk/two-factor.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { dateAndTime } from "../lib/date-time.js";
import { IconButton } from "../ui/icon-button.js";
import { Icon } from "../ui/icons.js";
import { useRequest } from "../ui/request.js";
import { askToAdd, askToRegenerate, askToRemove, fewCodes } from "./changes.js";
import { kindNames } from "./setup-dialog.js";

/** @import { Session } from "../../sdk/index.js" */
/** @import { Factor, FactorKind, TwoFactorStatus } from "../../sdk/two-factor.js" */

/** Says why passkeys are not offered. On this machine, another name for the same server helps. */
const noPasskeys = () =>
  location.hostname === "127.0.0.1" ? t("twoFactor.useLocalhost", { address: location.origin.replace("127.0.0.1", "localhost") }) : t("error.passkeyNeedsHost");

/** Loads the status, and again whenever the user returns to this window. @param {Session} session */
function useStatus(session) {
  const [state, setState] = useState({});
  const requests = useRef(0);
  const reload = async () => {
    const request = ++requests.current;
    const next = await twoFactorStatus(session).then((status) => ({ status }), (error) => ({ failure: errorText(error) }));
    if (request === requests.current) setState(({ status }) => ({ status, ...next }));
  };
  useEffect(() => {
    reload();
    addEventListener("focus", reload);
    return () => removeEventListener("focus", reload);
  }, []);
  return /** @type {{status?: TwoFactorStatus, failure?: string, reload: () => Promise<void>}} */ ({ ...state, reload });
}

/** @param {{factor: Factor, onRemove: (title: string) => void}} props */
function FactorRow({ factor: { kind, name, host, created_ms: created, used_ms: used = 0 }, onRemove }) {
  const label = kind === "totp" ? t("twoFactor.removeApp") : t("twoFactor.removePasskey", { name: name || host });
  return html`<li><span class="grow"><b><bdi translate="no">${name || kindNames[kind]}</bdi></b>
    <small>${t("twoFactor.added", { date: dateAndTime(created) })}</small>
    ${used > created && html`<small>${t("twoFactor.lastUsed", { date: dateAndTime(used) })}</small>`}
    ${host && host !== location.hostname && html`<small class="elsewhere">${t("twoFactor.onlyAt", { host })}</small>`}</span>
    <${IconButton} icon="trash" label=${label} onClick=${() => onRemove(label)} /></li>`;
}

/** @param {{icon: string, title: string, hint: string, button: string | false, onClick: () => void, children: unknown}} props */
const Section = ({ icon, title, hint, button, onClick, children }) => html`<section><h3><${Icon} name=${icon} />${title}</h3>
  <p class="soft">${hint}</p>${children}${button && html`<p><button class="btn" onClick=${onClick}>${button}</button></p>`}</section>`;

/** @param {{session: Session}} props */
export function OwnFactors({ session }) {
  const { status, failure, reload } = useStatus(session);
  const { error, run } = useRequest();
  const problem = (error || failure) && html`<p class="note bad" role="alert">${error || failure}</p>`;
  if (!status && !failure) return html`<p class="soft" role="status">${t("common.loading")}</p>`;
  if (!status) return html`${problem}<p><button class="btn" onClick=${reload}>${t("common.retry")}</button></p>`;
  if (!status.available) return html`<p class="soft">${t("twoFactor.managed")}</p>`;

  const { factors, required, recovery_codes_left: left } = status;
  const [on, hasApp] = [factors.length > 0, factors.some(({ kind }) => kind === "totp")];
  const change = (/** @type {() => Promise<void>} */ steps) => run(() => steps().finally(() => void reload()));
  const add = (/** @type {FactorKind} */ kind, /** @type {string} */ intro = "") =>
    change(() => askToAdd(session, kind, on ? intro : t("twoFactor.signsOutOthers")));
  const row = (/** @type {Factor} */ factor) =>
    html`<${FactorRow} key=${factor.id} factor=${factor} onRemove=${(title) => change(() => askToRemove(session, factor, title))} />`;
  const list = (/** @type {FactorKind} */ kind) => html`<ul>${factors.filter((factor) => factor.kind === kind).map(row)}</ul>`;
  return html`<div class="factors">
    <div role="status"><p class=${on && "on"}><b>${on ? t("twoFactor.on") : t("twoFactor.off")}</b></p>
      <p class="soft">${required ? t("twoFactor.required") : t("twoFactor.purpose")}</p></div>${problem}
    <${Section} icon="key" title=${t("twoFactor.passkeys")} hint=${passkeysSupported() ? t("twoFactor.passkeyHint") : noPasskeys()}
      button=${passkeysSupported() && t("twoFactor.addPasskey")} onClick=${() => add("passkey")}>${list("passkey")}<//>
    <${Section} icon="phone" title=${kindNames.totp} hint=${t("twoFactor.appPurpose")} button=${hasApp ? t("twoFactor.replaceApp") : t("twoFactor.addApp")}
      onClick=${() => add("totp", hasApp ? t("twoFactor.replaceEffect") : "")}>${list("totp")}<//>
    ${on && html`<${Section} icon="list" title=${t("twoFactor.recoveryCodes")} hint=${t("twoFactor.codesPurpose")} button=${t("twoFactor.regenerate")}
      onClick=${() => change(() => askToRegenerate(session, t("twoFactor.regenerateEffect")))}>
      <p class=${left <= fewCodes && "factor-warning"}>${t("twoFactor.codesLeft", { number: left })}</p><//>`}</div>`;
}
