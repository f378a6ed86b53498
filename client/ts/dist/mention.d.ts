/** A user who can be mentioned by ID or by display name. */
export interface Person {
    /** The user's ID. */
    user: string;
    /** The user's display name. */
    name?: string;
}
/** A mention that was found in a text. `text.slice(from, to)` is the mention, including the at sign. */
export interface Mention {
    /** The index at which the mention starts. */
    from: number;
    /** The index after the mention's last character. */
    to: number;
    /** The mentioned user's ID. */
    user: string;
}
/** The number of users that one message can mention. */
export declare const mentionsMax = 50;
/** Overwrites markers, code and links with NUL. Returns "" for a text without an at sign. */
export declare const proseOf: (text: string) => string;
/** Returns what looks like a mention in the result of `proseOf`. The user is "" for an unknown or ambiguous name. */
export declare function scan(prose: string, people: Person[]): Mention[];
/** Returns the value of `Message.everyone` that a mention stands for, if any. */
export declare function audienceOf(text: string, { from, to }: Mention): "all" | "here" | undefined;
/**
 * Returns the mentions in a text, ignoring code and URLs. For the given people, it also recognizes display names,
 * different capitalization and IDs with unusual characters. Any other word that looks like a user ID is returned too,
 * because a client may not know all members. The server ignores mentions of non-members.
 */
export declare function findMentions(text: string, people?: Person[]): Mention[];
/**
 * Returns the value of `Message.mentions` for a text: the distinct mentioned users, at most 50.
 *
 * @example
 * ```ts
 * const text = "Tea is ready, @bob";
 * await chat.send({ conv: "tea", text, mentions: mentionedUsers(text) });
 * ```
 */
export declare function mentionedUsers(text: string, people?: Person[]): string[];
/**
 * Returns the value of `Message.everyone` for a text. It recognizes `@all`, its synonyms `@channel` and `@everyone`, and `@here`.
 * It prefers `@all` and ignores quoted lines. These words keep their meaning even if they are also the ID of a user.
 */
export declare function mentionedEveryone(text: string, people?: Person[]): "all" | "here" | undefined;
/** Returns whether a member may set `Message.everyone`, given a conversation's `Info`. The server rejects the message otherwise. */
export declare function mayMentionEveryone({ kind, role, member_count, everyone }: {
    kind?: string;
    role?: string;
    member_count?: number;
    everyone?: string;
}): boolean;
