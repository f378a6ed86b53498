import { applyToNote } from "../content.js";
import { isMessage, withNotes } from "./entries.js";
import { extendToMessage, isJoinOrLeave } from "./membership.js";
export const pageEntries = 50;
const membershipMax = 200; // entries of pages without a message that one result contains
/** Reads one page with complete notes. `check` gets the entries as the server sent them. */
export async function readPage(client, conv, query, check) {
    if (!client.welcome)
        await client.ready(); // the request must not time out before the first connection
    const page = await client.history(conv, { limit: pageEntries, ...query, view: query.view ?? "timeline" });
    check?.(page.entries);
    const from = page.from ?? page.entries[0]?.seq ?? query.before ?? page.head + 1;
    const more = page.more && (!isBackward(query) || (from > 1 && from !== query.before));
    return { entries: await withFullNotes(client, page), from, to: page.to, more, head: page.head };
}
/** Continues a backward read until it finds a message or the beginning of the history. */
export async function readToMessage(read, query) {
    let page = await read(query);
    while (isBackward(query) && page.more && !page.entries.some(isMessage)) {
        const { entries, from, more } = await read({ ...query, before: page.from });
        page = { ...page, entries: [...entries, ...page.entries.slice(-membershipMax)], from, more };
    }
    return page;
}
/** Extends the range of a page that has only joins and departures, so that the next page of `query` has a message. */
export async function skipJoins(client, conv, query, page) {
    const onlyJoins = page.more && page.to && page.entries.some(isJoinOrLeave) && !page.entries.some(isMessage);
    const entryAt = async (seq) => (await client.history(conv, { before: seq + 1, limit: 1 })).entries[0];
    return onlyJoins && !query.around ? extendToMessage(page, query.after ? 1 : -1, entryAt) : page;
}
/** Returns a conversation's retention period in milliseconds, or undefined if neither its row nor current settings tell. */
export function retentionOf({ head, last }, info) {
    if (info && info.head >= head)
        return info.retention_ms ?? 0;
    return last && (last.expires ? last.expires - last.time : 0);
}
const isBackward = ({ after, around }) => after === undefined && !around;
/** Attaches the notes, and fetches the text of each edit that did not fit into the page. */
function withFullNotes(client, page) {
    const complete = async (entry) => {
        const { note } = entry;
        if (!note?.edit || note.text)
            return entry;
        const [edit] = (await client.history(page.conv, { after: note.edit - 1, limit: 1 })).entries;
        return edit?.seq === note.edit ? { ...entry, note: applyToNote(note, edit, "") } : entry;
    };
    return Promise.all(withNotes(page).map(complete));
}
