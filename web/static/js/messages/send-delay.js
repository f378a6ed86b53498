import { html, useState } from "../ui/view.js";
import { t } from "../i18n/translate.js";

/**
 * Offers to delete a message that cannot be sent right now, and warns if closing the page would lose it.
 * @param {{item: import("../../sdk/index.js").Outgoing, room: {model: import("../state/model.js").Model}}} props
 */
export function SendDelay({ item, room: { model } }) {
  const [tooLate, setTooLate] = useState(false);
  const warning = tooLate ? t("messages.maybeSent") : item.volatile && t("messages.notSaved");
  return html`<p class="why delayed">${warning && html`<span role="alert">${warning}</span>`}
    ${!tooLate && html`<button class="btn bare s" onClick=${() => setTooLate(!model.client.discard(item.id))}>${t("messages.cancelSending")}</button>`}</p>`;
}
