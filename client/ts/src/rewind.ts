// Recovery after the server was restored from a backup. The client loads this module only when that happens.
import type { Client } from "./client.js";
import type { ChatError } from "./errors.js";
import type { Outgoing } from "./message.js";
import type { Subscription } from "./subscription.js";

/** The position of a cached entry or acknowledgment. */
export interface Position {
  /** The entry's sequence number. */
  seq: number;
  /** The entry's time, in Unix milliseconds. */
  time: number;
}

/** Describes the entries that a conversation lost when the server was restored from a backup. */
export interface Rewind {
  /** The affected conversation. */
  conv: string;
  /** The last unchanged entry. Discard all later entries, because the server reuses their sequence numbers. */
  common: number;
  /** The latest entry that the client had seen. */
  seen: number;
  /**
   * The messages from this client that were acknowledged but are now lost. Their files, and any `target` after `common`,
   * may be lost too.
   */
  lost: Outgoing[];
}

const pagesMax = 100; // beyond this, the histories are treated as having nothing in common

/**
 * Finds how much of a locally cached history survived a restore from backup. Call it when `welcome.cluster` has changed,
 * with the last cached entry or acknowledgment. It returns that `seq` if the history is unchanged up to there. Otherwise
 * it returns the last unchanged entry, or 0 if there is none.
 *
 * It compares timestamps: every entry that a restored cluster adds is later than all entries of the old cluster. If
 * `exact` is false, `time` is only an upper bound for the entry's time.
 */
export async function commonSeq(client: Pick<Client, "history">, conv: string, { seq, time }: Position, exact = true): Promise<number> {
  let before = seq + 1;
  for (let pages = 0; pages < pagesMax; pages++) {
    const page = await client.history(conv, { before, limit: pages ? 200 : 1 }).catch((error: ChatError) => {
      if (error.code !== "not_found") throw error;
      return { entries: [], head: 0 };
    });
    const [first] = page.entries;
    if (!first) return Math.min(page.head, before - 1); // the user cannot read earlier entries, so their loss does not matter
    const old = page.entries.filter((entry) => entry.time <= time).at(-1);
    // 0: both clusters ran at the same time, so timestamps prove nothing.
    if (old) return exact && old.seq === seq && old.time < time ? 0 : old.seq;
    before = first.seq;
  }
  return 0;
}

/** Compares each conversation with the restored server, resumes or ends its subscription, and reports the lost entries. */
export async function compare(client: Client, subscriptions: Subscription[], sent: Outgoing[], told: (rewind: Rewind) => void): Promise<void> {
  const known = new Map<string, Position & { exact: boolean }>();
  for (const { conv, next, seen } of subscriptions) {
    if (next > (known.get(conv)?.seq ?? -1)) known.set(conv, { seq: next - 1, time: seen!.time, exact: seen!.seq === next - 1 });
  }
  for (const { conv = "", ack } of sent) if (ack && ack.seq >= (known.get(conv)?.seq ?? 0)) known.set(conv, { ...ack, exact: true });
  for (const [conv, at] of known) {
    let common: number | undefined;
    while (common === undefined) {
      // Retry after a timeout. If the conversation cannot be read, assume that nothing survived.
      common = await commonSeq(client, conv, at, at.exact).catch((error: ChatError) => (error.code === "timeout" ? undefined : 0));
    }
    if (client.state.phase === "closed") return;
    for (const subscription of subscriptions) if (subscription.conv === conv) subscription.settle(common);
    const lost = sent.filter((message) => message.conv === conv && message.ack!.seq > common);
    if (common < at.seq) told({ conv, common, seen: at.seq, lost });
  }
}
