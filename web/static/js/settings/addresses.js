// The settings page that lists, adds, verifies and removes the user's email addresses.
import { html, useEffect, useState } from "../ui/view.js";
import { emailAddresses, removeEmail, verifyEmail } from "../../sdk/email.js";
import { errorText } from "../i18n/error-text.js";
import { locale, t } from "../i18n/translate.js";
import { FormDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { emailAddress, oldPassword, useForm } from "../ui/form.js";
import { IconButton } from "../ui/icon-button.js";

/** @param {{model: import("../state/model.js").Model}} props */
export function Addresses({ model: { session } }) {
  const [list, setList] = useState(/** @type {Awaited<ReturnType<typeof emailAddresses>> | null} */ (null));
  const [note, setNote] = useState(/** @type {[text: string, look: string] | null} */ (null));
  const [dialog, setDialog] = useState(/** @type {{address: string, remove?: boolean} | null} */ (null));
  const load = () => emailAddresses(session).then(setList, (error) => setNote([errorText(error), "bad"]));
  useEffect(() => {
    load();
    addEventListener("focus", load); // the link opens in another tab
    return () => removeEventListener("focus", load);
  }, []);
  const send = async (/** @type {string} */ to, /** @type {string} */ password) => {
    await verifyEmail(session, { to, password, locale }).finally(load);
    const known = list?.addresses.some(({ address, verified }) => verified && address === to.toLowerCase());
    setNote([known ? t("address.nowVerified", { address: to }) : t("address.linkSent", { address: to }), "ok"]);
  };
  const remove = (/** @type {string} */ address) => removeEmail(session, address).then(load).then(() => setNote(null));
  const close = () => setDialog(null);
  const card = (/** @type {import("../../sdk/email.js").EmailAddress} */ { address, verified, primary, managed }) => html`<li key=${address}>
    <span class="grow"><b><bdi dir="ltr" translate="no">${address}</bdi></b>
      <small>${primary ? t("address.primary") : verified ? t("address.verified") : t("address.unverified")}</small>
      ${!verified && html`<button class="btn s" onClick=${() => setDialog({ address })}>${t("address.resend")}</button>`}</span>
    ${!managed && html`<${IconButton} icon="trash" label=${t("common.remove")} onClick=${() => setDialog({ address, remove: true })} />`}</li>`;
  return html`<p class="soft">${t("address.purpose")}</p>
    ${note && html`<p class="note ${note[1]}" role="status">${note[0]}</p>`}
    ${!!list?.addresses.length && html`<ul class="cards">${list.addresses.map(card)}</ul>`}
    ${list && html`<p><button class="btn main" onClick=${() => setDialog({ address: "" })}>${t("address.add")}</button></p>`}
    ${dialog?.remove
      ? html`<${FormDialog} title=${t("address.removeTitle")} button=${t("common.remove")} danger run=${() => remove(dialog.address)} onClose=${close}>
          <p>${t("address.removeEffect", { address: dialog.address })}</p><//>`
      : dialog && html`<${SendLink} address=${dialog.address} askPassword=${list?.password_required} send=${send} onClose=${close} />`}`;
}

/** @param {{address: string, askPassword: boolean, send: (to: string, password: string) => Promise<void>, onClose: () => void}} props */
function SendLink({ address, askPassword, send, onClose }) {
  const [{ email, password }, bind] = useForm({ email: address, password: "" });
  return html`<${FormDialog} title=${t("address.verifyTitle")} button=${t("address.sendLink")} run=${() => send(email.trim(), password)} onClose=${onClose}>
    <${Field} ...${bind("email")} ...${emailAddress} required />
    ${askPassword && html`<${Field} ...${bind("password")} label=${t("settings.currentPassword")} ...${oldPassword} />`}<//>`;
}
