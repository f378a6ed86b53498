// The settings page that lists the users whom the user has blocked.
import { html, useState } from "../ui/view.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";

/** @param {{model: import("../state/model.js").Model}} props */
export function BlockedUsers({ model }) {
  const blocked = [...model.rooms.values()].filter((room) => room.row.blocked && !room.private);
  useChanges(model, model.people);
  const [failure, setFailure] = useState(null);
  const row = (room) => {
    const name = model.people.name(room.other);
    const unblock = () => room.set({ blocked: false }).then(() => setFailure(null), (error) => setFailure(errorText(error)));
    return html`<li key=${room.id}><span class="grow"><bdi translate="no">${name}</bdi><small translate="no">${model.people.handle(room.other)}</small></span>
      <button class="btn s" aria-label=${t("people.unblockUser", { name })} onClick=${unblock}>${t("conversation.unblock")}</button></li>`;
  };
  return html`<div class="cards form">
    <p class="soft">${t("settings.blockedHint")}</p>
    ${failure && html`<p class="note bad" role="alert">${failure}</p>`}
    ${blocked.length ? html`<ul class="records">${blocked.map(row)}</ul>` : html`<p role="status">${t("settings.noBlockedUsers")}</p>`}</div>`;
}
