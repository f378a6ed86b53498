// Who can be mentioned in a conversation. mention.ts finds the mentions in a text.
import { findMentions, mayMentionEveryone, mentionedEveryone, mentionsMax } from "../mention.js";
import { isPrivate } from "../message.js";
import { pairOf } from "../names.js";
const sendersMax = 50;
/** Returns the known members. `info` lists at most 500, so beyond that the authors of the loaded entries stand in for the rest. */
export function rosterOf({ info, row, entries }) {
    const members = new Set(info?.members.map(({ user }) => user));
    const complete = !!info &&
        members.size >= Math.max(info.member_count, row?.member_count ?? 0) &&
        !entries.some(({ type, seq }) => type === "member_added" && seq > info.head); // `info` lags behind a member who has just been added
    if (!complete)
        for (const { sender } of entries)
            if (sender)
                members.add(sender);
    return { members, complete };
}
/** Returns the known members with their display names, and the handles of the user groups, which are written like user IDs. */
export const mentionable = (audience) => [
    ...[...rosterOf(audience).members].map((user) => ({ user, name: audience.profile(user)?.name })),
    ...[...(audience.groups?.keys() ?? [])].map((user) => ({ user })),
];
/** Returns the authors of the latest messages, most recent first. */
export const recentSenders = ({ entries }) => [...new Set(entries.filter(({ type }) => type === "message").map(({ sender }) => sender).reverse())].slice(0, sendersMax);
/** Returns the value of `Message.mentions` for a text. */
export function mentionsOf(text, audience) {
    const { members, complete } = rosterOf(audience);
    // The server sees the mentions of an encrypted message, so a guess would reveal any word after an at sign.
    const guessed = (!complete || audience.groupsHidden) && !isPrivate(audience.conv);
    const users = findMentions(text, mentionable(audience)).map(({ user }) => user);
    return [...new Set(users)].filter((user) => guessed || members.has(user) || audience.groups?.has(user)).slice(0, mentionsMax);
}
/** Returns whether the writer may use `@all` and `@here`. */
export const mayNotifyAll = ({ conv, info, row }) => !pairOf(conv) && mayMentionEveryone({ ...info, ...row });
/** Returns the value of `Message.everyone` that a text asks for, whether or not the writer may use it. */
export const everyoneOf = (text, audience) => mentionedEveryone(text, mentionable(audience));
