// What a person's card and the details of a direct conversation both show.
import { html, useEffect, useState } from "../ui/view.js";
import { inCommon } from "../../sdk/people.js";
import { t } from "../i18n/translate.js";
import { clock, day, since } from "../lib/format.js";
import { addressOf } from "../shell/links.js";
import { Avatar } from "../ui/avatar.js";

/** @typedef {{model: import("../state/model.js").Model, user: string}} About */

const commonShown = 3;

/** @param {About} about */
function statusOf({ model, user }) {
  if (model.people.disabled(user)) return t("people.accountDisabled");
  if (model.paused(user)) return t("availability.doNotDisturb");
  const state = model.presence(user);
  if (state) return state === "on" ? t("people.online") : t("people.away");
  const { seen } = model.client.presenceOf(user);
  if (!seen) return "";
  return day(seen) === day(Date.now()) ? t("people.lastSeenToday", { time: clock(seen) }) : t("people.lastSeenOn", { date: since(seen) });
}

/** @param {About & {heading?: string}} props */
export function Profile({ model, user, heading = "h3" }) {
  const { people, me } = model;
  useEffect(() => people.doubt(user), [user]);
  const name = people.name(user);
  const status = user !== me && statusOf({ model, user });
  const about = people.about(user);
  return html`<div class="hero"><${Avatar} id=${user} name=${name} presence=${user === me ? "on" : model.dot(user)} size="xl" />
    <${heading} dir="auto" translate="no">${name}<//>
    <p class="soft"><span class="mono" dir="ltr" translate="no">${people.handle(user) || user}</span>${status && ` · ${status}`}</p>
    ${people.tag(user) && html`<p>${people.tag(user)}</p>`}
    ${people.status(user) && html`<p class="custom-status" dir="auto">${people.status(user)}</p>`}
    ${about && html`<p dir="auto">${about}</p>`}</div>`;
}

/** The groups and channels of both. @param {About & {go: (path: string) => void}} props */
export function InCommon({ model, user, go }) {
  const [shared, setShared] = useState([]);
  const [all, setAll] = useState(false);
  const known = model.loaded && user !== model.me;
  useEffect(() => void (known && inCommon(model.session, user).then(setShared, () => {})), [user, known]); // the rest is useful without it
  if (!shared.length) return null;
  const hidden = all ? 0 : Math.max(0, shared.length - commonShown);
  const row = ({ conv, title }, i) => html`<li key=${i}><button class="rowb" onClick=${() => go(addressOf(conv))}>
    <${Avatar} room id=${conv} size="s" /><span class="grow cut" dir="auto">${model.titleOf({ conv, title })}</span></button></li>`;
  // It has the key of the first row that it reveals, which so inherits the focus.
  const more = html`<li key=${commonShown}><button class="rowb further" onClick=${() => setAll(true)}>
    ${t("people.moreInCommon", { count: hidden })}</button></li>`;
  return html`<div class="head"><h3>${t("people.groupsInCommon")}</h3></div>
    <ul class="rows common">${shared.slice(0, shared.length - hidden).map(row)}${hidden > 0 && more}</ul>`;
}
