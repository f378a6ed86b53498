// The pages that request a password link and redeem it.
import { html, useState } from "../ui/view.js";
import { requestPasswordReset } from "../../sdk/email.js";
import { Session } from "../../sdk/index.js";
import { errorText } from "../i18n/error-text.js";
import { locale, t } from "../i18n/translate.js";
import { deviceName } from "../lib/device-name.js";
import { withSecondStep } from "../two-factor/second-step.js";
import { Field } from "../ui/field.js";
import { emailAddress, newPassword, useForm } from "../ui/form.js";
import { useEmailLink } from "./email-link.js";
import { AuthLayout, Heading } from "./layout.js";
import { hasProviders, Providers } from "./sso.js";

/** @typedef {import("../../sdk/index.js").Nodes} Nodes */

/** @param {{nodes: Nodes, address?: string, note?: string, link?: {kind: string, value: string}, onBack: () => void}} props */
export function ForgotPassword({ nodes, address = "", note, link, onBack }) {
  const [{ email }, bind] = useForm({ email: address });
  const [state, setState] = useState(/** @type {{busy?: boolean, sent?: boolean, error?: string}} */ ({}));
  const submit = (/** @type {Event} */ event) => {
    event.preventDefault();
    setState({ busy: true });
    requestPasswordReset(nodes, { to: email.trim(), locale }).then(() => setState({ sent: true }), (error) => setState({ error: errorText(error) }));
  };
  const sent = hasProviders ? t("address.resetSentOrSSO", { address: email }) : t("address.resetSent", { address: email });
  return html`<${AuthLayout} onSubmit=${submit}><${Heading} title=${t("address.resetTitle")} />
    ${state.sent
      ? html`<p class="note ok" role="status">${sent}</p><p class="soft">${hasProviders ? t("address.resetHelpOrSSO") : t("address.resetHelp")}</p>`
      : html`${note && html`<p class="note bad" role="alert">${note}</p>`}
        ${hasProviders && html`<p class="soft">${t("address.resetNotForSSO")}</p><${Providers} link=${link} />`}
        <${Field} ...${bind("email")} ...${emailAddress} required autofocus error=${state.error} />
        <button class="btn main wide" disabled=${state.busy}>${t("address.sendLink")}</button>`}
    <button type="button" class="btn wide" onClick=${onBack}>${t("common.back")}</button><//>`;
}

/** Forgets the link, and returns to the saved session or to the sign-in page. */
function leave() {
  history.replaceState(null, "");
  location.reload();
}

/** Returns the user ID in a ticket, where it follows the signature and the number. @param {string} ticket */
function userOf(ticket) {
  try {
    return atob(ticket.slice(4).replaceAll("-", "+").replaceAll("_", "/")).slice(24);
  } catch {
    return ""; // the server rejects the ticket when the form is sent
  }
}

/** @param {{nodes: Nodes, storage: import("../../sdk/index.js").Storage, link: {kind: string, value: string}, onSession: (session: Session) => void}} props */
export function Reset({ nodes, storage, link, onSession }) {
  const emailed = link.value.startsWith("cnp_");
  const preview = useEmailLink(nodes, emailed && link.value);
  const user = emailed ? preview.user : userOf(link.value);
  const [{ password }, bind] = useForm({ password: "" });
  const [error, setError] = useState(null);
  const [busy, setBusy] = useState(false);
  const submit = async (/** @type {Event} */ event) => {
    event.preventDefault();
    setError(null);
    setBusy(true);
    try {
      const use = { ticket: link.value, new_password: password, device_name: deviceName() };
      onSession(await withSecondStep(nodes, use, (request) => Session.byTicket(nodes, request, storage)));
    } catch (failure) {
      setBusy(false);
      setError(failure.code === "unauthenticated" ? t("auth.resetLinkExpired") : errorText(failure));
    }
  };
  if (preview.error?.code === "not_found") return html`<${ForgotPassword} nodes=${nodes} note=${t("auth.resetLinkExpired")} onBack=${leave} />`;
  return html`<${AuthLayout} onSubmit=${submit}><${Heading} title=${t("auth.choosePassword")} />
    ${(emailed || user) && html`<${Field} id="user" label=${t("common.username")} value=${user} readonly dir="ltr" autocomplete="username" />`}
    <${Field} ...${bind("password")} label=${t("auth.newPassword")} ...${newPassword} autofocus error=${error} />
    <button class="btn main wide" disabled=${busy}>${t("auth.saveAndSignIn")}</button>
    <button type="button" class="btn wide" onClick=${leave}>${t("common.cancel")}</button><//>`;
}
