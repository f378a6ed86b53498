import { html, useState } from "../ui/view.js";
import { errorText } from "../i18n/error-text.js";
import { locale, t } from "../i18n/translate.js";
import { Field } from "../ui/field.js";
import { emailAddress, useForm } from "../ui/form.js";

/**
 * Sends invitations to one address after another. It is part of a dialog's form, so it handles the Enter key itself.
 * @param {{send: (recipient: import("../../sdk/email.js").Recipient) => Promise<unknown>}} props
 */
export function InviteByEmail({ send }) {
  const [{ email }, bind, clear] = useForm({ email: "" });
  const [state, setState] = useState(/** @type {{busy?: boolean, sent?: string, error?: string}} */ ({}));
  const submit = async (/** @type {Event} */ event) => {
    event.preventDefault();
    const to = email.trim();
    if (state.busy) return;
    setState({ busy: true });
    try {
      await send({ to, locale });
      setState({ sent: to });
      clear();
    } catch (error) {
      setState({ error: errorText(error) });
    }
  };
  return html`<${Field} ...${bind("email")} ...${emailAddress} label=${t("address.invite")} autocomplete="off" error=${state.error} readonly=${state.busy}
      onKeyDown=${(/** @type {KeyboardEvent} */ event) => event.key === "Enter" && !event.isComposing && submit(event)} />
    <p><button type="button" class="btn" aria-disabled=${state.busy} onClick=${submit}>${t("address.sendInvitation")}</button></p>
    ${state.sent && html`<p class="note" role="status">${t("address.invited", { address: state.sent })}</p>`}`;
}
