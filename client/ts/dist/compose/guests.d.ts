import type { Client } from "../client.js";
import type { Draft } from "./draft.js";
/**
 * Reports whether a conversation has guests, first from the cache and then from the server. Returns a function that stops it. Start it again
 * when the members change. Nothing announces that a member has become a guest, so it also asks now and then while the user types in `draft`.
 * `members` comes from `membersVersionOf`. While it stays the same and is not 0, a recent guest count is reused.
 */
export declare function watchGuests(client: Client, conv: string, report: (present: boolean) => void, draft?: Draft, members?: number): () => void;
