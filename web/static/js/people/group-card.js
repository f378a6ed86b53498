import { html, useEffect, useState } from "../ui/view.js";
import { getUserGroup } from "../../sdk/user-groups.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";
import { Avatar } from "../ui/avatar.js";
import { Popover } from "./popover.js";

const membersMore = 50;

/**
 * The members of a user group, beside its mention.
 * @param {{model: import("../state/model.js").Model, group: string, beside: Element | null, onClose: () => void}} props
 */
export function GroupCard({ model, group: handle, beside, onClose }) {
  const [{ name, members, error }, setGroup] = useState({});
  const [shown, setShown] = useState(membersMore);
  useChanges(model.people);
  useEffect(() => void getUserGroup(model.session, handle).then(setGroup, (cause) => setGroup({ error: errorText(cause) })), [handle]);
  const row = (/** @type {string} */ user) => html`<li key=${user}><button class="rowb" data-user=${user}>
    <${Avatar} id=${user} name=${model.people.name(user)} size="s" />
    <span class="grow cut" dir="auto" translate="no">${model.people.name(user)}</span></button></li>`;
  return html`<${Popover} label="@${handle}" beside=${beside} onClose=${onClose}>
    <div class="hero"><h2 dir="auto" translate="no">${name || `@${handle}`}</h2>
      <p class="soft" role="status">${error ?? (members ? t("common.memberCount", { count: members.length }) : t("common.loading"))}</p></div>
    ${members?.length > 0 && html`<ul class="rows last">${members.slice(0, shown).map(row)}
      ${members.length > shown &&
        html`<li><button class="rowb" onClick=${() => setShown(shown + membersMore)}>${t("common.showMore")}</button></li>`}</ul>`}<//>`;
}
