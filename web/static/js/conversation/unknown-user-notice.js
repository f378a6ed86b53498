import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";

/**
 * Warns that the recipient of a direct message has never signed in.
 * @param {{model: import("../state/model.js").Model, room: import("../state/room.js").Room}} props
 */
export function UnknownUserNotice({ model, room }) {
  const { other } = room;
  if (room.log.entries.some(({ sender }) => sender === other)) return null;
  return html`<p class="closed"><span>${t("conversation.unknownUser", { name: other })}</span>
    ${model.people.invited(other) && html` <span>${t("conversation.unregisteredUser")}</span>`}</p>`;
}
