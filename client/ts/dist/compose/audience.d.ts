import { type Person } from "../mention.js";
import type { Entry, FeedRow, Info } from "../protocol.js";
import type { UserGroup } from "../user-groups.js";
/** What a client knows about the members of a conversation. */
export interface Membership {
    info?: Info | null;
    row?: Partial<FeedRow> | null;
    /** The loaded entries. */
    entries: readonly Pick<Entry, "type" | "seq" | "sender">[];
}
/** The conversation for which a text is written. */
export interface Audience extends Membership {
    conv: string;
    /** The writer. */
    me: string;
    /** The user groups by handle. A member with the same ID takes precedence. */
    groups?: ReadonlyMap<string, UserGroup>;
    /** The writer is a guest, who can mention user groups but cannot list them. */
    groupsHidden?: boolean;
    /** Returns a user's profile as far as it is known, and requests nothing. */
    profile(this: void, user: string): {
        name?: string;
        address?: string;
        disabled?: boolean;
    } | undefined;
}
/** Returns the known members. `info` lists at most 500, so beyond that the authors of the loaded entries stand in for the rest. */
export declare function rosterOf({ info, row, entries }: Membership): {
    members: Set<string>;
    complete: boolean;
};
/** Returns the known members with their display names, and the handles of the user groups, which are written like user IDs. */
export declare const mentionable: (audience: Audience) => Person[];
/** Returns the authors of the latest messages, most recent first. */
export declare const recentSenders: ({ entries }: Membership) => string[];
/** Returns the value of `Message.mentions` for a text. */
export declare function mentionsOf(text: string, audience: Audience): string[];
/** Returns whether the writer may use `@all` and `@here`. */
export declare const mayNotifyAll: ({ conv, info, row }: Audience) => boolean;
/** Returns the value of `Message.everyone` that a text asks for, whether or not the writer may use it. */
export declare const everyoneOf: (text: string, audience: Audience) => "all" | "here" | undefined;
