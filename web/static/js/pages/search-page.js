// The results of a search in one conversation or in all of them.
import { html, useEffect, useLayoutEffect, useMemo, useRef, useState } from "../ui/view.js";
import { recentSenders } from "../../sdk/compose/audience.js";
import { isQuery, searchPause } from "../../sdk/search/messages.js";
import { day, finished, fromUser, namesConversation } from "../../sdk/search/operators.js";
import { locale, t } from "../i18n/translate.js";
import { useTabState } from "../lib/tab-state.js";
import { keyOfHit, SearchResults } from "../search/results.js";
import { blankForm, ScopeNotes, searchAddress, useEncryptedForm } from "../search/scope.js";
import { OperatorHints, OperatorValues } from "../search/suggestions.js";
import { caveatOf, says, useSearch } from "../search/use-search.js";
import { addressOf } from "../shell/links.js";
import { origin } from "../shell/place.js";
import { Icon } from "../ui/icons.js";
import { Page } from "./page.js";

/** @import { Form } from "../search/scope.js" */
/** @import { Room } from "../state/room.js" */
/** @import { PageProps } from "./page.js" */

const spans = [["", t("search.anyTime")], ["7", t("search.pastWeek")], ["31", t("search.pastMonth")], ["366", t("search.pastYear")]];

const Select = ({ label, value, options, onPick }) =>
  html`<select aria-label=${label} value=${value} onChange=${(event) => onPick(event.target.value)}>
    ${options.map(([key, text]) => html`<option value=${key}>${text}</option>`)}</select>`;

/** Keeps the form in the address. @param {PageProps["place"]} place @returns {[Form, (form: Form) => void]} */
function useAddressForm(place) {
  const initial = useMemo(() => {
    const { q = "", from = "", days } = Object.fromEntries(new URLSearchParams(place.params));
    return { q, from, days: spans.some(([value]) => value === days) ? days : "" };
  }, [place]);
  const [edited, setEdited] = useState(null);
  const form = edited?.initial === initial ? edited.form : initial;
  useLayoutEffect(() => {
    if (form === initial) return undefined;
    const timer = setTimeout(() => {
      if (origin().from) history.replaceState({ ...origin(), from: searchAddress(form) }, ""); // the address is that of a result
      else history.replaceState(history.state, "", searchAddress(form));
    }, searchPause); // browsers limit the rate
    return () => clearTimeout(timer);
  }, [form]);
  return [form, (next) => setEdited({ initial, form: next })];
}

/** Returns the options of the filter by sender. @param {PageProps["model"]} model @param {Room | null} room @param {string} chosen */
function useSenders({ people, me }, room, chosen) {
  useEffect(() => void (room && !room.info && room.loadInfo()), [room]);
  return useMemo(() => {
    const everyone = () => people.known().filter((user) => !people.unknown(user)); // such as the handle of a deleted user group
    const users = !room ? everyone() : room.crowded ? recentSenders(room.log) : (room.info?.members.map(({ user }) => user) ?? []);
    return [...new Set([me, ...users, chosen || me])].map((user) => [user, people.name(user)]).sort(([, a], [, b]) => a.localeCompare(b, locale));
  }, [room, room?.info, chosen, people.version]);
}

/** @param {PageProps} props */
export function SearchPage({ model, place, go, open, selected }) {
  const room = place.within ? model.room(place.within) : null;
  // What is typed in an encrypted conversation stays in this tab's memory, also when the search is widened.
  const encrypted = room ? room.private : place.params === "encrypted";
  const forms = { room: useTabState(`search ${room?.id}`, blankForm, encrypted), encrypted: useEncryptedForm(), address: useAddressForm(place) };
  const [form, setForm] = room ? forms.room : encrypted ? forms.encrypted : forms.address;
  const { q: words, from, days, widened } = form;
  const set = (field) => (value) => setForm({ ...form, [field]: value });
  const narrowable = room && !namesConversation(finished(words));
  const here = narrowable && !widened;
  // The filters come first, because an unclosed quote extends to the end of the query.
  const text = isQuery(words) ? [from && fromUser(from), days && `after:${day(Number(days))}`, words].filter(Boolean).join(" ") : "";
  const [found, more, retry] = useSearch(model, text, { conv: here ? room.id : undefined, allPrivate: encrypted && !here, remember: "search" });
  const senders = useSenders(model, here ? room : null, from);
  const box = useRef();
  useLayoutEffect(() => {
    if (selected) return; // the focus belongs to the result that is open
    box.current.focus();
    box.current.select();
  }, [place]);

  const scope = here ? model.title(room) : encrypted ? t("search.allEncrypted") : t("search.all");
  const suggestions = { model, query: words, encrypted, onChange: set("q") };
  const fields = html`<div class="find" role="search">
    <label class="seek"><${Icon} name="search" s />
      <input ref=${box} type="search" aria-label=${t("search.field")} placeholder=${t("search.field")} value=${words}
        onInput=${(event) => set("q")(event.target.value)} /></label>
    <${OperatorValues} ...${suggestions} withDirectory=${!encrypted} />
    <div class="chips">
      ${narrowable && html`<button aria-pressed=${here} onClick=${() => set("widened")(here)}><span class="cut">${scope}</span></button>`}
      <${Select} label=${t("search.sender")} value=${from} options=${[["", t("search.anyone")], ...senders]} onPick=${set("from")} />
      <${Select} label=${t("search.period")} value=${days} options=${spans} onPick=${set("days")} /></div>
    <div class="search-status"><p class="soft" role="status">${found ? says(found) : words.trim() && t("search.keepTyping")}</p>
      ${found && caveatOf(found) && html`<button class="btn s" onClick=${retry}>${t("common.retry")}</button>`}</div></div>`;
  const onClose = () => go(room ? addressOf(room.id) : "/", {});
  const onPick = (hit) => open(addressOf(hit.conv, hit.seq), keyOfHit(hit));
  return html`<${Page} model=${model} place=${place} selected=${selected} title=${t("common.search")} sub=${scope} form=${fields} onClose=${onClose}>
    ${encrypted ? html`<p class="soft scope-note">${t("search.onDevice")}</p>` : !here && html`<${ScopeNotes} model=${model} form=${form} go=${go} />`}
    ${found?.hits.length > 0 || more
      ? html`<${SearchResults} entries=${found.hits} model=${model} where=${!here} selected=${selected} onPick=${onPick} onMore=${more} />`
      : html`<${OperatorHints} ...${suggestions} />`}<//>`;
}
