import { html, useEffect, useLayoutEffect, useRef, useState } from "../ui/view.js";
import { candidates } from "../../sdk/search/people.js";
import { userGroupsOf } from "../../sdk/state/user-groups.js";
import { t } from "../i18n/translate.js";
import { listOf } from "../lib/format.js";
import { useChanges } from "../lib/observable.js";
import { Avatar } from "../ui/avatar.js";
import { Icon } from "../ui/icons.js";
import { Person, usePeople } from "./user-search.js";

const canRegister = (user) => /^[a-z\d][a-z\d._-]{1,29}$/.test(user);

/** Explains what happens to a username that no one has yet. @param {{invites: boolean, direct?: boolean, privately?: boolean}} options */
function unregisteredHint({ invites, direct, privately }) {
  if (privately) return t("people.mustSignInFirst");
  if (!invites) return t("people.futureUserCanRead");
  return direct ? t("people.futureUserMissesMessages") : t("people.futureUserNeedsLink");
}

// Picks users by name, id or address. Enter takes the one that is highlighted.
export function UserPicker({ model, label, users, onChange, max = Infinity, without = [], hint, direct, privately }) {
  const { people } = model;
  const groups = userGroupsOf(model.client);
  useChanges(people, groups);
  useEffect(() => void groups.refresh(0), [groups]);
  const [text, setText] = useState("");
  const [picked, pick] = useState(null);
  const input = useRef();
  const typed = text.trim();
  const full = users.length >= max;
  const remote = usePeople(model, full ? "" : text);
  const found = full ? [] : candidates(people, text, remote.users, [...users, ...without], groups.all);
  const handle = typed.replace(/^@/, "").toLowerCase();
  const nobody = groups.all.has(handle) ? t("error.userGroupAsUser", { name: handle }) : t("people.noMatches");
  const at = Math.max(typed ? 0 : -1, found.indexOf(picked));
  const strangers = users.filter((user) => people.unknown(user));
  const disabled = [...users, typed].filter((user) => people.disabled(user));
  // The service says "unknown" only a few times, so its silence proves nothing.
  const seen = useRef(new Set()).current;
  for (const user of remote.users) seen.add(user);
  const invites = people.invites && !privately;
  const unsure = users.filter((user) => invites && canRegister(user) && !seen.has(user) && !people.person(user).name && !strangers.includes(user));
  const consequence = unregisteredHint({ invites, direct, privately });
  // A name that was typed but not picked must not be left out silently.
  useLayoutEffect(() => input.current.setCustomValidity(typed && t("people.pickOrClear")), [typed]);
  const type = (next) => {
    setText(next);
    pick(null);
  };
  const add = (user) => {
    onChange([...users, user]);
    type("");
    input.current.focus();
  };
  const onKeyDown = (event) => {
    const { key } = event;
    if (key === "ArrowDown") pick(found[at + 1] ?? found[0]);
    else if (key === "ArrowUp") pick(found[at - 1] ?? found.at(-1));
    else if ((key === "Enter" || key === ",") && found[at]) add(found[at]);
    else if (key === "Backspace" && !text && !event.repeat) onChange(users.slice(0, -1));
    else return;
    event.preventDefault();
  };
  const pill = (user) => html`<span key=${user}><${Avatar} id=${user} name=${people.name(user)} size="xs" /><bdi class="cut">${people.name(user)}</bdi>
    ${people.tag(user)}
    <button type="button" aria-label=${t("people.removeUser", { name: people.name(user) })} onClick=${() => onChange(users.filter((u) => u !== user))}>
      <${Icon} name="close" s /></button></span>`;
  const offer = (user, i) => html`<li key=${user} role="none">
    <button type="button" id="found-${i}" role="option" aria-selected=${i === at} onClick=${() => add(user)}>
      <${Person} people=${people} user=${user} /></button></li>`;
  return html`<div class="field"><label for="people">${label}</label>
    <div class="input pills">${users.map(pill)}
      <input id="people" ref=${input} dir="auto" value=${text} onInput=${(event) => type(event.target.value)} onKeyDown=${onKeyDown}
        aria-controls=${found[0] && "found"} aria-activedescendant=${found[at] && `found-${at}`}
        placeholder=${users.length ? null : t("people.searchPlaceholder")} autocomplete="off" autocapitalize="none" spellcheck="false" autofocus /></div>
    ${strangers.length > 0 && html`<p class="error" role="alert"><${Icon} name="alert" s />
      <span><span>${t("people.notRegistered", { names: listOf(strangers) })}</span> <span>${consequence}</span></span></p>`}
    ${disabled.length > 0 && html`<p class="error" role="alert"><${Icon} name="alert" s />${t("people.disabledUsers", { names: listOf(disabled) })}</p>`}
    ${unsure.length > 0 && html`<p class="hint" role="status">
      <span>${t("people.notFound", { names: listOf(unsure) })}</span> <span>${consequence}</span></p>`}
    ${found.length > 0 && html`<ul class="found" id="found" role="listbox" aria-label=${t("people.suggestions")}>${found.map(offer)}</ul>`}
    ${typed && !full && !found.length && !remote.waiting && html`<p class="hint" role="status">${nobody}</p>`}
    ${(full || hint) && html`<p class="hint">${full ? t("people.selectionLimit", { count: max }) : hint}</p>`}</div>`;
}
