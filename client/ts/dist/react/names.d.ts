import type { FeedRow } from "../protocol.js";
/** Returns the other user of a direct conversation, or "" for any other kind. */
export declare function partnerOf(conv: string, self: string): string;
/** Returns the name of a conversation. A direct conversation has the name of the other user. */
export declare function useTitle(conv: string, title: string | undefined): string;
/** Returns a title such as "Ann, Bob, Cy +2" for a group conversation that has none, and otherwise "". */
export declare function useMembersTitle({ others, member_count }?: Partial<FeedRow>): string;
/** Returns a user's display name, or "You". */
export declare function useAuthor(user: string): string;
