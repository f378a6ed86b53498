import type { Client } from "../client.js";
import type { Call, FeedRow } from "../protocol.js";
/** A call that rings for the user. */
export interface IncomingCall {
    /** The ID of the conversation. */
    conv: string;
    /** The call, as the conversation's row has it. */
    call: Call;
}
/** Returns whether a user has a seat in a call, on any device. */
export declare const isSeated: (call: Call, user: string) => boolean;
/** Returns whether a conversation's call rings for a user at the server's time `now`, as far as its row can tell. */
export declare function ringsFor(row: FeedRow, user: string, now: number): boolean;
/**
 * Calls `listener` with the calls that ring for the user, oldest first, whenever they change. Returns a function that stops it.
 *
 * A call rings until its deadline, or until the user answers or declines on any device. It does not ring if the user has blocked the caller,
 * has muted the conversation or turned its notifications off, or has do not disturb on.
 */
export declare function watchIncomingCalls(client: Client, listener: (calls: IncomingCall[]) => void): () => void;
