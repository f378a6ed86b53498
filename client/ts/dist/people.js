import { Nodes } from "./nodes.js";
/** Returns the preview of an invitation without signing in. `join` has the form CONVERSATION/CODE. */
export function previewInvitation(node, join) {
    return (node instanceof Nodes ? node : new Nodes(node, { discover: false })).http("POST", "/v1/invitation", { body: { join } });
}
/** Replaces the custom data of the caller's profile. An empty object removes it. */
export async function setProfileData(session, data) {
    await session.http("PUT", "/v1/profile/data", { data });
}
/**
 * Searches users by part of their name, ID or email address. It searches all users who are visible to the caller, or the
 * members of `conv`.
 */
export function findPeople(caller, text, { conv = "", limit = 20 } = {}) {
    return caller.http("GET", `/v1/people?${new URLSearchParams({ q: text, limit: String(limit), ...(conv && { conv }) })}`);
}
/**
 * Lists the members whose name or ID contains every word of `text`. Owners and admins come first, and the rest are sorted
 * by name. A large channel sorts its full list by user ID, and returns only the best matches of a search.
 *
 * `page` is the `next` of the previous page. Unlike `offset`, it is not affected by members who join or leave.
 */
export function findMembers(caller, conv, text = "", { offset = 0, limit = 60, page = "" } = {}) {
    const query = new URLSearchParams({ q: text, offset: String(offset), limit: String(limit), ...(page && { page }) });
    return caller.http("GET", `/v1/conversations/${encodeURIComponent(conv)}/members?${query}`);
}
/** Returns up to 50 group conversations and channels that the caller shares with a user, smallest first. */
export async function inCommon(caller, user) {
    return (await caller.http("GET", `/v1/users/${encodeURIComponent(user)}/conversations`)).conversations;
}
