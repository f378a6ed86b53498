import type { Found, Hit, Page } from "../protocol.js";
import type { UserGroups } from "../state/user-groups.js";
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
/**
 * Searches conversations, most recent messages first. A page may have few or no hits; there are more pages as long as it
 * has `before`.
 */
export declare function search(read: ReadMessages, convs: string[], query: Query, user: string, groups?: UserGroups): Promise<Found>;
