import { html } from "../ui/view.js";
import { accountMay } from "../../sdk/state/grants.js";
import { t } from "../i18n/translate.js";

/**
 * Suggests how to start to a user who has no conversations.
 * @param {{model: import("../state/model.js").Model, tell: (dialog: string) => void}} props
 */
export const FirstSteps = ({ model, tell }) =>
  accountMay(model.client).guest ? html`<p>${t("list.guestFirstSteps")}</p>` : html`<p>${t("list.firstSteps")}</p>
    <button class="btn main" onClick=${() => tell("create")}>${t("list.newConversation")}</button>
    <button class="btn bare" onClick=${() => tell("browse")}>${t("channels.browse")}</button>`;
