// Reads the pages that timelines and the offline cache consist of.
import type { Client, HistoryOptions } from "../client.js";
import { applyToNote } from "../content.js";
import type { Entry, Page } from "../protocol.js";
import { isMessage, withNotes, type Noted, type NotedPage } from "./entries.js";

export const pageEntries = 50;
const membershipMax = 200; // entries of pages without a message that one result contains

/** Returns whether an entry adds or removes members, or changes their roles. */
export const isMembership = ({ type }: Entry): boolean => type === "member_added" || type === "member_removed" || type === "role_changed";

/** Reads a page with complete notes. A backward read continues until it finds a message or the beginning of the history. */
export async function readPage(client: Client, conv: string, query: HistoryOptions): Promise<NotedPage> {
  const backward = !query.after && !query.around;
  let later: NotedPage | undefined;
  for (let { before } = query; ; ) {
    const page = await client.history(conv, { view: "timeline", limit: pageEntries, ...query, before });
    const from = page.from ?? page.entries[0]?.seq ?? before ?? page.head + 1;
    const more = page.more && (!backward || (from > 1 && from !== before));
    const entries = [...(await withFullNotes(client, page)), ...(later?.entries.slice(-membershipMax) ?? [])];
    later = { entries, from, to: page.to, more, head: later?.head ?? page.head };
    if (!backward || !more || entries.some(isMessage)) return later;
    before = from;
  }
}

/** Attaches the notes, and fetches the text of each edit that did not fit into the page. */
function withFullNotes(client: Client, page: Page): Promise<Noted[]> {
  const complete = async (entry: Noted): Promise<Noted> => {
    const { note } = entry;
    if (!note?.edit || note.text) return entry;
    const [edit] = (await client.history(page.conv, { after: note.edit - 1, limit: 1 })).entries;
    return edit?.seq === note.edit ? { ...entry, note: applyToNote(note, edit, "") } : entry;
  };
  return Promise.all(withNotes(page).map(complete));
}
