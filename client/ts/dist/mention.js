// Mention parsing. client/mention.go implements the same rules, and client/testdata/mentions.json tests both.
import { blank, parseInline, unspaced } from "./markdown.js";
/** The number of users that one message can mention. */
export const mentionsMax = 50;
const idMax = 120;
// A user ID without trailing punctuation: bob, staff:bob, cas@example.org, auth0|17.
const bareID = /^\w+(?:(?:[.:@|+=]|-+)\w+)*/;
/** Returns whether a character continues the word of its neighbor. Arabic attaches short words to an at sign or a Latin name. */
const continues = (char, neighbor) => /[\p{L}\p{N}_]/u.test(char) && !unspaced.test(char) && !(neighbor <= "~" && /\p{sc=Arab}/u.test(char));
/** Overwrites markers, code and links with NUL. Returns "" for a text without an at sign. */
export const proseOf = (text) => (/[@＠]/.test(text) ? blank(text, parseInline(text), true) : "");
/** Returns what looks like a mention in the result of `proseOf`. The user is "" for an unknown or ambiguous name. */
export function scan(prose, people) {
    const found = [];
    for (const { index: from } of prose.matchAll(/(?<![@＠])[@＠]/g)) {
        const end = found.at(-1)?.to ?? -2;
        const before = prose.charAt(from - 1);
        const inPath = before === "/" && end !== from - 1; // but not @ann/@bob
        if (from < end || inPath || continues(before, "@"))
            continue;
        const [user, length] = resolve(prose.slice(from + 1), people);
        found.push({ from, to: from + 1 + length, user });
    }
    return found;
}
/** Returns the value of `Message.everyone` that a mention stands for, if any. */
export function audienceOf(text, { from, to }) {
    const word = text.slice(from + 1, to).toLowerCase();
    return word === "here" ? word : ["all", "channel", "everyone"].includes(word) ? "all" : undefined;
}
/**
 * Returns the mentions in a text, ignoring code and URLs. For the given people, it also recognizes display names,
 * different capitalization and IDs with unusual characters. Any other word that looks like a user ID is returned too,
 * because a client may not know all members. The server ignores mentions of non-members.
 */
export function findMentions(text, people = []) {
    return scan(proseOf(text), people).filter(({ user }) => user);
}
/**
 * Returns the value of `Message.mentions` for a text: the distinct mentioned users, at most 50.
 *
 * @example
 * ```ts
 * const text = "Tea is ready, @bob";
 * await chat.send({ conv: "tea", text, mentions: mentionedUsers(text) });
 * ```
 */
export function mentionedUsers(text, people = []) {
    return [...new Set(findMentions(text, people).map(({ user }) => user))].slice(0, mentionsMax);
}
/**
 * Returns the value of `Message.everyone` for a text. It recognizes `@all`, its synonyms `@channel` and `@everyone`, and `@here`.
 * It prefers `@all` and ignores quoted lines. These words keep their meaning even if they are also the ID of a user.
 */
export function mentionedEveryone(text, people = []) {
    const prose = proseOf(text).replace(/^>.*/gm, "");
    const words = scan(prose, people).map((mention) => audienceOf(prose, mention));
    return ["all", "here"].find((word) => words.includes(word));
}
/** Returns whether a member may set `Message.everyone`, given a conversation's `Info`. The server rejects the message otherwise. */
export function mayMentionEveryone({ kind, role, member_count = 0, everyone }) {
    return role === "owner" || role === "admin" || (role === "writer" && (everyone ? everyone === "members" : kind === "group" && member_count <= 50));
}
/** Returns the user that the text after an at sign refers to, and the length of the match. */
function resolve(rest, people) {
    const id = bareID.exec(rest.slice(0, idMax + 2))?.[0] ?? "";
    const endsAt = (n) => n > 0 && n >= id.length && !continues(rest.charAt(n), rest.charAt(n - 1)) && !/^\/\w/.test(rest.slice(n, n + 2));
    // Never match a display name against text that looks like an ID. Otherwise users could rename themselves to
    // receive another user's mentions.
    const byName = !(/^[a-z\d]/.test(id) && endsAt(id.length));
    let best = { user: "", length: 0, rank: 0 };
    for (const { user, name = "" } of people) {
        for (const form of byName ? [user, name, name.split(" ")[0]] : [user]) {
            const { length } = form;
            const typed = rest.slice(0, length);
            if (typed.toLowerCase() !== form.toLowerCase() || !endsAt(length))
                continue;
            // An exact ID wins, then the longest match, then an ID over a name. An ambiguous match mentions no one.
            const rank = (typed === user ? 1e6 : 0) + 2 * length + Number(form === user);
            if (rank > best.rank)
                best = { user, length, rank };
            else if (rank === best.rank && user !== best.user)
                best.user = "";
        }
    }
    if (best.rank || id.length > idMax || !endsAt(id.length))
        return [best.user, best.length];
    return [/^[A-Z][a-z._-]+\d*$/.test(id) ? id.toLowerCase() : id, id.length]; // phone keyboards capitalize words
}
