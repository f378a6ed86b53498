import { audienceOf, findMentions, mentionsMax } from "../mention.js";
const comparisonsMax = 1e6; // each at sign is compared with each member
/**
 * Returns the mentions to highlight in a part of a message. A display name counts only for the users whom the message mentioned, because
 * names can change. The history does not record whom an edit mentions, so in an edited message it counts for every member.
 */
export function highlightsOf(text, { mentions = [], everyone, editedText }, context) {
    if (!/[@＠]/.test(text))
        return [];
    const { me, members, complete } = context;
    const groupOf = (word) => (members.has(word) ? undefined : context.groups?.get(word.toLowerCase()));
    const handles = mentions.flatMap((word) => groupOf(word)?.handle ?? []);
    const mayBeMember = (user) => members.has(user) || (!complete && !context.unknown?.(user)); // a deleted user group is unknown
    const named = mentions.filter((user) => mayBeMember(user) && !groupOf(user));
    for (const user of named)
        context.name(user);
    const anyMember = editedText && members.size * editedText.length < comparisonsMax;
    const people = [...named, ...(anyMember ? members : [])].map((user) => context.person(user));
    return findMentions(text, [...people, ...handles.map((user) => ({ user }))]).flatMap((mention) => {
        const { from, to, user } = mention;
        if (everyone && audienceOf(text, mention) === everyone)
            return { ...mention, user: everyone, name: text.slice(from + 1, to), me: true };
        const group = groupOf(user);
        if (group && (editedText || handles.includes(user)))
            return { ...mention, name: group.handle, me: group.member, group };
        const counts = named.includes(user) || (named.length < mentionsMax && (user === me || members.has(user)));
        return counts ? { ...mention, name: context.name(user), me: user === me } : [];
    });
}
