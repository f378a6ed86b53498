// Reads what a search finds, while somebody types.
import { useEffect, useState } from "../ui/view.js";
import { directorySearch } from "../channels/directory.js";
import { comparable, findNamesake } from "../channels/namesake.js";
import { errorText } from "../i18n/error-text.js";
import { catalog, t } from "../i18n/translate.js";
import { finished, onlyChannelName, usesOperators } from "./operators.js";

const pause = 200; // ms after a key
const readsMax = 10; // until something is found

// Reads messages by pages, anew when `asked` is something else; nothing is read while that is empty. Gives
// what was found, null before, and a function that finds more.
export function useFound(read, asked, wait) {
  const [found, setFound] = useState(null);
  const ask = async (before) => {
    let page;
    for (let i = 0; i < readsMax; i++) {
      page = await read(before);
      before = page.before;
      if (page.hits.length || !before) break; // else it has more to read
    }
    return page;
  };
  useEffect(() => {
    if (!asked) return setFound(null);
    let over = false;
    const show = (page) => over || setFound(page);
    const timer = setTimeout(() => ask().then(show, (error) => show({ hits: [], error: errorText(error) })), wait);
    return () => {
      over = true;
      clearTimeout(timer);
    };
  }, [asked]);
  const more = async () => {
    const next = await ask(found.before);
    setFound((now) => (now === found ? { ...next, hits: [...found.hits, ...next.hits] } : now));
  };
  return [found, found?.before && more];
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

async function search(model, text, conv, allPrivate, before) {
  // A server without operators still runs other queries. The SDK rejects those that it would misread.
  const options = { before, prefix: true, operators: model.has("search_operators") || usesOperators(text), languages: languagesOf(text) };
  if (!allPrivate) return model.client.search(text, { conv: conv || (await unjoinedChannel(model, text)), ...options });
  const convs = model.list().filter((room) => room.private).map(({ id }) => id);
  return (await model.client.sealed()).search(text, { convs, ...options });
}

// Searches while somebody types, by beginnings of words. With allPrivate the device searches all private conversations.
export function useSearch(model, text, conv, allPrivate = false) {
  const asked = isQuery(text) && model.has("search") && `${conv} ${allPrivate} ${finished(text)}`;
  return useFound((before) => search(model, finished(text), conv, allPrivate, before), asked, pause);
}

export function says({ hits, before, partial, error }, none = t("common.noResults")) {
  if (error) return error;
  if (!hits.length && partial) return t("search.partial");
  if (!hits.length) return before ? t("search.noResultsYet") : none;
  return before ? t("search.countAtLeast", { count: hits.length }) : t("search.count", { count: hits.length });
}
