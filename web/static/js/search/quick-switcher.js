// What a text in the box above the list may mean: a conversation, a person, a public channel, or words of messages. It suggests the
// newest few messages, and leads to the search page for the rest.
import { html } from "../ui/view.js";
import { accountMay } from "../../sdk/state/grants.js";
import { printable } from "../../sdk/names.js";
import { knownAs, merged } from "../../sdk/search/people.js";
import { fold } from "../../sdk/searchtext.js";
import { queryMax, useChannels } from "../channels/directory.js";
import { t } from "../i18n/translate.js";
import { ConversationRow } from "../list/conversation-row.js";
import { Person, usePeople } from "../people/user-search.js";
import { addressOf } from "../shell/links.js";
import { Avatar } from "../ui/avatar.js";
import { Icon } from "../ui/icons.js";
import { rank, ranked, wordsOf } from "./ranking.js";
import { SearchResults } from "./results.js";
import { ScopeNotes, searchAddress } from "./scope.js";
import { OperatorHints, OperatorValues } from "./suggestions.js";
import { caveatOf, says, useSearch } from "./use-search.js";

const roomsMax = 8;
const messagesMax = 3;
const directoryPage = 100; // also has the channels that the user has joined

export function QuickSwitcher({ model, query, setQuery, open, go }) {
  const { people, me } = model;
  const words = wordsOf(query);
  const matches = (name) => words.every((word) => fold(name).includes(word));
  const fits = (room) => matches(`${model.title(room)} ${room.direct ? people.handle(room.other) : ""}`);
  const all = model.listWithArchived();
  const isUsual = (room) => room.direct && room.id === model.directID(room.other); // a private one may be a second one
  const namesOf = (user) => [people.person(user).name ?? people.label(user), people.handle(user)];
  const rankOfUser = (user, unfamiliar = true) => rank(query, { names: namesOf(user), person: true, unfamiliar });
  const rankOfRoom = (room) => (room.direct && !room.saved ? rankOfUser(room.other, false) : rank(query, { names: [model.title(room)] }));
  const rankOfChannel = (listed) => rank(query, { names: [listed.title || listed.conv], unfamiliar: true });
  const matching = all.filter(fits);
  const rooms = ranked(matching, rankOfRoom, roomsMax);
  const known = all.filter(isUsual).map((room) => room.other);
  const remote = usePeople(model, query);
  const listed = rooms.filter(isUsual).map((room) => room.other);
  const familiar = knownAs(people, query, [me, ...known]).filter((user) => !people.unknown(user)); // such as the handle of a deleted user group
  const others = ranked(merged(familiar, remote.users, [me, ...listed]), rankOfUser, roomsMax);
  const [found] = useSearch(model, query);
  const channelName = accountMay(model.client).browse && query.length <= queryMax ? query.trim() : null;
  const directory = useChannels(model, channelName, directoryPage);
  const archive = useChannels(model, channelName, directoryPage, true);
  // The results may be those of an earlier text, and Enter must not open one of them.
  const unjoined = [...directory.channels, ...archive.channels].filter(({ conv, title }) => !all.includes(model.rooms.get(conv)) && matches(title || conv));
  const channels = ranked(unjoined, rankOfChannel, roomsMax);
  const noNames = !rooms.length && !others.length && !channels.length && !remote.waiting && !directory.waiting;
  const offline = model.status.interrupted;
  const nothing = noNames && !found?.hits.length && !offline;
  const incomplete = [directory, archive].some(({ error, partial }) => error || partial);
  const caveat = offline ? t("pages.offline") : (found && !nothing && caveatOf(found)) || (incomplete && t("search.channelsPartial"));
  const form = { q: query.trim() };
  // Opening a conversation ends the search. Opening a message keeps it, because the user may want the next result too.
  const jump = (address) => {
    setQuery("");
    go(address);
  };
  const row = (room) => html`<${ConversationRow} key=${room.id} model=${model} room=${room} open=${open === room} go=${jump} />`;
  const person = (user) => html`<li key=${user}>
    <button onClick=${() => jump(addressOf(model.directID(user)))}>
      <${Person} people=${people} user=${user} presence=${model.dot(user)} /></button></li>`;
  /** @param {import("../../sdk/index.js").ListedChannel} found */
  const channel = ({ conv, title, member_count, archived }) => html`<li key=${conv}>
    <button onClick=${() => jump(addressOf(conv))}><${Avatar} id=${conv} room size="s" />
      <span class="cut" dir="auto" translate="no">${printable(title || conv)}</span>
      <small class="soft cut">${archived ? t("list.archivedChannel") : t("common.memberCount", { count: member_count })}</small></button></li>`;
  // The section with the best match comes first. Enter waits for the lookup of people if that could find a better one.
  const sections = [
    { key: "rooms", title: t("search.conversations"), items: rooms.map(row), best: Math.min(...rooms.map(rankOfRoom)) },
    { key: "people", title: t("search.people"), items: others.map(person), best: Math.min(...others.map((user) => rankOfUser(user))) },
    { key: "channels", title: t("search.publicChannels"), items: channels.map(channel), best: Math.min(...channels.map(rankOfChannel)) },
  ].filter(({ items }) => items.length).sort((a, b) => a.best - b.best);
  const section = ({ key, title, items }) =>
    html`<h3 key="${key} title">${title}</h3><ul key=${key} role="list" class=${key !== "rooms" && "found"}>${items}</ul>`;
  const unsettled = !offline && (sections.length ? remote.waiting && sections[0].best > 3 : remote.waiting || directory.waiting);
  return html`<div class="scroll finder" data-unsettled=${unsettled}>
    <${OperatorValues} model=${model} query=${query} onChange=${setQuery} withDirectory />
    ${sections.map(section)}
    ${Math.max(matching.length, unjoined.length) > roomsMax && html`<p class="soft scope-note">${t("common.moreMatches")}</p>`}
    ${found && html`<h3>${t("search.messages")}</h3>
      <button class="btn bare all-results" onClick=${() => jump(searchAddress(form))}><${Icon} name="search" s />${t("search.allResults")}</button>`}
    ${found?.hits.length > 0 && html`<${SearchResults} model=${model} entries=${found.hits.slice(0, messagesMax)} where
      onPick=${({ conv, seq }) => go(addressOf(conv, seq))} />`}
    ${nothing && html`<div class="void"><p role="status">${found ? says(found) : t("search.keepTyping")}</p></div>`}
    ${caveat && html`<p class="note warn" role="status">${caveat}</p>`}
    ${found && html`<${ScopeNotes} model=${model} form=${form} go=${jump} />`}
    <${OperatorHints} query=${query} onChange=${setQuery} /></div>`;
}
