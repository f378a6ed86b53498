import { isPrivate } from "../message.js";
import { findPeople } from "../people.js";
import { resolveNames } from "./displayed-names.js";
import { finished } from "./operators.js";
const emptyPagesMax = 10;
/** The milliseconds between a keystroke and the search. */
export const searchPause = 200;
/** Returns whether enough is typed to search: two letters, or one character that is a word. */
export const isQuery = (text) => /[\p{L}\p{N}].*[\p{L}\p{N}\p{M}+#]|[\u0e00-\u0eff\u3040-\ud7a3\p{So}]/u.test(finished(text));
// The languages that the user probably writes in. Applying all rules to every word would confuse words: the German ones make "note" find
// "not". English is common everywhere, and the Arabic rules affect only Arabic script.
const languagesOf = (text, language) => [language, ...(globalThis.navigator?.languages ?? []), "en", "ar", /[äöüß]/i.test(text) && "de", /[áéíóúñ]/i.test(text) && "es"].filter(Boolean).join();
/** Reads one page of the messages that match a query by the beginnings of their words. A query for encrypted messages stays on the device. */
export async function searchMessages(client, query, scope, before) {
    const { conv, encrypted } = scope;
    const local = !!encrypted || isPrivate(conv);
    const remote = async (typed) => (await findPeople(client, typed)).people.map(({ user, name = "", address = "" }) => ({ id: user, names: [name, address] }));
    const { text, unknown, ambiguous } = await resolveNames(finished(query), {
        places: scope.places.filter(({ id }) => isPrivate(id) === local),
        people: async (name) => [...scope.people(), ...(local ? [] : await remote(name).catch(() => []))],
    });
    if (ambiguous)
        return { hits: [], ambiguous };
    const unjoined = conv || local ? undefined : await scope.unjoined?.(text);
    const options = { before, prefix: true, languages: languagesOf(text, scope.language) };
    const page = encrypted
        ? (await client.sealed()).search(text, { convs: encrypted, ...options })
        : client.search(text, { conv: conv || unjoined, ...options, ...(scope.public && { public: true }) });
    if (!unknown || unjoined)
        return page;
    try {
        return { ...(await page), unknown };
    }
    catch (error) {
        if (error.code !== "invalid")
            throw error;
        return { hits: [], unknown }; // the name is not a valid ID either
    }
}
/** Reads pages until one has hits, and appends them to `earlier`. It reports an error as `failure` instead of rejecting. */
export async function nextResults(read, earlier = { hits: [] }) {
    let { before, partial } = earlier;
    try {
        for (let pages = 1;; pages++) {
            const page = await read(before);
            before = page.before;
            partial ||= page.partial;
            if (page.hits.length || !before || pages === emptyPagesMax)
                return { ...page, partial, hits: [...earlier.hits, ...page.hits] };
        }
    }
    catch (error) {
        return { ...earlier, failure: error };
    }
}
