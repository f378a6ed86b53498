import { type Person } from "../mention.js";
import type { UserGroup } from "../user-groups.js";
import type { MentionMark } from "./tree.js";
/** Whom a message mentioned when it was sent, and its current text if it was edited. */
export interface Mentioned {
    mentions?: string[];
    everyone?: "all" | "here";
    editedText?: string;
}
/** The reader, and what they know about the members of a conversation. */
export interface MentionContext {
    me: string;
    members: ReadonlySet<string>;
    /** Whether `members` has all members. */
    complete: boolean;
    /** The user groups by handle. */
    groups?: ReadonlyMap<string, UserGroup>;
    /** Returns a user with the name in their profile. */
    person(user: string): Person;
    /** Returns the name to display, and requests it if it is unknown. */
    name(user: string): string;
    /** Returns whether the server has reported that no one has signed in with an ID. */
    unknown?(user: string): boolean;
}
/**
 * Returns the mentions to highlight in a part of a message. A display name counts only for the users whom the message mentioned, because
 * names can change. The history does not record whom an edit mentions, so in an edited message it counts for every member.
 */
export declare function highlightsOf(text: string, { mentions, everyone, editedText }: Mentioned, context: MentionContext): MentionMark[];
