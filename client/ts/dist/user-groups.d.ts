/**
 * User groups, such as `@support`. To mention one, put its handle into `Message.mentions`.
 */
import type { Caller } from "./people.js";
/** A named set of users, which administrators manage. */
export interface UserGroup {
    /** The word after the at sign, in lower case. */
    handle: string;
    /** The display name, which may be empty. */
    name: string;
    /** The number of members who are not disabled. */
    member_count: number;
    /** Whether the caller is a member. */
    member: boolean;
    /** Whether users who may not use `@all` can notify more than 50 people through it. */
    anyone_can_mention: boolean;
}
/** Whom the mention of a user group reaches in one conversation. It omits the caller. */
export interface UserGroupReach {
    /** The number of the user group's members who are in the conversation. */
    present_count: number;
    /** The first 100 of those who are not. */
    absent: string[];
    /** The number of those who are not. */
    absent_count: number;
}
/** Returns all user groups, sorted by handle. A guest gets none. */
export declare function listUserGroups(caller: Caller): Promise<UserGroup[]>;
/** Returns a user group with its members. Rejects with `forbidden` for a guest. */
export declare function getUserGroup(caller: Caller, handle: string): Promise<UserGroup & {
    members: string[];
}>;
/** Returns whom the mention of a user group reaches in a conversation. Rejects with `forbidden` for a guest. */
export declare function userGroupReach(caller: Caller, conv: string, handle: string): Promise<UserGroupReach>;
