import type { UserGroup } from "../user-groups.js";
import { type Audience } from "./audience.js";
export declare const suggestionsMax = 8;
/** An unfinished mention. `query` is the normalized text after the at sign. */
export interface BegunMention {
    from: number;
    to: number;
    query: string;
}
/** A completion of a mention. It has one of `user`, `group` and `everyone`. */
export interface MentionSuggestion {
    /** The user's ID, a user group's handle, or a word such as "all". */
    key: string;
    user?: string;
    group?: UserGroup;
    everyone?: "all" | "here";
    /** The text that replaces the unfinished mention. */
    text: string;
    /** The user has already typed all of it, so Enter should send the message. */
    typed: boolean;
}
/** Where suggestions come from, apart from the known members. */
export interface SuggestionSources {
    /** The recent authors, who stand in for the members of a large channel. */
    senders: readonly string[];
    /** The members that the server has found; see {@link needsMemberSearch}. */
    found: readonly string[];
    /** Whether this text could notify everyone. An edit and a thread-only reply cannot. */
    everyone: boolean;
    /** Returns the words by which a user can be found. */
    wordsOf(this: void, user: string): string;
}
/** Returns the mention that ends at the caret, if one can begin there. */
export declare function begunMention(text: string, caret: number): BegunMention | undefined;
/** Returns whether to ask the server for members. It must not see any part of a draft in an encrypted conversation. */
export declare const needsMemberSearch: (audience: Audience) => boolean;
/** Returns whether a part of an ID or name begins with the query. */
export declare function matchesName(text: string, query: string): boolean;
/** Returns whether a user ID is a database key rather than a handle. Such a key has digits or mixed case, and does not begin like the name. */
export declare const isKey: (user: string, name: string) => boolean;
/** Returns the completions for a query, best first. */
export declare function suggestMentions(query: string, audience: Audience, { senders, found, everyone, wordsOf }: SuggestionSources): MentionSuggestion[];
