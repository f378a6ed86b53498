// Joins and departures. In a crowded conversation they may outnumber the messages by far, so they are neither shown nor read one by one.
import { settingsChangeOf } from "../messages/system.js";
import type { Entry, FeedRow, Info } from "../protocol.js";
import type { NotedPage } from "./entries.js";

const listedMax = 500; // members that `info` lists
const closeEnough = 30; // entries; the next page must reach the message
const firstStep = 200; // entries

interface Counted {
  info?: Info | null;
  row?: Partial<FeedRow> | null;
}

/** Returns the number of members, or 0 if it is not known. */
export const sizeOf = ({ info, row }: Counted): number =>
  info && info.head >= (row?.head ?? 0) ? info.member_count : (row?.member_count ?? info?.member_count ?? 0);

/** Returns the number of entries that are not messages. Only these can change the settings or members. */
export const changesOf = ({ head, msg_no }: { head: number; msg_no: number }): number => head - msg_no;

/** Returns whether a conversation is known to have more members than `info` lists. */
export const isCrowded = (conversation: Counted): boolean => sizeOf(conversation) > listedMax;

/**
 * Returns a number that changes whenever the members may have changed, or 0 if the client would not notice that. The row counts too, because
 * the info of a closed conversation is not updated.
 */
export function membersVersionOf(conversation: Counted): number {
  const { info, row } = conversation;
  if (isCrowded(conversation)) return 0; // a join must not cause a request from every member
  return Math.max(info ? changesOf(info) : 0, row?.head ? changesOf({ head: row.head, msg_no: row.msg_no ?? 0 }) : 0);
}

export const isJoinOrLeave = ({ type }: Entry): boolean => type === "member_added" || type === "member_removed";

/** Returns whether an entry adds or removes members, or changes their roles. */
export const isMembership = (entry: Entry): boolean => isJoinOrLeave(entry) || entry.type === "role_changed";

/** Returns whether an entry adds or removes only other users. */
export const movesOthers = (entry: Entry, me: string): boolean => isJoinOrLeave(entry) && !entry.changes?.some(({ user }) => user === me);

/** Returns whether an entry makes it necessary to reload the conversation's settings and members. */
export function outdatesInfo(entry: Entry, { info, crowded, me }: { info?: Info; crowded: boolean; me: string }): boolean {
  const { type, target = 0 } = entry;
  if (type === "redact") return !!info?.pinned?.includes(target);
  if (type !== "edit") return isMembership(entry) && !(crowded && movesOthers(entry, me));
  if (target !== 1) return false;
  const { ban, unban, restrict, unrestrict } = settingsChangeOf(entry);
  return !crowded || (ban ?? unban ?? restrict ?? unrestrict ?? me) === me;
}

/**
 * Extends the range of a page that has no messages, so that the following page has one. Every entry counts the messages up to itself, which
 * allows an exponential search.
 */
export async function extendToMessage(page: NotedPage, direction: 1 | -1, entryAt: (seq: number) => Promise<Entry | undefined>): Promise<NotedPage> {
  let same = direction > 0 ? page.to! : page.from!; // has the page's message count
  let other = direction > 0 ? page.head : 0; // has another count, or is the end of the history
  for (let step = firstStep; Math.abs(other - same) > closeEnough; step *= 8) {
    const seq = same + direction * Math.min(step, Math.floor(Math.abs(other - same) / 2));
    if ((await entryAt(seq))?.msg_no === page.entries[0]!.msg_no) same = seq;
    else other = seq;
  }
  return direction > 0 ? { ...page, to: same } : { ...page, from: Math.min(page.from!, same + 1) }; // `same` may be the message
}
