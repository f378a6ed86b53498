// The members in the details of a conversation, and the search among them.
import { html, useEffect, useState } from "../ui/view.js";
import { findMembers } from "../../sdk/people.js";
import { locale, rich, t } from "../i18n/translate.js";
import { count } from "../lib/format.js";
import { folded, printable } from "../people/names.js";
import { Avatar } from "../ui/avatar.js";
import { Icon } from "../ui/icons.js";
import { manages, mayInvite, ranks } from "./roles.js";

/** @typedef {{members: {user: string, role: string, name?: string, invited?: boolean, disabled?: boolean}[], matches: number}} Found */

const pageRows = 60;
const typingPause = 150; // ms
const roleNames = { owner: t("common.owner"), admin: t("common.admin"), writer: "", reader: t("common.readOnly") };

/** Searches what the page has: the first 500 members, under the names that it has read. @returns {Found} */
function findHere({ people }, room, text, limit) {
  const words = folded(text).split(/\s+/).map((word) => word.replace(/^@/, ""));
  const fits = ({ user }) => words.every((word) => folded(`${people.name(user)} ${user}`).includes(word));
  const all = room.info.members.filter(fits);
  all.sort((a, b) => ranks.indexOf(a.role) - ranks.indexOf(b.role) || people.name(a.user).localeCompare(people.name(b.user), locale));
  return { members: all.slice(0, limit), matches: all.length };
}

/** Asks the service, a page at a time. The last answer stays until the next one is there. @returns {Found | null} */
function useFound(model, room, text, limit, wanted) {
  const [found, setFound] = useState(null);
  useEffect(() => {
    if (!wanted) return setFound(null);
    let current = true;
    const ask = async () => {
      const have = found?.text === text && found.info === room.info ? found.members : [];
      const page = await findMembers(model.session, room.id, text, { offset: have.length, limit: Math.min(Math.max(limit - have.length, 1), 500) });
      const members = [...new Map([...have, ...page.members].map((member) => [member.user, member])).values()];
      return { members, matches: page.matches, text, info: room.info };
    };
    const timer = setTimeout(() => ask().catch(() => ({ failed: true })).then((next) => current && setFound(next)), text ? typingPause : 0);
    return () => {
      current = false;
      clearTimeout(timer);
    };
  }, [text, limit, wanted, room.info]);
  return wanted ? found : null;
}

/** @param {{model: import("../state/model.js").Model, room: import("../state/room.js").Room, role: string, onAdd: () => void}} props */
export function Members({ model, room, role, onAdd }) {
  const [text, setText] = useState("");
  const [limit, setLimit] = useState(pageRows);
  const { people, me } = model;
  const total = room.info?.member_count ?? 0;
  const query = text.trim();
  const remote = model.has("people") && (query !== "" || total > pageRows);
  /** @type {any} */
  const told = useFound(model, room, query, limit, model.has("people")); // of a short list, only who is invited or disabled
  const answer = remote ? told : null;
  const invited = new Set(told?.members?.filter((member) => member.invited).map(({ user }) => user));
  const disabled = new Set(told?.members?.filter((member) => member.disabled).map(({ user }) => user));
  // A long list waits for the service, which spares the page reading every name.
  const waiting = remote && !answer && total > pageRows;
  const { members, matches } = waiting ? { members: [], matches: 0 } : answer?.members ? answer : findHere(model, room, query, limit);
  const partial = !waiting && !answer?.members && (room.info?.members.length ?? 0) < total;
  const { ghosts = [], anew = [] } = model.privacy?.statusOf(room) ?? {};
  const type = ({ target }) => {
    setText(target.value);
    setLimit(pageRows);
  };
  const row = ({ user, role: has, name: given }) => {
    const label = people.name(user);
    const name = label === user && given ? printable(given) : label;
    const shut = ghosts.includes(user) || anew.some((one) => one.user === user);
    const access = shut ? t("details.noAccess") : invited.has(user) ? t("details.invited") : roleNames[has];
    const state = disabled.has(user) || people.disabled(user) ? t("details.disabled") : access;
    const shown = html`<bdi translate="no">${(room.private && model.privacy?.nameWithID(user)) || name}</bdi>`;
    return html`<li key=${user}><button class="rowb" data-user=${user} aria-haspopup="dialog">
      <${Avatar} id=${user} name=${name} size="s" presence=${user === me ? "on" : model.presence(user)} />
      <span class="grow cut">${user === me ? rich("reactions.ownName", { name: shown }) : shown}</span>
      <span class="soft role">${state}</span></button></li>`;
  };
  const said = partial ? t("details.partialMembers", { number: room.info?.members.length ?? 0 }) : query && !waiting && tally(matches, total);
  return html`<div class="head"><h3>${t("common.members")} <span class="soft num">${count(total)}</span></h3>
      ${mayInvite(room) && html`<button class="btn bare s" onClick=${onAdd}><${Icon} name="plus" s />${t("common.add")}</button>`}</div>
    <div class="among"><label class="seek"><${Icon} name="search" s />
        <input type="search" placeholder=${t("details.nameOrUsername")} aria-label=${t("details.searchMembers")} maxlength="200"
          dir=${text ? "auto" : null} value=${text} onInput=${type} /></label>
      <p class="soft num" role="status">${said}</p>
      ${invited.size > 0 && manages(role) && html`<p class="soft">${t("details.invitedHint")}</p>`}</div>
    <ul class="rows members">${members.map(row)}
      ${matches > members.length && html`<li key="more"><button class="rowb further" onClick=${() => setLimit(members.length + pageRows)}>
        ${t("details.showMoreMembers", { total: matches })}</button></li>`}</ul>`;
}

const tally = (matches, total) => (matches ? t("details.matchingMembers", { matches, total }) : t("details.noMembersFound"));
