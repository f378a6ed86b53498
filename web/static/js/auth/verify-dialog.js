import { html, useState } from "../ui/view.js";
import { confirmEmail } from "../../sdk/email.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { FormDialog, InfoDialog } from "../ui/dialog.js";
import { useEmailLink } from "./email-link.js";

/**
 * Verifies an email address for the signed-in user, who has opened the emailed link.
 * @param {{model: import("../state/model.js").Model, nodes: import("../../sdk/index.js").Nodes, link: {value: string}, onClose: () => void}} props
 */
export function VerifyDialog({ model, nodes, link, onClose }) {
  const { user, address, error } = useEmailLink(nodes, link.value);
  const [done, setDone] = useState(false);
  const title = t("address.verifyTitle");
  const say = (/** @type {string} */ text) => html`<${InfoDialog} title=${title} button=${t("common.close")} onClose=${onClose}><p>${text}</p><//>`;
  if (error) return say(errorText(error));
  if (!user) return null;
  if (user !== model.me) return say(t("address.signInToVerify", { user, address }));
  if (done) return say(t("address.nowVerified", { address }));
  const verify = async () => {
    await confirmEmail(model.session, link.value);
    await new Promise(() => setDone(true)); // resolving would close the dialog
  };
  return html`<${FormDialog} title=${title} button=${t("address.verify")} run=${verify} onClose=${onClose}>
    <p>${t("address.verifyQuestion", { user, address })}</p><//>`;
}
