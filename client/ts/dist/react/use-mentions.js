"use client";
// The parts of useComposer that concern mentions.
import { labelsFor, useNamed } from "./names.js";
import { useEffect, useMemo, useReducer, useState, useSyncExternalStore } from "react";
import { isCrowded } from "../state/membership.js";
import { recentSenders, rosterOf } from "../compose/audience.js";
import { groupHints, reachLookup, writingMaxAge } from "../compose/group-hints.js";
import { membershipLookup, mentionHints } from "../compose/hints.js";
import { isKey, matchesName, needsMemberSearch, suggestMentions } from "../compose/suggestions.js";
import { lookUpPeople } from "../search/people.js";
import { peopleOf } from "../state/people.js";
import { useChat, useConnection } from "./provider.js";
import { useFormat } from "./settings.js";
import { useGrants } from "./use-grants.js";
import {} from "./use-timeline.js";
import { useUserGroups } from "./use-user-groups.js";
const nobody = /* @__PURE__ */ new Map();
/** Asks a question while the client is online, and renders again when the answer arrives. */
export function useLookup(lookup, question) {
    const [, render] = useReducer(() => ({}), {});
    const online = useConnection().phase === "online";
    useEffect(() => lookup.listen(render), [lookup]);
    useEffect(() => {
        if (online)
            lookup.want(question);
        return () => lookup.want();
    }, [lookup, question, online]);
}
/** Describes a conversation to the rules for mentions. It loads the members' names only while they are `needed`. */
export function useAudience(conv, { info, row, messages, membership }, needed) {
    const chat = useChat();
    const people = peopleOf(chat);
    const { guest } = useGrants();
    const groups = useUserGroups(true, needed ? writingMaxAge : undefined); // they must be known before the connection is lost
    const known = useMemo(() => ({ info, row, entries: [...membership, ...messages.flatMap(({ entry }) => entry ?? [])] }), [info, row, messages, membership]);
    const users = useMemo(() => (needed ? [...(isCrowded(known) ? recentSenders(known) : rosterOf(known).members)].sort().join() : ""), [known, needed]);
    useEffect(() => {
        const stops = users.split(",").filter(Boolean).map((user) => people.track(user));
        return () => stops.forEach((stop) => stop());
    }, [people, users]);
    const profiles = useSyncExternalStore(people.subscribe, () => (needed ? people.getSnapshot() : nobody), () => nobody);
    return { ...known, conv, me: chat.user, groups, groupsHidden: guest, profile: (user) => profiles.get(user) };
}
/** Returns the members that the server has found. Until it responds, the earlier results that still match remain. */
function useMemberSearch(conv, query) {
    const chat = useChat();
    const [answer, setAnswer] = useState();
    useEffect(() => (query ? lookUpPeople(chat, query, conv, (people) => setAnswer({ conv, query, people })) : undefined), [chat, conv, query]);
    if (!query || answer?.conv !== conv)
        return [];
    return answer.people.filter(({ user, name = "" }) => answer.query === query || matchesName(`${name} ${user}`, query));
}
/** Returns the completions of the mention that is being typed, if there is one. */
export function useSuggestions(audience, query, everyone) {
    const format = useFormat();
    const open = query !== undefined;
    const found = useMemberSearch(audience.conv, open && needsMemberSearch(audience) ? query : "");
    // The suggestions must not move with each new message.
    const [senders, setSenders] = useState();
    if (open !== !!senders)
        setSenders(open ? recentSenders(audience) : undefined);
    if (!open || !senders)
        return [];
    const members = isCrowded(audience) ? senders : [...rosterOf(audience).members];
    const labels = labelsFor([...members.map((user) => ({ user, ...audience.profile(user) })), ...found], format);
    const sources = { senders, everyone, found: found.map(({ user }) => user), wordsOf: (user) => `${labels.get(user)} ${labels.handle(user)}` };
    return suggestMentions(query, audience, sources).map((one) => {
        if (one.group)
            return { ...one, name: `@${one.key}`, handle: one.group.name || format.text("memberCount", { count: one.group.member_count }) };
        if (!one.user)
            return { ...one, name: `@${one.key}`, handle: format.text(one.everyone === "all" ? "mentionAll" : "mentionHere") };
        const handle = labels.handle(one.user);
        const name = labels.get(one.user).replace(` (${handle})`, "");
        return { ...one, name, handle: handle === name || (name === labels.get(one.user) && isKey(handle, name)) ? "" : handle };
    });
}
/** Returns the completions of the name of a bot's command. */
export const commandSuggestions = (commands, query) => commands.filter(({ name }) => name.startsWith(query)).map(({ bot, name, usage = "", about = "", text }) => ({ key: text, user: bot, text, typed: false, name: `/${name} ${usage}`.trim(), handle: about }));
/** Returns the notes about the mentions in a text. */
export function useMentionHints(audience, writing) {
    const chat = useChat();
    const membership = useMemo(() => membershipLookup(chat, audience.conv), [chat, audience.conv]);
    const { hints, unknown } = mentionHints(writing, audience, membership.answers);
    useLookup(membership, unknown);
    const reach = useMemo(() => reachLookup(chat, audience.conv), [chat, audience.conv]);
    const ofGroups = JSON.parse(useNamed((name) => JSON.stringify(groupHints(writing, audience, reach.answers, name))));
    useLookup(reach, ofGroups.unknown);
    return [...hints, ...ofGroups.hints];
}
