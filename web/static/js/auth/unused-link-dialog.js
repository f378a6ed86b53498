import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { InfoDialog } from "../ui/dialog.js";
import { SignInError } from "./sso.js";

/**
 * Tells a user who is signed in why the link that they have opened had no effect.
 * @param {{model: import("../state/model.js").Model, link: {original: {kind: string, value: string}, reason?: string}, onClose: () => void}} props
 */
export const UnusedLinkDialog = ({ model, link: { original, reason }, onClose }) =>
  html`<${InfoDialog} title=${t("auth.signedInAs", { name: model.people.name(model.me) })} button=${t("common.close")} onClose=${onClose}>
    ${original.kind === "refused" ? html`<${SignInError} value=${original.value} />` : html`<p>${reason ?? t("auth.signOutForInvitation")}</p>`}<//>`;
