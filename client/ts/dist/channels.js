import { newID } from "./ids.js";
/**
 * Lists the channels whose title or topic contains every word of `text`, ignoring case and accents. To preview a channel, read it like
 * any other conversation. With `archived`, it lists the archived channels instead.
 */
export function findChannels(caller, text = "", { page = "", limit = 30, archived = false } = {}) {
    return caller.http("GET", `/v1/channels?${new URLSearchParams({ q: text, page, limit: String(limit), ...(archived && { archived: "true" }) })}`);
}
/** Joins a channel of the directory. Fails with `already_member` if the user is a member. */
export function joinChannel(client, conv) {
    return client.request({ type: "accept", conv, id: newID(), listed: true });
}
