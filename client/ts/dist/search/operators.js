// Recognizes search operators in what the user is typing. The server and the SDK interpret them.
import { searchParts } from "../dates.js";
const partsOf = (text) => text.match(searchParts) ?? [];
/** Returns whether a query says where to search. */
export const namesConversation = (text) => partsOf(text).some((part) => /^in:/i.test(part));
/** Returns the name after `in:` if a query has only one, and it is not a user's. */
export function onlyChannelName(text) {
    const named = partsOf(text).filter(namesConversation);
    return named.length === 1 && named[0][3] !== "@" ? lastOperator(named[0])?.value.replace(/["“”„‟«»「」『』]$/, "") : undefined;
}
/** Parses a from: or in: operator that has a name as its value. `person` is true for a user's name. */
export function namedBy(part) {
    const [, sign = "", name, mark, quote, value] = /^(-?)(in|from):([#~@]?)(["“”„‟«»「」『』]?)(.*?)["“”„‟«»「」『』]?$/is.exec(part) ?? [];
    const operator = name?.toLowerCase();
    const person = operator === "from" || mark === "@";
    return value?.trim() && !(person && !quote && /^me$/i.test(value)) ? { sign, operator, value, quoted: !!quote, person } : undefined;
}
/** Replaces parts of a query. `replace` gets each part and the plain words after it, and returns how many parts its text stands for. */
export async function replaceParts(text, replace) {
    const parts = [...text.matchAll(searchParts)];
    let [result, at] = ["", 0];
    for (let i = 0; i < parts.length; i++) {
        const rest = parts.slice(i + 1).map(([part]) => part);
        const end = rest.findIndex((part) => /^[-"“”„‟«»「」『』]|:/.test(part));
        const replaced = await replace(parts[i][0], end < 0 ? rest : rest.slice(0, end));
        if (!replaced)
            continue;
        result += text.slice(at, parts[i].index) + replaced.text;
        i += replaced.used - 1;
        at = parts[i].index + parts[i][0].length;
    }
    return result + text.slice(at);
}
/** Returns the operator at the end of a query, with the text before it. */
export function lastOperator(text) {
    const part = partsOf(text).at(-1) ?? "";
    const [, sign = "", name, value = ""] = /^(-?)(in|from|has|after|before):[#~@]?["“”„‟«»「」『』]?(.*)$/i.exec(part) ?? [];
    return name && text.endsWith(part) ? { before: text.slice(0, -part.length), sign, name: name.toLowerCase(), value } : undefined;
}
const partialDate = /^(\d{1,3}|\d{4}(-\d\d)?-\d?)$/;
const partialValues = { has: /^(l|li|lin|f|fi|fil)$/i, after: partialDate, before: partialDate };
/** Removes an operator that the user is still typing. It gets suggestions instead of an error. */
export function finished(text) {
    const last = lastOperator(text);
    return last && (!last.value || partialValues[last.name]?.test(last.value)) ? last.before : text;
}
/** Returns the operator for a sender, whose ID may be "me". */
export const fromUser = (user) => (/^me$/i.test(user) ? `from:"${user}"` : `from:${user}`);
/** Returns the operator for a group conversation or channel. */
export function inTitle(title) {
    const name = title.replace(/["“”„‟«»「」『』]/g, " ").trim();
    return /^[\p{L}\p{N}]\S*$/u.test(name) ? `in:#${name}` : `in:"${name}"`;
}
/** Returns the date some days ago, such as 2026-12-31. */
export const day = (ago) => new Date(Date.now() - ago * 864e5).toLocaleDateString("sv");
