// Reads what a search finds, while somebody types.
import { useEffect, useState } from "../ui/view.js";
import { isPrivate } from "../../sdk/index.js";
import { findPeople } from "../../sdk/people.js";
import { directorySearch } from "../channels/directory.js";
import { comparable, findNamesake } from "../channels/namesake.js";
import { errorText } from "../i18n/error-text.js";
import { catalog, t } from "../i18n/translate.js";
import { resolveNames } from "./displayed-names.js";
import { finished, onlyChannelName, usesOperators } from "./operators.js";

const pause = 200; // ms after a key
const readsMax = 10; // until something is found

// Reads messages by pages, anew when `asked` is something else; nothing is read while that is empty. Gives
// what was found, null before, and a function that finds more. What was found for an earlier text stays meanwhile, marked as `stale`.
export function useFound(read, asked, wait) {
  const [found, setFound] = useState(null);
  const ask = async (before) => {
    let page;
    let partial = false;
    for (let i = 0; i < readsMax; i++) {
      page = await read(before);
      before = page.before;
      partial ||= page.partial;
      if (page.hits.length || !before) break; // else it has more to read
    }
    return { ...page, partial, asked };
  };
  useEffect(() => {
    if (!asked) return setFound(null);
    let over = false;
    const show = (page) => over || setFound(page);
    const timer = setTimeout(() => ask().then(show, (error) => show({ hits: [], error: errorText(error), asked })), wait);
    return () => {
      over = true;
      clearTimeout(timer);
    };
  }, [asked]);
  const more = async () => {
    const next = await ask(found.before).catch((error) => ({ ...found, hits: [], error: errorText(error) }));
    setFound((now) => (now === found ? { ...next, partial: found.partial || next.partial, hits: [...found.hits, ...next.hits] } : now));
  };
  const stale = found?.asked !== asked;
  return [found && { ...found, stale }, !stale && found?.before && more];
}

/** Whether enough is typed to search: two letters, or one character that is a word. @param {string} text */
export const isQuery = (text) => /[\p{L}\p{N}].*[\p{L}\p{N}\p{M}+#]|[\u0e00-\u0eff\u3040-\ud7a3\p{So}]/u.test(finished(text));

// The languages that the user probably writes in. Applying all rules to every word would confuse words: the German ones make "note" find
// "not". English is common everywhere, and the Arabic rules affect only Arabic script.
const languagesOf = (text) =>
  [catalog.language, ...navigator.languages, "en", "ar", /[äöüß]/i.test(text) && "de", /[áéíóúñ]/i.test(text) && "es"].filter(Boolean).join();

/**
 * Returns the public channel that `in:` names, if the user has not joined it. The server searches such a channel only by its ID.
 * @param {import("../state/model.js").Model} model @param {string} text
 */
async function unjoinedChannel(model, text) {
  const name = onlyChannelName(text);
  if (!name || model.listWithArchived().some((room) => [room.id, model.title(room)].map(comparable).includes(comparable(name)))) return undefined;
  return (await findNamesake(directorySearch(model), name))?.conv;
}

/**
 * Returns the people and conversations that a query may name.
 * @param {import("../state/model.js").Model} model @param {boolean} encrypted whether the query must stay on the device
 * @returns {import("./displayed-names.js").Directory}
 */
function directoryOf(model, encrypted) {
  const { people, session } = model;
  const known = () => people.known().filter((id) => !people.unknown(id)).map((id) => ({ id, names: [people.person(id).name ?? id, people.handle(id)] }));
  const remote = async (name) =>
    (await findPeople(session, name)).people.map(({ user, name: shown = "", address = "" }) => ({ id: user, names: [shown, address] }));
  const rooms = model.listWithArchived().filter((room) => room.private === encrypted);
  return {
    places: rooms.map((room) => ({ id: room.id, title: model.title(room), direct: room.direct })),
    people: async (name) => [...known(), ...(encrypted || !model.has("people") ? [] : await remote(name).catch(() => []))],
  };
}

async function search(model, query, conv, allPrivate, before) {
  if (!model.client.welcome) await model.client.ready();
  if (!model.has("search")) return { hits: [], error: t("search.unavailable") };
  const { text, unknown, ambiguous } = await resolveNames(query, directoryOf(model, allPrivate || isPrivate(conv)));
  if (ambiguous) return { hits: [], error: t("search.ambiguousPerson", { name: ambiguous }) };
  const unjoined = conv || allPrivate ? undefined : await unjoinedChannel(model, text);
  const explanation = unknown && !unjoined && (unknown.person ? t("search.unknownPerson", unknown) : t("search.unknownConversation", unknown));
  const page = await searchIn(model, text, conv || unjoined, allPrivate, before).catch((error) => {
    if (!explanation || error.code !== "invalid") throw error;
    return { hits: [] }; // the name is not a valid ID either
  });
  return { ...page, explanation };
}

async function searchIn(model, text, conv, allPrivate, before) {
  // A server without operators still runs other queries. The SDK rejects those that it would misread.
  const options = { before, prefix: true, operators: model.has("search_operators") || usesOperators(text), languages: languagesOf(text) };
  if (!allPrivate) return model.client.search(text, { conv, ...options });
  const convs = model.list().filter((room) => room.private).map(({ id }) => id);
  return (await model.client.sealed()).search(text, { convs, ...options });
}

// Searches while somebody types, by beginnings of words. With allPrivate the device searches all private conversations.
export function useSearch(model, text, conv, allPrivate = false) {
  // A search that has failed, or that ran before the list of conversations was there, is repeated when that changes.
  const [retries, setRetries] = useState(0);
  const asked = isQuery(text) && `${conv} ${allPrivate} ${retries} ${model.loaded} ${finished(text)}`;
  const [found, more] = useFound((before) => search(model, finished(text), conv, allPrivate, before), asked, pause);
  const failed = !!found?.error;
  useEffect(() => failed && model.client.on("state", ({ phase }) => phase === "online" && setRetries((n) => n + 1)), [failed]);
  return [found ?? (asked ? { hits: [], stale: true } : null), more];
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
