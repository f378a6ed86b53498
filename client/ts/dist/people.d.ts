/** User profiles, user search and invitation previews. */
import type { CustomStatus } from "./availability.js";
import { Nodes } from "./nodes.js";
import type { Data, Kind, Policy, Role } from "./protocol.js";
import type { Session } from "./session.js";
/** An object that makes authenticated HTTP requests, such as a `Session`. */
export interface Caller {
    /** Calls an HTTP route and returns the parsed JSON response. */
    http<T>(method: string, path: string): Promise<T>;
}
/** A user's public profile. */
export interface Profile {
    /** The user's ID. */
    user: string;
    /** The display name. */
    name?: string;
    /** The user's self-description. */
    about?: string;
    /** The avatar image or emoji. */
    avatar?: string;
    /** The application's custom data, which every user can read. */
    data?: Data;
    /** The user's custom status, unless it has expired. */
    status?: CustomStatus;
    /** The email address from the identity provider. Set only if the user ID is opaque and all users may find this user. */
    address?: string;
    /** No one has signed in with this ID yet. The server reveals this only a few times per hour. */
    unknown?: boolean;
    /** The user has been disabled or deleted, and therefore receives no messages. */
    disabled?: boolean;
    /** The user is a guest, who can use only the conversations that they were added to. */
    guest?: boolean;
    /** The user is a bot account or an incoming webhook. */
    bot?: boolean;
    /** What a bot offers to do. */
    commands?: Command[];
}
/** Something that a bot offers in its profile. Users run it with a message that mentions the bot; see `commandOf`. */
export interface Command {
    /** Lowercase letters, digits, hyphens and underscores, without the slash. */
    name: string;
    /** Describes the arguments, such as "[environment]". */
    usage?: string;
    about?: string;
}
/**
 * The preview of a conversation invitation, which anyone with the code can see. An ended invitation shows only the
 * inviter.
 */
export interface Offer {
    /** The conversation to join. */
    conv: string;
    /** Whether the invitation can be used (`open`), the conversation is `full`, or the invitation has `ended`. */
    state: "open" | "full" | "ended";
    /** The inviter. `picture` is the inviter's avatar image in base64. */
    by?: {
        user: string;
        name?: string;
        picture?: string;
    };
    /** The conversation's avatar image in base64. */
    picture?: string;
    /** The kind of the conversation. */
    kind?: Kind;
    /** The conversation's title. */
    title?: string;
    /** The conversation's topic. */
    topic?: string;
    /** The current number of members. */
    member_count?: number;
    /** Whether new members can read the entries from before they joined. */
    policy?: Policy;
    /** The role that new members get. */
    role?: Role;
    /** Whether the invitation also allows creating an account; see the `join` option of `Session.register`. */
    registers?: boolean;
    /** Whether such an account is a guest. */
    guest?: boolean;
}
/** The result of {@link findPeople}. */
export interface FoundPeople {
    /**
     * The matches, best first. `address` is the email address from the identity provider. `shared` is true if the user
     * shares a conversation with the caller.
     */
    people: {
        user: string;
        name?: string;
        address?: string;
        bot?: boolean;
        shared?: boolean;
    }[];
    /** Whether results may be missing, because part of the cluster did not respond or the search reached a limit. */
    partial: boolean;
}
/** The result of {@link findMembers}. */
export interface FoundMembers {
    /**
     * One page of members. `invited` is true if no one has registered that user name yet. The user who registers it still
     * needs an invitation link to join. `disabled` is true if the user has been disabled or deleted.
     */
    members: {
        user: string;
        role: Role;
        name?: string;
        invited?: boolean;
        disabled?: boolean;
        guest?: boolean;
        bot?: boolean;
    }[];
    /** The total number of matches on all pages. */
    matches: number;
    /** The total number of members. */
    member_count: number;
    /** The number of guests among the matches, if there are any. In the list of a large channel, only the first page has it. */
    guest_count?: number;
    /** Whether the guests of a large channel could not be counted in time. */
    guests_unknown?: boolean;
    /** The cursor to pass as `page` for the next page. It is absent on the last page. */
    next?: string;
    /** Whether a search in a large channel may have more matches. A longer text finds them. */
    partial?: boolean;
}
/** A group conversation or channel that two users share. */
export interface Common {
    /** The conversation's ID. */
    conv: string;
    /** The kind of the conversation. */
    kind: Kind;
    /** The display name. */
    title?: string;
    /** The total number of members. */
    member_count: number;
}
/** Returns the preview of an invitation without signing in. `join` has the form CONVERSATION/CODE. */
export declare function previewInvitation(node: string | Nodes, join: string): Promise<Offer>;
/** Replaces the custom data of the caller's profile. An empty object removes it. */
export declare function setProfileData(session: Pick<Session, "http">, data: Data): Promise<void>;
/**
 * Searches users by part of their name, ID or email address. It searches all users who are visible to the caller, or the
 * members of `conv`.
 */
export declare function findPeople(caller: Caller, text: string, { conv, limit }?: {
    conv?: string | undefined;
    limit?: number | undefined;
}): Promise<FoundPeople>;
/**
 * Lists the members whose name or ID contains every word of `text`. Owners and admins come first, and the rest are sorted
 * by name. A large channel sorts its full list by user ID, and returns only the best matches of a search.
 *
 * `page` is the `next` of the previous page. Unlike `offset`, it is not affected by members who join or leave.
 */
export declare function findMembers(caller: Caller, conv: string, text?: string, { offset, limit, page }?: {
    limit?: number | undefined;
    offset?: number | undefined;
    page?: string | undefined;
}): Promise<FoundMembers>;
/** Returns up to 50 group conversations and channels that the caller shares with a user, smallest first. */
export declare function inCommon(caller: Caller, user: string): Promise<Common[]>;
