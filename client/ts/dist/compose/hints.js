import { audienceOf, findMentions, mentionsMax } from "../mention.js";
import { structureOf } from "../message.js";
import { findMembers } from "../people.js";
import { unmatchedMentions } from "../unmatched.js";
import { pairOf } from "../names.js";
import { sizeOf } from "../state/membership.js";
import { everyoneOf, mayNotifyAll, mentionsOf, mentionable, rosterOf } from "./audience.js";
import { originalText } from "./draft.js";
import { Lookup } from "./lookup.js";
export const typingPause = 400; // ms
export const listedMax = 5;
/** Returns a lookup of whether a user is a member, for conversations whose members the client does not all know. */
export const membershipLookup = (client, conv) => new Lookup(typingPause, async (user) => (await findMembers(client, conv, user)).members.some((member) => member.user === user));
/** Returns whether a text may mention someone by display name, so that the members' names should be loaded before it is sent. */
export const mayMentionByName = (text) => /[@＠](?![a-z\d]+(?!\p{L}))\p{L}/u.test(text);
/** Says whom the @all or @here in a text reaches, or why it reaches nobody. */
function reachOf({ edit, threadOnly, text: unsent }, audience, text, mention) {
    const everyone = everyoneOf(text, audience);
    if (!everyone || pairOf(audience.conv))
        return { kind: "mentionNoEffect", mention };
    if (edit)
        return everyone !== structureOf(edit.message).everyone && { kind: "mentionNoEffect", mention };
    if (!mayNotifyAll(audience))
        return !!(audience.info ?? audience.row?.role) && { kind: "mentionAdminsOnly", mention }; // once the role is known
    if (threadOnly)
        return { kind: "mentionInThread", mention };
    return !!unsent && (everyone === "all" ? { kind: "notifiesAll", count: sizeOf(audience) } : { kind: "notifiesOnline" });
}
/** Returns the hints for a text, and the next user whose membership should be looked up. Without an answer, a user causes no warning. */
export function mentionHints(writing, audience, membership) {
    const { sent, edit } = writing;
    const text = writing.text || sent?.text || "";
    if (!/[@＠]/.test(text))
        return { hints: [] };
    const typed = ({ from, to }) => text.slice(from, to);
    const pair = pairOf(audience.conv);
    const { members } = rosterOf(audience);
    const people = mentionable(audience);
    const found = findMentions(text, people);
    const unmatched = unmatchedMentions(text, people);
    const users = writing.text ? mentionsOf(text, audience) : (sent?.mentions ?? []);
    const mayBeGroup = (user) => !members.has(user) && (audience.groupsHidden || audience.groups?.has(user));
    const isMember = (user) => (pair ? pair.includes(user) : members.has(user) || membership.get(user) !== false);
    const reaches = ({ user }) => users.includes(user) && (mayBeGroup(user) || (isMember(user) && !audience.profile(user)?.disabled));
    const missed = [...unmatched, ...found].filter((mention) => !audienceOf(text, mention) && !reaches(mention));
    const overLimit = ({ user }) => users.length === mentionsMax && !!user && !users.includes(user);
    const mentions = [...new Set(missed.filter((mention) => !overLimit(mention)).map(typed))];
    if (mentions.length > listedMax)
        mentions.splice(listedMax, Infinity, "…");
    const everyone = found.find((mention) => audienceOf(text, mention));
    const earlier = edit ? [...(structureOf(edit.message).mentions ?? []), ...mentionsOf(originalText(edit), audience)] : users;
    const hints = [
        !!everyone && reachOf(writing, audience, text, typed(everyone)),
        mentions.length > 0 && { kind: "mentionUnmatched", mentions },
        missed.some(overLimit) && { kind: "tooManyMentions", count: mentionsMax },
        users.some((user) => !earlier.includes(user)) && { kind: "mentionInEdit" },
    ];
    const unknown = pair || audience.groupsHidden
        ? undefined
        : users.find((user) => !membership.has(user) && unmatched.some((mention) => mention.user === user));
    return { hints: hints.filter((hint) => hint !== false), unknown };
}
