// Searches private conversations on the device, because the server cannot index them. The query syntax is in
// docs/guides/search-and-drafts.md.
import { structureOf } from "../message.js";
import { fold, ignored, searchableText } from "../searchtext.js";
import { Refusal } from "./bytes.js";
const readMax = 2000; // messages scanned per page of results
const excerptMax = 200;
const excerptBefore = 60;
// In scripts without spaces, each character counts as a word, so that any substring can match as a phrase.
const unspaced = String.raw `\p{sc=Han}\p{sc=Hira}\p{sc=Kana}\p{sc=Hang}\p{sc=Thai}\p{sc=Laoo}\p{sc=Khmr}\p{sc=Mymr}\p{So}`;
const word = new RegExp(String.raw `[${unspaced}]\p{M}*|(?:(?![${unspaced}])[\p{L}\p{N}](?:\p{M}|${ignored.source})*)+(?:[+#]+(?![\p{L}\p{N}]))?`, "gu");
const part = /["“”„‟«»「」『』]([^"“”„‟«»「」『』]*)(.?)|\S+/g;
const invalidQuery = (reason, message) => Object.assign(new Refusal("invalid", message), { reason });
const searchable = (message) => searchableText(message.text ?? "", structureOf(message));
const wordsOf = (text) => [...text.matchAll(word)].map(({ 0: one, index }) => ({ folded: fold(one), from: index, to: index + one.length }));
/** Returns a function that gives the match positions in a message's searchable text, or undefined if the message does not match. */
export function matcher({ text: query = "", prefix, mentions }, user) {
    const filters = [];
    const phrases = [];
    for (const [whole, quoted, closed] of query.matchAll(part)) {
        const [, name = "", value = ""] = /^(from|after|before):(.+)$/i.exec(whole) ?? [];
        const moment = Date.parse(value);
        if (name.toLowerCase() === "from")
            filters.push(({ sender }) => sender === value.replace(/^@/, ""));
        else if (name && Number.isNaN(moment))
            throw invalidQuery("search_invalid_date", `invalid date in ${whole}: use a date such as 2026-03-01`);
        else if (name)
            filters.push(({ time }) => time >= moment === (name.toLowerCase() === "after"));
        else
            phrases.push({ words: wordsOf(quoted ?? whole).map(({ folded }) => folded), begins: !!prefix && !closed });
    }
    const wanted = phrases.filter(({ words }) => words.length);
    if (mentions)
        filters.push((message) => message.sender !== user && !!(structureOf(message).everyone || structureOf(message).mentions?.includes(user)));
    if (!wanted.length && !filters.length)
        throw invalidQuery("search_empty", "the search query is empty: enter at least one word");
    return (message) => {
        if (!filters.every((holds) => holds(message)))
            return undefined;
        const words = wordsOf(searchable(message));
        const marks = [];
        for (const { words: phrase, begins } of wanted) {
            const fits = (one, i, at) => {
                const folded = words[at + i]?.folded ?? "";
                return begins && i === phrase.length - 1 ? folded.startsWith(one) : folded === one;
            };
            const found = words.flatMap(({ from }, at) => (phrase.every((one, i) => fits(one, i, at)) ? [{ from, to: words[at + phrase.length - 1].to }] : []));
            if (!found.length)
                return undefined;
            marks.push(...found);
        }
        let end = 0;
        return marks.sort((a, b) => a.from - b.from || b.to - a.to).filter(({ from, to }) => from >= end && (end = to));
    };
}
/** Returns an excerpt of a text around its first match. */
function excerpt(text, marks) {
    if (text.length <= excerptMax)
        return { text, marks };
    const atCharacter = (at) => at - Number(/[\udc00-\udfff]/.test(text.charAt(at)));
    const from = atCharacter(Math.max(0, (marks[0]?.from ?? 0) - excerptBefore));
    const to = atCharacter(from + excerptMax);
    const shift = Math.sign(from) - from;
    return {
        text: (from ? "…" : "") + text.slice(from, to) + (to < text.length ? "…" : ""),
        marks: marks.filter((mark) => mark.from < to).map((mark) => ({ from: mark.from + shift, to: Math.min(mark.to, to) + shift })),
    };
}
function cursorsOf(convs, before) {
    try {
        const at = before ? JSON.parse(before) : undefined;
        const cursor = (conv, seq) => ({ conv, kind: "group", ahead: [], before: seq, next: seq });
        return convs.filter((conv) => !at || conv in at).map((conv) => cursor(conv, at?.[conv] ?? undefined));
    }
    catch {
        throw new Refusal("invalid", "invalid before cursor: use the value from the previous page of results");
    }
}
/**
 * Searches conversations, most recent messages first. A page may have few or no hits; there are more pages as long as it
 * has `before`.
 */
export async function search(read, convs, query, user) {
    const match = matcher(query, user);
    const hits = [];
    let cursors = cursorsOf(convs, query.before);
    let [count, partial] = [0, false];
    const refill = async (cursor) => {
        const page = await read(cursor.conv, cursor.next, Math.max(20, Math.floor(200 / cursors.length))).catch((error) => {
            if (convs.length === 1)
                throw error;
            partial = true;
        });
        const notes = new Map(page?.notes?.map((note) => [note.seq, note]));
        const living = page?.entries.filter(({ type, seq }) => type === "message" && !notes.get(seq)?.erased) ?? [];
        const ahead = living.map((message) => ({ ...message, text: notes.get(message.seq)?.text ?? message.text }));
        Object.assign(cursor, { ahead, kind: page?.kind, title: page?.title, next: page?.more ? (page.from ?? page.entries[0]?.seq ?? 0) : 0 });
        if (!ahead.length)
            cursor.before = cursor.next;
        count += Math.max(1, page?.entries.length ?? 0);
    };
    for (const most = readMax + 20 * cursors.length; hits.length < Math.min(query.limit || 20, 100);) {
        const empty = cursors.filter(({ ahead, next }) => !ahead.length && next !== 0);
        if (empty.length && count >= most)
            break;
        if (empty.length) {
            await Promise.all(empty.map(refill));
            continue;
        }
        cursors = cursors.filter(({ ahead }) => ahead.length);
        if (!cursors.length)
            break;
        const newest = cursors.reduce((a, b) => (b.ahead.at(-1).time > a.ahead.at(-1).time ? b : a));
        const message = newest.ahead.pop();
        const { conv, kind, title } = newest;
        const { seq, time, sender, text = "" } = message;
        const marks = "unreadable" in message ? undefined : match(message);
        if (marks) {
            const shown = text && marks.every(({ to }) => to <= text.length) ? text : searchable(message);
            hits.push({ conv, kind, ...(title && { title }), seq, time, sender, ...excerpt(shown, marks) });
        }
        newest.before = seq;
    }
    const left = cursors.filter(({ ahead, next }) => ahead.length || next !== 0).map(({ conv, before }) => [conv, before ?? null]);
    return { hits, ...(partial && { partial }), ...(left.length > 0 && { before: JSON.stringify(Object.fromEntries(left)) }) };
}
