// The members in the details of a conversation, and the search among them.
import { html, useEffect, useRef, useState } from "../ui/view.js";
import { findMembers } from "../../sdk/people.js";
import { mayInvite, mayManage, ranks } from "../../sdk/access.js";
import { printable } from "../../sdk/names.js";
import { debounce } from "../../sdk/search/debounce.js";
import { matcherOf } from "../../sdk/search/people.js";
import { locale, rich, t } from "../i18n/translate.js";
import { count } from "../lib/format.js";
import { Avatar } from "../ui/avatar.js";
import { Icon } from "../ui/icons.js";

/** @typedef {{members: {user: string, role: string, name?: string, invited?: boolean, disabled?: boolean, guest?: boolean}[], matches: number}} Found */

const pageRows = 60;
const sectionRows = 300; // "Show more" extends the list up to this length, and then starts a new section
const typingPause = 150; // ms
const firstSection = { cursors: [], limit: pageRows };
const roleNames = { owner: t("common.owner"), admin: t("common.admin"), writer: "", reader: t("common.readOnly") };

/** Searches what the page has: the first 500 members, under the names that it has read. @returns {Found} */
function findHere({ people }, room, text, limit) {
  const fits = matcherOf(text);
  const all = room.info.members.filter(({ user }) => fits(`${people.name(user)} ${user}`));
  all.sort((a, b) => ranks.indexOf(a.role) - ranks.indexOf(b.role) || people.name(a.user).localeCompare(people.name(b.user), locale));
  return { members: all.slice(0, limit), matches: all.length };
}

/** Reads one section of the list, given the cursors that lead to it. The last answer stays until the next one is there. @returns {Found | null} */
function useFound(model, room, text, { cursors, limit }) {
  const [found, setFound] = useState(null);
  useEffect(() => {
    const page = cursors.at(-1);
    const ask = async () => ({ cursors, ...(await findMembers(model.session, room.id, text, { page, limit })) });
    return debounce(text ? typingPause : 0, () => ask().catch(() => ({ failed: true })), setFound);
  }, [text, cursors, limit, room.info]);
  return found;
}

/** @param {{model: import("../state/model.js").Model, room: import("../state/room.js").Room, onAdd: () => void}} props */
export function Members({ model, room, onAdd }) {
  const [text, setText] = useState("");
  const [section, setSection] = useState(firstSection);
  const heading = useRef();
  const { people, me } = model;
  const total = room.size;
  const query = text.trim();
  const remote = query !== "" || total > pageRows;
  /** @type {any} */
  const told = useFound(model, room, query, section); // of a short list, only who is invited or disabled
  const answer = remote ? told : null;
  const invited = new Set(told?.members?.filter((member) => member.invited).map(({ user }) => user));
  const disabled = new Set(told?.members?.filter((member) => member.disabled).map(({ user }) => user));
  const guests = new Set(told?.members?.filter((member) => member.guest).map(({ user }) => user));
  // A long list waits for the service, which spares the page reading every name.
  const waiting = remote && !answer && total > pageRows;
  const { members, matches } = waiting ? { members: [], matches: 0 } : answer?.members ? answer : findHere(model, room, query, section.limit);
  const partial = !waiting && !answer?.members && (room.info?.members.length ?? 0) < total;
  const { ghosts = [], anew = [] } = model.privacy?.statusOf(room) ?? {};
  const type = ({ target }) => {
    setText(target.value);
    setSection(firstSection);
  };
  const { cursors = firstSection.cursors, next } = answer ?? {};
  const turnTo = (to) => {
    setSection({ cursors: to, limit: sectionRows });
    heading.current.scrollIntoView();
    heading.current.focus();
  };
  const hasMore = next || (!cursors.length && matches > members.length);
  const showMore = () => (answer?.members?.length >= sectionRows ? turnTo([...cursors, next]) : setSection({ cursors, limit: members.length + pageRows }));
  const row = ({ user, role: has, name: given }) => {
    const label = people.name(user);
    const name = label === user && given ? printable(given) : label;
    const shut = ghosts.includes(user) || anew.some((one) => one.user === user);
    const access = shut ? t("details.noAccess") : invited.has(user) ? t("details.invited") : roleNames[has];
    const state = disabled.has(user) || people.disabled(user) ? t("details.disabled") : access;
    const shown = html`<bdi translate="no">${(room.private && model.privacy?.nameWithID(user)) || name}</bdi>`;
    return html`<li key=${user}><button class="rowb" data-user=${user} aria-haspopup="dialog">
      <${Avatar} id=${user} name=${name} size="s" presence=${user === me ? "on" : model.dot(user)} />
      <span class="grow cut">${user === me ? rich("reactions.ownName", { name: shown }) : shown}</span>
      ${guests.has(user) ? html`<span class="guest-label">${t("people.guest")}</span>` : people.tag(user)}
      <span class="soft role">${state}</span></button></li>`;
  };
  const said = partial ? t("details.partialMembers", { number: room.info?.members.length ?? 0 }) : query && !waiting && tally(matches, total, answer?.partial);
  return html`<div class="head"><h3 ref=${heading} tabindex="-1">${t("common.members")} <span class="soft num">${count(total)}</span></h3>
      ${mayInvite(room) && html`<button class="btn bare s" onClick=${onAdd}><${Icon} name="plus" s />${t("common.add")}</button>`}</div>
    <div class="among"><label class="seek"><${Icon} name="search" s />
        <input type="search" placeholder=${t("details.nameOrUsername")} aria-label=${t("details.searchMembers")} maxlength="200"
          dir=${text ? "auto" : null} value=${text} onInput=${type} /></label>
      <p class="soft num" role="status">${said}</p>
      ${invited.size > 0 && mayManage(room) && html`<p class="soft">${t("details.invitedHint")}</p>`}</div>
    <ul class="rows members">
      ${cursors.length > 0 && html`<li key="previous"><button class="rowb further" onClick=${() => turnTo(cursors.slice(0, -1))}>
        ${t("details.showPreviousMembers")}</button></li>`}
      ${members.map(row)}
      ${hasMore && html`<li key="more"><button class="rowb further" onClick=${showMore}>
        ${t("details.showMoreMembers", { total: matches })}</button></li>`}</ul>`;
}

function tally(matches, total, partial) {
  if (partial) return t("common.moreMatches");
  return matches ? t("details.matchingMembers", { matches, total }) : t("details.noMembersFound");
}
