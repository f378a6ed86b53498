import { newID } from "./ids.js";
const escape = encodeURIComponent;
const call = (client, method, conv, path, request) => client.http(method, `/v1/conversations/${escape(conv)}/${path}`, undefined, request);
/**
 * Removes a user from a group conversation or channel, and prevents the user from reading or joining it until the ban is lifted. The user
 * does not have to be a member. Only admins can ban users, and only owners can ban admins.
 */
export function banUser(client, conv, user, reason = "") {
    return call(client, "PUT", conv, `bans/${escape(user)}`, { key: newID(), body: { reason } });
}
/** Lifts a ban. It does not make the user a member again. */
export function unbanUser(client, conv, user) {
    return call(client, "DELETE", conv, `bans/${escape(user)}`, { key: newID() });
}
/**
 * Prevents a user from sending, editing and reacting for `duration` milliseconds, from one second to 366 days. The user can still read.
 * Leaving and rejoining does not end the restriction. Admins and owners cannot be restricted.
 */
export function restrictUser(client, conv, user, duration, reason = "") {
    return call(client, "PUT", conv, `restrictions/${escape(user)}`, { key: newID(), body: { duration_ms: duration, reason } });
}
/** Lifts a restriction before it expires. */
export function unrestrictUser(client, conv, user) {
    return call(client, "DELETE", conv, `restrictions/${escape(user)}`, { key: newID() });
}
/** Returns all bans and unexpired restrictions of a conversation, sorted by user ID. The caller must be an admin. */
export async function listRestrictions(client, conv) {
    const all = [];
    for (let query = "";;) {
        const { restrictions, next } = await call(client, "GET", conv, `restrictions${query}`);
        all.push(...restrictions);
        if (!next)
            return all;
        query = `?after=${escape(next)}`;
    }
}
/** Returns a user's ban or unexpired restriction, if there is one. Admins can ask about any user, and other users only about themselves. */
export async function restrictionOf(client, conv, user) {
    return (await call(client, "GET", conv, `restrictions?user=${escape(user)}`)).restrictions[0];
}
/** Returns the invitations that can still be accepted. Admins get all of them, and other members get the ones that they created. */
export async function listInviteLinks(client, conv) {
    return (await call(client, "GET", conv, "invitations")).invitations;
}
/** Returns the invitation with which a user last joined, if there is one, even after the user has left. The caller must be an admin. */
export async function inviteLinkOf(client, conv, user) {
    return (await call(client, "GET", conv, `invitations?user=${escape(user)}`)).invitations[0];
}
/** Revokes the invitation with the given {@link InviteLink.id}. Users who have already joined with it remain members. */
export async function revokeInviteLink(client, conv, id) {
    await call(client, "DELETE", conv, `invitations/${escape(id)}`);
}
