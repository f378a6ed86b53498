// Searches private conversations on the device, because the server cannot index them. The query syntax is in
// docs/guides/search-and-drafts.md.
import { structureOf } from "../message.js";
import type { Entry, Found, Hit, Note, Page } from "../protocol.js";
import type { UserGroups } from "../state/user-groups.js";
import { Refusal } from "./bytes.js";
import { type Marks, searchable, Terms } from "./query.js";

export interface Query {
  /** The search query, with its dates converted to timestamps by `resolveDates`. */
  text?: string;
  /** Whether words also match as prefixes. */
  prefix?: boolean;
  /** @deprecated It has no effect, because operators are always enabled. */
  operators?: boolean;
  /** The languages whose word forms match, such as "de,en". */
  languages?: string;
  /** Finds the messages that mention the user, instead of searching for `text`. */
  mentions?: boolean;
  /** The maximum number of hits, up to 100. The default is 20. */
  limit?: number;
  /** The pagination cursor from the previous page. */
  before?: string;
}

/** Returns the decrypted messages before a sequence number, or the latest ones, with the conversation's kind and title. */
export type ReadMessages = (conv: string, before: number | undefined, limit: number) => Promise<Page & Pick<Hit, "kind" | "title">>;

const readMax = 2000; // messages scanned per page of results
const excerptMax = 200;
const excerptBefore = 60;

/** A message with the text of its latest edit, and that edit's mentions if it has any. */
type Edited = Entry & { mentions?: string[] | undefined };

function mentions(message: Edited, user: string, groups?: UserGroups): boolean {
  const names = message.mentions ?? structureOf(message).mentions;
  return message.sender !== user && !!(structureOf(message).everyone || names?.includes(user) || groups?.includeMe(names));
}

/** Returns an excerpt of a text around its first match. */
function excerpt(text: string, marks: Marks): { text: string; marks: Marks } {
  if (text.length <= excerptMax) return { text, marks };
  const atCharacter = (at: number) => at - Number(/[\udc00-\udfff]/.test(text.charAt(at)));
  const from = atCharacter(Math.max(0, (marks[0]?.from ?? 0) - excerptBefore));
  const to = atCharacter(from + excerptMax);
  const shift = Math.sign(from) - from;
  return {
    text: (from ? "…" : "") + text.slice(from, to) + (to < text.length ? "…" : ""),
    marks: marks.filter((mark) => mark.from < to).map((mark) => ({ from: mark.from + shift, to: Math.min(mark.to, to) + shift })),
  };
}

/** The position of a search in one conversation. */
interface Cursor extends Pick<Hit, "conv" | "kind" | "title"> {
  /** All messages from this sequence number on have been examined. */
  before?: number | undefined;
  /** Messages that were fetched but not examined yet, oldest first. */
  ahead: Edited[];
  /** The cursor for the next history page; 0 at the start of the conversation. */
  next?: number | undefined;
}

function cursorsOf(convs: string[], before: string | undefined): Cursor[] {
  try {
    const at = before ? (JSON.parse(before) as Record<string, number | null>) : undefined;
    const cursor = (conv: string, seq?: number): Cursor => ({ conv, kind: "group", ahead: [], before: seq, next: seq });
    return convs.filter((conv) => !at || conv in at).map((conv) => cursor(conv, at?.[conv] ?? undefined));
  } catch {
    throw new Refusal("invalid", "invalid before cursor: use the value from the previous page of results");
  }
}

/**
 * Searches conversations, most recent messages first. A page may have few or no hits; there are more pages as long as it
 * has `before`.
 */
export async function search(read: ReadMessages, convs: string[], query: Query, user: string, groups?: UserGroups): Promise<Found> {
  if (query.mentions) await groups?.refresh();
  const terms = new Terms(query.text ?? "", query, user);
  const hits: Hit[] = [];
  let cursors = cursorsOf(convs, query.before);
  let [count, partial] = [0, false];
  const refill = async (cursor: Cursor) => {
    const page = await read(cursor.conv, cursor.next, Math.max(20, Math.floor(200 / cursors.length))).catch((error) => {
      if (convs.length === 1) throw error;
      partial = true;
    });
    if (!terms.covers(cursor.conv, page?.title)) return void (cursor.next = 0);
    const notes = new Map<number, Note & Pick<Edited, "mentions">>(page?.notes?.map((note) => [note.seq, note]));
    const living = page?.entries.filter(({ type, seq }) => type === "message" && !notes.get(seq)?.erased) ?? [];
    const ahead = living.map((message) => ({ ...message, text: notes.get(message.seq)?.text ?? message.text, mentions: notes.get(message.seq)?.mentions }));
    Object.assign(cursor, { ahead, kind: page?.kind, title: page?.title, next: page?.more ? (page.from ?? page.entries[0]?.seq ?? 0) : 0 });
    if (!ahead.length) cursor.before = cursor.next;
    count += Math.max(1, page?.entries.length ?? 0);
  };
  for (const most = readMax + 20 * cursors.length; hits.length < Math.min(query.limit || 20, 100); ) {
    const empty = cursors.filter(({ ahead, next }) => !ahead.length && next !== 0);
    if (empty.length && count >= most) break;
    if (empty.length) {
      await Promise.all(empty.map(refill));
      continue;
    }
    cursors = cursors.filter(({ ahead }) => ahead.length);
    if (!cursors.length) break;
    const newest = cursors.reduce((a, b) => (b.ahead.at(-1)!.time > a.ahead.at(-1)!.time ? b : a));
    const message = newest.ahead.pop()!;
    const { conv, kind, title } = newest;
    const { seq, time, sender, text = "" } = message;
    const marks = "unreadable" in message || (query.mentions && !mentions(message, user, groups)) ? undefined : terms.match(message);
    if (marks) {
      const shown = text && marks.every(({ to }) => to <= text.length) ? text : searchable(message);
      hits.push({ conv, kind, ...(title && { title }), seq, time, sender, ...excerpt(shown, marks) });
    }
    newest.before = seq;
  }
  const left = cursors.filter(({ ahead, next }) => ahead.length || next !== 0).map(({ conv, before }) => [conv, before ?? null]);
  return { hits, ...(partial && { partial }), ...(left.length > 0 && { before: JSON.stringify(Object.fromEntries(left)) }) };
}
