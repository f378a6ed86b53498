/** Bans, timed restrictions and the list of invite links. */
import type { Client } from "./client.js";
import type { Ack } from "./protocol.js";
/** A ban or a timed restriction of one user in a group conversation or channel. */
export interface Restriction {
    /** The banned or restricted user. */
    user: string;
    /** True for a ban, which does not expire. */
    banned?: boolean;
    /** When a timed restriction expires, in Unix milliseconds. */
    until?: number;
    /** The reason, which is visible to admins and to the user. */
    reason?: string;
    /** Who imposed the ban or restriction. */
    by: string;
    /** When it was imposed, in Unix milliseconds. */
    time: number;
}
/** A stored invitation. It does not contain the invitation's code, which the server never stores. */
export interface InviteLink {
    /** The SHA-256 of the code, in hexadecimal. */
    id: string;
    /** The creator. */
    by: string;
    /** The role that the invitation grants. */
    role: "reader" | "writer";
    /** When the invitation expires, in Unix milliseconds. */
    expires: number;
    /** How many more users can join. It is 0 if the invitation is used up, revoked or expired. */
    uses: number;
    /** The people who register with it become guests. */
    guest?: boolean;
}
/**
 * Removes a user from a group conversation or channel, and prevents the user from reading or joining it until the ban is lifted. The user
 * does not have to be a member. Only admins can ban users, and only owners can ban admins.
 */
export declare function banUser(client: Client, conv: string, user: string, reason?: string): Promise<Ack>;
/** Lifts a ban. It does not make the user a member again. */
export declare function unbanUser(client: Client, conv: string, user: string): Promise<Ack>;
/**
 * Prevents a user from sending, editing and reacting for `duration` milliseconds, from one second to 366 days. The user can still read.
 * Leaving and rejoining does not end the restriction. Admins and owners cannot be restricted.
 */
export declare function restrictUser(client: Client, conv: string, user: string, duration: number, reason?: string): Promise<Ack>;
/** Lifts a restriction before it expires. */
export declare function unrestrictUser(client: Client, conv: string, user: string): Promise<Ack>;
/** Returns all bans and unexpired restrictions of a conversation, sorted by user ID. The caller must be an admin. */
export declare function listRestrictions(client: Client, conv: string): Promise<Restriction[]>;
/** Returns a user's ban or unexpired restriction, if there is one. Admins can ask about any user, and other users only about themselves. */
export declare function restrictionOf(client: Client, conv: string, user: string): Promise<Restriction | undefined>;
/** Returns the invitations that can still be accepted. Admins get all of them, and other members get the ones that they created. */
export declare function listInviteLinks(client: Client, conv: string): Promise<InviteLink[]>;
/** Returns the invitation with which a user last joined, if there is one, even after the user has left. The caller must be an admin. */
export declare function inviteLinkOf(client: Client, conv: string, user: string): Promise<InviteLink | undefined>;
/** Revokes the invitation with the given {@link InviteLink.id}. Users who have already joined with it remain members. */
export declare function revokeInviteLink(client: Client, conv: string, id: string): Promise<void>;
