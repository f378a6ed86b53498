// A user's recent sign-ins, failed attempts and changes of credentials.
import { html, useEffect, useState } from "../ui/view.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { InfoDialog } from "../ui/dialog.js";
import { Command, ErrorNote, ltr, table } from "./components.js";
import { dateAndSecondOf } from "./format.js";

/** @import { Cluster } from "./cluster.js" */
/** @typedef {{time_ms: number, event: string, method?: string, second_factor?: string, reason?: string, address?: string, by?: string}} SignInEvent */

/** The texts of events, methods and reasons. @type {Record<string, string>} */
const labels = {
  signed_in: t("consoleHistory.signedIn"),
  reauthenticated: t("consoleHistory.reauthenticated"),
  sign_in_failed: t("consoleHistory.failed"),
  password_changed: t("consoleHistory.passwordChanged"),
  link_created: t("consoleHistory.linkCreated"),
  key_created: t("consoleHistory.keyCreated"),
  email_verified: t("consoleHistory.emailVerified"),
  email_removed: t("consoleHistory.emailRemoved"),
  factor_added: t("consoleHistory.factorAdded"),
  factor_removed: t("consoleHistory.factorRemoved"),
  factors_reset: t("consoleHistory.factorsReset"),
  recovery_codes_replaced: t("consoleHistory.codesReplaced"),
  sso_linked: t("consoleHistory.ssoLinked"),
  sso_unlinked: t("consoleHistory.ssoUnlinked"),

  password: t("common.password"),
  link: t("consoleUsers.link"),
  sso: t("consoleUsers.sso"),
  totp: t("twoFactor.app"),
  passkey: t("twoFactor.passkey"),
  recovery_code: t("twoFactor.recoveryCode"),

  wrong_credentials: t("consoleHistory.wrongPassword"),
  password_sign_in_disabled: t("consoleHistory.suspendedPassword"),
  wrong_code: t("consoleHistory.factorFailed"),
  code_used: t("consoleHistory.factorFailed"),
  too_many_codes: t("consoleHistory.factorFailed"),
  passkey_rejected: t("consoleHistory.factorFailed"),
  account_disabled: t("consoleUsers.disabled"),
  link_expired: t("consoleHistory.linkExpired"),
};

/** A newer node may have recorded a value that has no text here. @param {string} [name] */
const labelOf = (name) => name && (labels[name] ?? ltr(name));

/** @param {unknown} text */
const detail = (text) => text && html`<small class="soft detail">${text}</small>`;

/** @param {SignInEvent} event */
function what({ event, method, second_factor: factor, reason, by }) {
  const details = [reason !== "wrong_credentials" && labelOf(method), labelOf(factor), labelOf(reason), by && t("consoleHistory.by", { user: by })];
  return html`<span class=${reason && "badt"}>${labelOf(event)}</span>${details.map(detail)}`;
}

/** @param {SignInEvent} event */
const whenAndWhere = ({ time_ms: time, address }) => html`<span>${dateAndSecondOf(time)}</span>${detail(address && ltr(address))}`;

/** @param {{call: Cluster["call"], user: string, onClose: () => void}} props */
export function SignInHistory({ call, user, onClose }) {
  const [{ events, failure }, setState] = useState({});
  useEffect(() => {
    call("GET", `users/sign-ins?user=${encodeURIComponent(user)}`).then(setState, (cause) => setState({ failure: errorText(cause) }));
  }, []);
  const list = table(events ?? [], [[t("consoleHistory.event"), what, "wrap"], [t("consoleHistory.timeAndAddress"), whenAndWhere, "wrap"]]);
  return html`<${InfoDialog} title=${t("consoleHistory.title", { user })} onClose=${onClose}><${ErrorNote} text=${failure} />
    ${events && (events.length ? list : html`<p class="soft">${t("consoleHistory.empty")}</p>`)}
    <${Command}>user sign-ins ${user}</></>`;
}
