import type { Client } from "./client.js";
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
/**
 * Finds how much of a locally cached history survived a restore from backup. Call it when `welcome.cluster` has changed,
 * with the last cached entry or acknowledgment. It returns that `seq` if the history is unchanged up to there. Otherwise
 * it returns the last unchanged entry, or 0 if there is none.
 *
 * It compares timestamps: every entry that a restored cluster adds is later than all entries of the old cluster. If
 * `exact` is false, `time` is only an upper bound for the entry's time.
 */
export declare function commonSeq(client: Pick<Client, "history">, conv: string, { seq, time }: Position, exact?: boolean): Promise<number>;
/** Compares each conversation with the restored server, resumes or ends its subscription, and reports the lost entries. */
export declare function compare(client: Client, subscriptions: Subscription[], sent: Outgoing[], told: (rewind: Rewind) => void): Promise<void>;
