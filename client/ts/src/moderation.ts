/** Bans, timed restrictions and the list of invite links. */
import type { Client } from "./client.js";
import type { HttpRequest } from "./http.js";
import { newID } from "./ids.js";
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

interface RestrictionPage {
  restrictions: Restriction[];
  next?: string;
}

const escape = encodeURIComponent;

const call = <T>(client: Client, method: string, conv: string, path: string, request?: HttpRequest): Promise<T> =>
  client.http(method, `/v1/conversations/${escape(conv)}/${path}`, undefined, request);

/**
 * Removes a user from a group conversation or channel, and prevents the user from reading or joining it until the ban is lifted. The user
 * does not have to be a member. Only admins can ban users, and only owners can ban admins.
 */
export function banUser(client: Client, conv: string, user: string, reason = ""): Promise<Ack> {
  return call(client, "PUT", conv, `bans/${escape(user)}`, { key: newID(), body: { reason } });
}

/** Lifts a ban. It does not make the user a member again. */
export function unbanUser(client: Client, conv: string, user: string): Promise<Ack> {
  return call(client, "DELETE", conv, `bans/${escape(user)}`, { key: newID() });
}

/**
 * Prevents a user from sending, editing and reacting for `duration` milliseconds, from one second to 366 days. The user can still read.
 * Leaving and rejoining does not end the restriction. Admins and owners cannot be restricted.
 */
export function restrictUser(client: Client, conv: string, user: string, duration: number, reason = ""): Promise<Ack> {
  return call(client, "PUT", conv, `restrictions/${escape(user)}`, { key: newID(), body: { duration_ms: duration, reason } });
}

/** Lifts a restriction before it expires. */
export function unrestrictUser(client: Client, conv: string, user: string): Promise<Ack> {
  return call(client, "DELETE", conv, `restrictions/${escape(user)}`, { key: newID() });
}

/** Returns all bans and unexpired restrictions of a conversation, sorted by user ID. The caller must be an admin. */
export async function listRestrictions(client: Client, conv: string): Promise<Restriction[]> {
  const all: Restriction[] = [];
  for (let query = ""; ; ) {
    const { restrictions, next } = await call<RestrictionPage>(client, "GET", conv, `restrictions${query}`);
    all.push(...restrictions);
    if (!next) return all;
    query = `?after=${escape(next)}`;
  }
}

/** Returns a user's ban or unexpired restriction, if there is one. Admins can ask about any user, and other users only about themselves. */
export async function restrictionOf(client: Client, conv: string, user: string): Promise<Restriction | undefined> {
  return (await call<RestrictionPage>(client, "GET", conv, `restrictions?user=${escape(user)}`)).restrictions[0];
}

/** Returns the invitations that can still be accepted. Admins get all of them, and other members get the ones that they created. */
export async function listInviteLinks(client: Client, conv: string): Promise<InviteLink[]> {
  return (await call<{ invitations: InviteLink[] }>(client, "GET", conv, "invitations")).invitations;
}

/** Returns the invitation with which a user last joined, if there is one, even after the user has left. The caller must be an admin. */
export async function inviteLinkOf(client: Client, conv: string, user: string): Promise<InviteLink | undefined> {
  return (await call<{ invitations: InviteLink[] }>(client, "GET", conv, `invitations?user=${escape(user)}`)).invitations[0];
}

/** Revokes the invitation with the given {@link InviteLink.id}. Users who have already joined with it remain members. */
export async function revokeInviteLink(client: Client, conv: string, id: string): Promise<void> {
  await call(client, "DELETE", conv, `invitations/${escape(id)}`);
}
