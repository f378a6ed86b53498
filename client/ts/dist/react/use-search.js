"use client";
import { useEffect, useMemo, useState, useSyncExternalStore } from "react";
import { partnerOf, titleOf } from "../names.js";
import { debounce } from "../search/debounce.js";
import { isQuery, nextResults, searchMessages, searchPause } from "../search/messages.js";
import { candidates, lookUpPeople, matcherOf, matchingPeople } from "../search/people.js";
import { peopleOf } from "../state/people.js";
import { userGroupsOf } from "../state/user-groups.js";
import { labelsFor } from "./names.js";
import { useChat, useConnection } from "./provider.js";
import { useFormat } from "./settings.js";
import { useGrants } from "./use-grants.js";
import { useUserGroups } from "./use-user-groups.js";
const conversationsMax = 8;
/** Returns the users who are on the screen, without the user groups that messages mention. */
function useKnownPeople(needed) {
    const chat = useChat();
    const people = peopleOf(chat);
    const shown = useSyncExternalStore(people.subscribe, people.getSnapshot, people.getSnapshot);
    const groups = useUserGroups(needed);
    return useMemo(() => new Map([...shown].filter(([user, { name }]) => !userGroupsOf(chat).isHandle(user, name))), [chat, shown, groups]);
}
/** Searches messages while the user types, in `conv` or everywhere. `rows` are the conversations that the text may name. */
export function useSearch(text, conv, rows = []) {
    const [chat, format, people, grants] = [useChat(), useFormat(), useKnownPeople(!!text), useGrants()];
    const online = useConnection().phase === "online";
    const [found, setFound] = useState();
    const naming = { self: chat.user, name: (user) => people.get(user)?.name ?? user, saved: format.text("savedMessages"), group: format.text("group") };
    const places = rows.map((row) => ({ id: row.conv, title: titleOf({ conv: row.conv, row }, naming), direct: !!partnerOf(row.conv, chat.user) }));
    const scope = { conv, places, language: format.locale, people: () => [...people.values()].map(({ user, name }) => ({ id: user, names: [name] })) };
    const asked = isQuery(text) ? `${conv} ${text}` : "";
    const next = async (earlier) => ({ ...(await nextResults((before) => searchMessages(chat, text, scope, before), earlier)), asked });
    useEffect(() => (!asked ? setFound(undefined) : online ? debounce(searchPause, next, setFound) : undefined), [chat, asked, online]);
    const matches = matcherOf(text);
    const current = found?.asked === asked ? found : undefined;
    return {
        hits: found?.hits ?? [],
        conversations: text.trim() ? rows.filter((_, i) => matches(places[i].title)).slice(0, conversationsMax) : [],
        status: current ? statusOf(current, format) : asked && format.text(online ? "searching" : "connecting"),
        scopeNote: !conv && grants.browse ? format.text("searchJoinedOnly") : undefined,
        waiting: !!asked && !current,
        more: current?.before ? () => void next(current).then((longer) => setFound((now) => (now === current ? longer : now))) : undefined,
    };
}
function statusOf({ hits, before, partial, failure, ambiguous, unknown }, format) {
    if (failure)
        return format.error(failure);
    if (ambiguous)
        return format.text("ambiguousPerson", { name: ambiguous });
    if (partial)
        return format.text("searchPartial");
    if (hits.length)
        return format.text(before ? "resultCountAtLeast" : "resultCount", { count: hits.length });
    return unknown ? format.text("namesNotFound", { names: unknown.name }) : format.text(before ? "noResultsYet" : "noResults");
}
/** Returns the users to offer for a text, best first, except for the user themselves and those in `without`. */
export function usePeopleSearch(text, without = []) {
    const [chat, format, known, grants] = [useChat(), useFormat(), useKnownPeople(true), useGrants()];
    const [answer, setAnswer] = useState({ text: "", found: [] });
    const wanted = text.trim();
    useEffect(() => (wanted ? lookUpPeople(chat, wanted, undefined, (found) => setAnswer({ text: wanted, found })) : undefined), [chat, wanted]);
    const labels = useMemo(() => labelsFor([...known.values(), ...answer.found], format), [known, answer, format]);
    const directory = {
        known: () => [...known.keys()].filter((user) => !user.startsWith("hook:")),
        label: (user) => labels.get(user),
        handle: (user) => labels.handle(user),
        disabled: (user) => !!known.get(user)?.disabled,
        unknown: (user) => !!known.get(user)?.unknown,
    };
    const waiting = !!wanted && answer.text !== wanted;
    const remote = wanted ? answer.found.map(({ user }) => user) : [];
    const groups = useUserGroups(!!wanted);
    const users = candidates(directory, text, waiting ? matchingPeople(directory, remote, wanted) : remote, [chat.user, ...without], groups);
    const exists = (user) => remote.includes(user) || (known.has(user) && !directory.unknown(user));
    const people = users.map((user) => ({ user, name: labels.get(user), handle: labels.handle(user), found: exists(user) }));
    return { people: people.filter(({ found }) => found || (!waiting && !grants.guest)), waiting };
}
