// Mention parsing. client/mention.go implements the same rules, and client/testdata/mentions.json tests both.
const mentionsMax = 50;
const idMax = 120;
// Code and web addresses are matched only to skip them.
const atSign = /```[^]*?```|``[^\n]+?``|`[^`\n]+`|https?:\/\/[!-_a-~]+|@/gi;
// A user ID without trailing punctuation: bob, staff:bob, cas@example.org, auth0|17.
const bareID = /^\w+(?:(?:[.:@|+=]|-+)\w+)*/;
// Part of a word, except in scripts that put no space between a name and the next word.
const wordPart = /(?![\p{sc=Han}\p{sc=Hira}\p{sc=Kana}\p{sc=Hang}\p{sc=Thai}\p{Lm}])[\p{L}\p{N}_]/u;
/**
 * Returns the mentions in a text, ignoring code and URLs. For the given people, it also recognizes display names,
 * different capitalization and IDs with unusual characters. Any other word that looks like a user ID is returned too,
 * because a client may not know all members. The server ignores mentions of non-members.
 */
export function findMentions(text, people = []) {
    const found = [];
    for (const { 0: sign, index: from } of text.matchAll(atSign)) {
        const end = found.at(-1)?.to ?? -2;
        const before = text.charAt(from - 1);
        const inPath = before === "/" && end !== from - 1; // but not @ann/@bob
        if (sign !== "@" || from < end || inPath || before === "@" || wordPart.test(before))
            continue;
        const [user, length] = resolve(text.slice(from + 1), people);
        if (user)
            found.push({ from, to: from + 1 + length, user });
    }
    return found;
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
 * Returns the value of `Message.everyone` for a text. It recognizes `@all` and `@here`, prefers `@all`, and ignores quoted
 * lines. These words keep their meaning even if a user has the ID "all" or "here".
 */
export function mentionedEveryone(text, people = []) {
    const words = findMentions(text, people)
        .filter(({ from }) => text[text.lastIndexOf("\n", from) + 1] !== ">")
        .flatMap(({ from, to, user }) => [text.slice(from + 1, to), user]);
    return ["all", "here"].find((word) => words.includes(word));
}
/** Returns whether a member may set `Message.everyone`, given a conversation's `Info`. The server rejects the message otherwise. */
export function mayMentionEveryone({ kind, role, member_count = 0, everyone }) {
    return role === "owner" || role === "admin" || (role === "writer" && (everyone ? everyone === "members" : kind === "group" && member_count <= 50));
}
/** @deprecated Use {@link mayMentionEveryone}, which also considers the conversation's `everyone` permission. */
export function mayAddressEveryone({ kind, role, member_count = 0 }) {
    return mayMentionEveryone({ kind, role, member_count });
}
/** Returns the user that the text after an at sign refers to, and the length of the match. */
function resolve(rest, people) {
    const id = bareID.exec(rest.slice(0, idMax + 2))?.[0] ?? "";
    const endsAt = (n) => n > 0 && n >= id.length && !wordPart.test(rest.charAt(n)) && !/^\/\w/.test(rest.slice(n, n + 2));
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
