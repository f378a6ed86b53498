import { isPrivate } from "../message.js";
import { userGroupReach } from "../user-groups.js";
import { mayNotifyAll, mentionsOf, rosterOf } from "./audience.js";
import { listedMax, typingPause } from "./hints.js";
import { Lookup } from "./lookup.js";
const unrestrictedMax = 50; // people whom anyone may notify; the server's limit
/** The age in milliseconds beyond which the user groups are read again when the user types a mention. */
export const writingMaxAge = 2000;
/** Returns the lookup that answers the questions of {@link groupHints}. */
export const reachLookup = (client, conv) => new Lookup(typingPause, (question) => userGroupReach(client, conv, question.split(" ")[0]));
/** Returns the hints about the user groups in a text, and the next question to look up. `nameOf` returns a user's display name. */
export function groupHints({ text, sent, edit }, audience, answers, nameOf) {
    const hints = [];
    if (!audience.groups?.size || (text && isPrivate(audience.conv)))
        return { hints }; // the server must not see any part of an encrypted draft
    const { members } = rosterOf(audience);
    for (const handle of text ? mentionsOf(text, audience) : (sent?.mentions ?? [])) {
        const group = audience.groups.get(handle);
        if (!group || members.has(handle))
            continue;
        const question = `${handle} ${group.member_count} ${audience.info?.head}`; // an answer expires when either set of members changes
        const reach = answers.get(question);
        if (!reach)
            return { hints, unknown: question };
        const { present_count: count, absent, absent_count: missed } = reach;
        const mention = `@${handle}`;
        if (count > unrestrictedMax && !group.anyone_can_mention && !mayNotifyAll(audience)) {
            if (text)
                hints.push({ kind: "groupRestricted", mention });
            continue;
        }
        const silent = !count && !missed; // no other hint says that nobody is notified, so this one stays after sending
        if ((text && !edit) || silent)
            hints.push({ kind: "notifiesGroup", mention, count });
        if (!missed)
            continue;
        const names = absent.slice(0, listedMax).map((user) => nameOf(user));
        hints.push({ kind: "groupAbsent", mention, names: missed > listedMax ? [...names, `+${missed - listedMax}`] : names });
    }
    return { hints };
}
