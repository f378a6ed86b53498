/** Returns the other user of a direct conversation, or "" for any other kind. */
export declare function partnerOf(conv: string, self: string): string;
/** Returns the name of a conversation. A direct conversation has the name of the other user. */
export declare function useTitle(conv: string, title: string | undefined): string;
/** Returns a user's display name, or "You". */
export declare function useAuthor(user: string): string;
