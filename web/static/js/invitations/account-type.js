import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";

/**
 * Explains what the people who register with an invitation will be able to read, and offers to make them guests.
 * @param {{guest: boolean, onChoose: (guest: boolean) => void}} props
 */
export function AccountType({ guest, onChoose }) {
  /** @param {boolean} value @param {string} label @param {string} access */
  const option = (value, label, access) => html`<label>
    <input type="radio" name="account-type" value=${value ? "guest" : "member"} checked=${guest === value} onChange=${() => onChoose(value)} />
    <span><b>${label}</b><small class="soft">${access}</small></span></label>`;
  return html`<fieldset class="choice"><legend>${t("invitations.accountType")}</legend>
    ${option(false, t("common.member"), t("invitations.memberAccess"))}
    ${option(true, t("people.guest"), t("invitations.guestAccess"))}</fieldset>`;
}
