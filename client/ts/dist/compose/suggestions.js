// The members and user groups to offer while the user types a mention.
import { findMentions } from "../mention.js";
import { isPrivate } from "../message.js";
import { isOpaque, pairOf } from "../names.js";
import { fold } from "../searchtext.js";
import { isCrowded } from "../state/membership.js";
import { mayNotifyAll, mentionable, rosterOf } from "./audience.js";
export const suggestionsMax = 8;
const groupsMax = 3; // unless few members match
const typedMax = 121; // an at sign and the longest user ID
const everyoneWords = ["all", "here", "channel", "everyone"];
/** Returns the mention that ends at the caret, if one can begin there. */
export function begunMention(text, caret) {
    const typed = /[@＠][^\s,/，、،]*$/.exec(text.slice(Math.max(0, caret - typedMax), caret))?.[0];
    if (!typed || typed.includes("`"))
        return undefined;
    const from = caret - typed.length;
    const before = text.slice(0, from).replace(/(?<!\w)_$/, " "); // italics that are not closed yet
    const possible = findMentions(`${before}@x ${text.slice(caret)}`).some((mention) => mention.from === from);
    return possible ? { from, to: caret, query: fold(typed.slice(1)) } : undefined;
}
/** Returns whether to ask the server for members. It must not see any part of a draft in an encrypted conversation. */
export const needsMemberSearch = (audience) => !pairOf(audience.conv) && !isPrivate(audience.conv) && !rosterOf(audience).complete;
/** Returns whether a part of an ID or name begins with the query. */
export function matchesName(text, query) {
    const words = ` ${fold(text)}`;
    // Scripts without capitals often have no spaces between the parts of a name either.
    return (words + words.replace(/[\p{P}|]/gu, " ")).includes(/^\p{Lo}/u.test(query) ? query : ` ${query}`);
}
/** Returns whether a user ID is a database key rather than a handle. Such a key has digits or mixed case, and does not begin like the name. */
export const isKey = (user, name) => isOpaque(user) || (/\d|[a-z].*[A-Z]/.test(user) && !user.includes("@") && !fold(user).startsWith(fold(name).slice(0, 3)));
/** Returns how to write a mention. The display name replaces an ID that means nothing to people, unless it could refer to another member. */
function spell(user, audience) {
    const name = audience.profile(user)?.name;
    if (!name || !isKey(user, name) || !rosterOf(audience).complete || everyoneWords.includes(name.toLowerCase()))
        return user;
    const [mention] = findMentions(`@${name} `, mentionable(audience));
    return mention?.user === user && mention.to === name.length + 1 ? name : user;
}
const typedFirst = (a, b) => Number(b.typed) - Number(a.typed);
function suggestGroups(query, audience, found) {
    if (!audience.groups || pairOf(audience.conv))
        return [];
    const { members } = rosterOf(audience);
    return [...audience.groups.values()]
        .filter(({ handle, name }) => !members.has(handle) && !found.includes(handle) && matchesName(`${handle} ${name}`, query))
        .map((group) => ({ key: group.handle, group, text: `@${group.handle} `, typed: group.handle === query }))
        .sort(typedFirst);
}
/** Returns the completions for a query, best first. */
export function suggestMentions(query, audience, { senders, found, everyone, wordsOf }) {
    const candidates = isCrowded(audience) ? senders : [...rosterOf(audience).members];
    const matching = candidates.filter((user) => matchesName(`${wordsOf(user)} ${query.includes(":") ? user : ""}`, query));
    const users = [...new Set([...matching, ...found])]
        .filter((user) => user !== audience.me && !audience.profile(user)?.disabled)
        .sort((a, b) => Number(b === query) - Number(a === query))
        .slice(0, suggestionsMax);
    const offered = everyoneWords.slice(0, query.length > 1 ? undefined : 2); // the synonyms would crowd the first suggestions
    const words = everyone && mayNotifyAll(audience) ? offered.filter((word) => word.startsWith(query) && !users.includes(word)) : [];
    const people = users.map((user) => ({ key: user, user, text: `@${spell(user, audience)} `, typed: user === query }));
    const groups = suggestGroups(query, audience, found).slice(0, Math.max(groupsMax, suggestionsMax - people.length));
    const all = words.map((key) => ({ key, everyone: key === "here" ? key : "all", text: `@${key} `, typed: key === query }));
    return [...people, ...groups, ...all].sort(typedFirst);
}
