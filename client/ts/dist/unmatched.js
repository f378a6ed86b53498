// Separate from mention.ts, so that an application can load it later.
import { audienceOf, proseOf, scan } from "./mention.js";
/**
 * Returns what looks like a mention but refers neither to one of the given members nor to everyone, so that you can warn the sender.
 * `user` is "" unless the word could be a user ID.
 */
export function unmatchedMentions(text, members) {
    const prose = proseOf(text);
    return scan(prose, members).flatMap((mention) => {
        const { from, to, user } = mention;
        if (audienceOf(text, mention) || members.some((member) => member.user === user))
            return [];
        if (to > from + 1)
            return mention;
        const [word, path] = /^[\p{L}\p{M}\p{N}_-]+(\/\w)?/u.exec(prose.slice(to)) ?? [];
        return word && !path ? { from, to: to + word.length, user } : [];
    });
}
