// What a text in the box above the list may mean: a conversation, a person, a public channel, or words of messages.
import { html } from "../ui/view.js";
import { queryMax, useChannels } from "../channels/directory.js";
import { t } from "../i18n/translate.js";
import { ConversationRow } from "../list/conversation-row.js";
import { folded, printable } from "../people/names.js";
import { knownAs, merged, Person, usePeople } from "../people/user-search.js";
import { addressOf } from "../shell/links.js";
import { Avatar } from "../ui/avatar.js";
import { SearchResults, EncryptedChatsNote } from "./results.js";
import { OperatorHints, OperatorValues } from "./suggestions.js";
import { isQuery, says, useSearch } from "./use-search.js";

const roomsMax = 8;
const directoryPage = 100; // also has the channels that the user has joined

// go gets the address of what is picked.
export function QuickSwitcher({ model, query, setQuery, open, go }) {
  const { people, me } = model;
  const words = folded(query).replace(/^\s*#/, "").split(/\s+|(?<=\S)[_-]/).filter(Boolean);
  const matches = (name) => words.every((word) => folded(name).includes(word));
  const fits = (room) => matches(`${model.title(room)} ${room.direct ? people.handle(room.other) : ""}`);
  const all = model.listWithArchived();
  const isUsual = (room) => room.direct && room.id === model.directID(room.other); // a private one may be a second one
  const rooms = all.filter(fits).slice(0, roomsMax);
  const known = all.filter(isUsual).map((room) => room.other);
  const remote = usePeople(model, query);
  const listed = rooms.filter(isUsual).map((room) => room.other);
  const others = merged(knownAs(model, query, [me, ...known]), remote.users, [me, ...listed]);
  const [found, more] = useSearch(model, query);
  const directory = useChannels(model, model.has("channels") && query.length <= queryMax ? query.trim() : null, directoryPage);
  // The results may be those of an earlier text, and Enter must not open one of them.
  const channels = directory.channels.filter(({ conv, title }) => !model.rooms.get(conv)?.listed && matches(title || conv)).slice(0, roomsMax);
  const noNames = !rooms.length && !others.length && !channels.length && !remote.waiting && !directory.waiting;
  const nothing = noNames && !found?.hits.length && (found || !model.has("search") || !isQuery(query));
  const none = model.has("search") && !isQuery(query) ? t("search.keepTyping") : undefined;
  const row = (room) => html`<${ConversationRow} key=${room.id} model=${model} room=${room} open=${open === room} go=${go} />`;
  const person = (user) => html`<li key=${user}>
    <button onClick=${() => go(addressOf(model.directID(user)))}>
      <${Person} people=${people} user=${user} presence=${model.dot(user)} /></button></li>`;
  /** @param {import("../../sdk/index.js").ListedChannel} found */
  const channel = ({ conv, title, member_count }) => html`<li key=${conv}>
    <button onClick=${() => go(addressOf(conv))}><${Avatar} id=${conv} room size="s" />
      <span class="cut" dir="auto" translate="no">${printable(title || conv)}</span>
      <small class="soft cut">${t("common.memberCount", { count: member_count })}</small></button></li>`;
  return html`<div class="scroll finder">
    <${OperatorValues} model=${model} query=${query} onChange=${setQuery} withDirectory />
    ${rooms.length > 0 && html`<h3>${t("search.conversations")}</h3><ul role="list">${rooms.map(row)}</ul>`}
    ${others.length > 0 && html`<h3>${t("search.people")}</h3><ul class="found">${others.map(person)}</ul>`}
    ${channels.length > 0 && html`<h3>${t("search.publicChannels")}</h3><ul class="found">${channels.map(channel)}</ul>`}
    ${(found?.hits.length > 0 || more) && html`<h3>${t("search.messages")}</h3>
      <${SearchResults} model=${model} entries=${found.hits} where onPick=${({ conv, seq }) => go(addressOf(conv, seq))} onMore=${more} />`}
    ${nothing && html`<div class="void"><p role="status">${says(found ?? { hits: [] }, none)}</p></div>`}
    <${OperatorHints} model=${model} query=${query} onChange=${setQuery} />
    <${EncryptedChatsNote} model=${model} /></div>`;
}
