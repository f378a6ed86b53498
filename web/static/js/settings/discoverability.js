import { html, useEffect, useState } from "../ui/view.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";

const reaches = { everyone: t("settings.everyone"), shared: t("settings.myContacts"), nobody: t("settings.nobody") };

/** The setting that says who finds the user by name. @param {{model: import("../state/model.js").Model}} props */
export function Discoverability({ model: { session } }) {
  const [reach, setReach] = useState(null); // until it has come
  const [failure, setFailure] = useState(null);
  const failed = (error) => setFailure(errorText(error));
  // The first answer may come after the user has chosen.
  const take = ({ settings: { findable } }) => setReach((chosen) => chosen ?? (Object.hasOwn(reaches, findable) ? findable : "everyone"));
  useEffect(() => void session.http("GET", "/v1/settings").then(take, failed), []);
  const choose = (next) => {
    setFailure(null);
    session.http("PUT", "/v1/settings/findable", next).then(() => setReach(next), failed);
  };
  const choice = ([value, text]) => html`<button aria-pressed=${reach === value} onClick=${() => choose(value)}>${text}</button>`;
  return html`<div class="cards findable"><div class="set"><span class="grow">${t("settings.whoCanFindMe")}</span>
      <div class="seg" role="group" aria-label=${t("settings.whoCanFindMe")}>${Object.entries(reaches).map(choice)}</div></div></div>
    <p class="soft">${t("settings.whoCanFindMeHint")}</p>
    ${failure && html`<p class="note bad" role="alert">${failure}</p>`}`;
}
