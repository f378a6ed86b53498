// Reads what a search finds, while somebody types.
import { isPrivate } from "../../sdk/message.js";
import { isQuery, searchMessages, searchPause } from "../../sdk/search/messages.js";
import { finished, onlyChannelName } from "../../sdk/search/operators.js";
import { comparable } from "../../sdk/searchtext.js";
import { directorySearch } from "../channels/directory.js";
import { findNamesake } from "../channels/namesake.js";
import { catalog, t } from "../i18n/translate.js";
import { useFound } from "./use-found.js";

/**
 * Returns the public channel that `in:` names, if the user has not joined it.
 * @param {import("../state/model.js").Model} model @param {string} text
 */
async function unjoinedChannel(model, text) {
  const name = onlyChannelName(text);
  if (!name || model.listWithArchived().some((room) => [room.id, model.title(room)].map(comparable).includes(comparable(name)))) return undefined;
  return (await findNamesake(directorySearch(model), name))?.conv;
}

async function search(model, query, conv, allPrivate, before) {
  if (!model.client.welcome) await model.client.ready();
  if ((allPrivate || isPrivate(conv)) && model.privacy?.locked) return { hits: [], error: t("unread.locked") };
  const { people } = model;
  const scope = {
    conv,
    encrypted: allPrivate ? model.list().filter((room) => room.private).map(({ id }) => id) : undefined,
    public: true,
    language: catalog.language,
    people: () => people.known().filter((id) => !people.unknown(id)).map((id) => ({ id, names: [people.person(id).name ?? id, people.handle(id)] })),
    places: model.listWithArchived().map((room) => ({ id: room.id, title: model.title(room), direct: room.direct })),
    unjoined: (text) => unjoinedChannel(model, text),
  };
  const { unknown, ambiguous, ...page } = await searchMessages(model.client, query, scope, before);
  if (ambiguous) return { hits: [], error: t("search.ambiguousPerson", { name: ambiguous }) };
  return { ...page, explanation: unknown && (unknown.person ? t("search.unknownPerson", unknown) : t("search.unknownConversation", unknown)) };
}

/**
 * Searches while somebody types, by beginnings of words. With `allPrivate`, the device searches all encrypted conversations.
 * @param {import("../state/model.js").Model} model @param {string} text @param {{conv?: string, allPrivate?: boolean, remember?: string}} [options]
 * @returns {ReturnType<typeof useFound>}
 */
export function useSearch(model, text, { conv, allPrivate = false, remember } = {}) {
  // A search that ran before the list of conversations was there is repeated.
  const asked = isQuery(text) && `${conv} ${allPrivate} ${model.loaded} ${finished(text)}`;
  const [found, more, retry] = useFound(model, (before) => search(model, text, conv, allPrivate, before), asked, { wait: searchPause, remember });
  return [found ?? (asked ? { hits: [], stale: true } : null), more, retry];
}

/** Returns why results may be missing, if there is a reason. @param {Record<string, any>} found */
export const caveatOf = ({ error, partial, stale }) => !stale && (error || (partial && t("search.partial")));

/** Returns the status of a search. It is `none` only if everything was searched. @param {Record<string, any>} found */
export function says(found, none = t("common.noResults")) {
  const { hits, before, stale, explanation } = found;
  if (stale && !hits.length) return t("search.searching");
  if (caveatOf(found)) return caveatOf(found);
  if (!hits.length) return explanation || (before ? t("search.noResultsYet") : none);
  return before ? t("search.countAtLeast", { count: hits.length }) : t("search.count", { count: hits.length });
}
