import { ChatError } from "./errors.js";
import { newID } from "./ids.js";
const call = (client, method, conv, path = "", request) => client.http(method, `/v1/conversations/${encodeURIComponent(conv)}/incoming${path}`, undefined, request);
/**
 * Creates an incoming webhook. Its URL is the server's public address followed by `path`, which is secret and cannot be retrieved again.
 * A call with the `key` of an earlier one returns the same webhook.
 */
export function createIncomingWebhook(client, conv, name, key = newID()) {
    return call(client, "POST", conv, "", { key, body: { name } });
}
/** Returns the incoming webhooks of a conversation, oldest first. */
export async function incomingWebhooks(client, conv) {
    return (await call(client, "GET", conv)).webhooks;
}
function pathOf(id) {
    // A URL parser would resolve the ID "..", and the request would then delete the conversation.
    if (!/^\w+$/.test(id))
        throw new ChatError("invalid", "the webhook ID is malformed");
    return `/${id}`;
}
/** Permanently revokes an incoming webhook. Its messages remain. */
export async function revokeIncomingWebhook(client, conv, id) {
    await call(client, "DELETE", conv, pathOf(id));
}
/**
 * Puts the user in the place of a webhook's creator. If the webhook has stopped with its creator's access, its URL works again, also for
 * the creator.
 */
export async function takeOverIncomingWebhook(client, conv, id) {
    await call(client, "POST", conv, `${pathOf(id)}/takeover`, { key: newID() });
}
