// The part of the password form that shows the user's incoming webhooks, which outlast the password unless the user stops them.
import { html, useEffect, useState } from "../ui/view.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { dateAndTime } from "../lib/date-time.js";
import { addressOf } from "../shell/links.js";

/** @typedef {{conv: string, id: string, name: string, time: number}} OwnWebhook */

/** @param {{model: import("../state/model.js").Model, revoke: boolean, onToggle: (revoke: boolean) => void}} props */
export function OwnWebhooks({ model, revoke, onToggle }) {
  const [webhooks, setWebhooks] = useState(/** @type {OwnWebhook[]} */ ([]));
  const [failure, setFailure] = useState("");
  useEffect(() => {
    model.session.http("GET", "/v1/account/incoming").then((own) => setWebhooks(own.webhooks), (error) => setFailure(errorText(error)));
  }, []);
  if (!webhooks.length && !failure) return null;
  /** @param {OwnWebhook} webhook */
  const row = ({ conv, id, name, time }) => html`<li key=${conv + id}><span class="grow">
    <a href=${addressOf(conv)} dir="auto" translate="no">${name}</a><small>${dateAndTime(time)}</small></span></li>`;
  return html`<label class="setting-switch"><span class="grow"><b>${t("settings.stopWebhooks")}</b><small>${t("settings.stopWebhooksHint")}</small></span>
      <input id="stop-webhooks" type="checkbox" role="switch" class="switch" checked=${revoke} onChange=${() => onToggle(!revoke)} /></label>
    ${failure ? html`<p class="soft">${failure}</p>` : html`<ul class="records" aria-label=${t("webhooks.title")}>${webhooks.map(row)}</ul>`}`;
}
