import type { Profile } from "../people.js";
import type { Data, FeedFilter, FeedPage } from "../protocol.js";
import { type Requester } from "./request.js";
/** A user as administrators see them. */
export interface User {
    /** The user's ID. */
    user: string;
    /** `account` has a password, `bot` has API keys, and `token` authenticates with tokens from an application or an identity provider. */
    kind: "account" | "bot" | "token";
    /** The display name. Only {@link Users.list} returns it. */
    name?: string;
    /** An email address. Only {@link Users.list} returns it. */
    email?: string;
    /** The user is a full administrator. */
    admin?: boolean;
    /** The user's operator roles. */
    roles?: string[];
    /** The user can use only the conversations that they were added to. */
    guest?: boolean;
    /** The user has a second factor. */
    two_factor?: boolean;
    /** The user cannot connect. */
    disabled?: boolean;
    /** The user has been deleted, and only the ID remains reserved. */
    deleted?: boolean;
    /** The progress of deleting the user's messages, after {@link Users.delete} with `erase`. */
    erasure?: "running" | "done";
    /** Up to 10 conversations in which the running erasure has not begun. Lists of users omit it. */
    erasure_pending?: string[];
    /** When the user was created, in Unix milliseconds. */
    created_ms?: number;
}
/** A user's session on one device, or an API key of a bot. */
export interface UserSession {
    /** The device ID, which identifies the session. */
    device: string;
    /** The name of the device or of the API key. */
    device_name?: string;
    /** When the session began, in Unix milliseconds. */
    opened_ms: number;
    /** When the session was last renewed, in Unix milliseconds. */
    renewed_ms: number;
    /** The scopes of an API key. */
    scopes?: string[];
}
/** Selects the users that {@link Users.list} yields. */
export interface UserSearch {
    /** Words that must occur in the user ID, the display name or an email address. */
    text?: string;
    /** Restricts the list to one status or type of account. */
    filter?: "active" | "disabled" | "deleted" | "admins" | "bots";
}
/** Manages accounts, profiles and sessions. Use it as `backend.users`. */
export declare class Users {
    private readonly api;
    constructor(api: Requester);
    /** Returns one user, or undefined if the user has never connected and has no account. */
    get(user: string): Promise<User | undefined>;
    /** Yields the matching users in the order of their IDs, after the user whose ID equals the text. */
    list({ text, filter }?: UserSearch): AsyncGenerator<User>;
    /** Makes a user a full administrator. */
    makeAdmin(user: string): Promise<void>;
    /** Replaces a user's administrative rights with operator roles. An empty list revokes all of them. A user who loses a right is signed out. */
    setRoles(user: string, roles: ("read" | "operate" | "backup")[]): Promise<void>;
    /** Creates an account with a password. It is never an administrator. Users who get their tokens from the application need no account. */
    create(user: string, password: string): Promise<User>;
    /**
     * Sends a single-use invitation to register, which is valid for `ttl` seconds: three days by default, and at most 30.
     * `locale` is the language of the email. It requires email settings.
     */
    inviteByEmail(to: string, { locale, ttl }?: {
        locale?: string;
        ttl?: number;
    }): Promise<void>;
    /** Creates a bot, or another API key for an existing bot, and returns the key. `scopes` may list `read`, `send` and `manage`; the default is all. */
    createBot(user: string, scopes?: string[]): Promise<string>;
    /** Like {@link createBot}, but gives the key a name. {@link sessions} lists a bot's keys, and {@link revokeSession} revokes one. */
    createAPIKey(bot: string, name: string, scopes?: string[]): Promise<string>;
    /** Sets a new password and signs the user out everywhere. The user must verify their email addresses again. */
    resetPassword(user: string, password: string): Promise<void>;
    /** Removes a user's second factors and recovery codes, and signs the user out everywhere. */
    resetTwoFactor(user: string): Promise<void>;
    /** Suspends a user who is not an administrator: the user's connections close and their tokens stop working. */
    disable(user: string): Promise<void>;
    /** Reverses {@link disable}. */
    enable(user: string): Promise<void>;
    /** Converts a user, who need not have connected yet, to a guest or back to a member. */
    setGuest(user: string, guest: boolean): Promise<void>;
    /** Permanently deletes a user who is not an administrator. With `erase`, the user's messages and reactions are deleted too, in the background. */
    delete(user: string, { erase }?: {
        erase?: boolean | undefined;
    }): Promise<void>;
    /** Lists a user's sessions, or the API keys of a bot. */
    sessions(user: string): Promise<UserSession[]>;
    /** Revokes one session or API key. */
    revokeSession(user: string, device: string): Promise<void>;
    /**
     * Returns a page of a user's conversation list, with the unread counts, most recently active first. For the next page, pass `before` from the result.
     * Requires the `secret` option. `filter` can leave a page empty although more follow.
     */
    conversations(user: string, { before, limit, filter }?: {
        before?: string;
        limit?: number;
        filter?: FeedFilter;
    }): Promise<FeedPage>;
    /** Returns a user's public profile. */
    profile(user: string): Promise<Profile>;
    /** Changes the given fields of a user's profile, and keeps the others. An empty string clears a field. Requires the `secret` option. */
    setProfile(user: string, profile: Pick<Profile, "name" | "about" | "avatar" | "data">): Promise<void>;
    /** Replaces only the custom data of a user's profile. An empty object removes it. Requires the `secret` option. */
    setProfileData(user: string, data: Data): Promise<void>;
}
