import { newID } from "./ids.js";
const pathOf = (conv) => `/v1/conversations/${encodeURIComponent(conv)}`;
/**
 * Reports a message to the server's administrators, who receive a copy of it. The reason is optional and has at most 1,000 characters.
 * Requires the server feature `reports`.
 */
export async function reportMessage(client, conv, seq, reason = "") {
    await client.http("POST", `${pathOf(conv)}/messages/${seq}/report`, { reason }, { key: newID() });
}
/**
 * Deletes all messages and reactions that a user has written in a conversation so far. The deletions follow in the background. The caller
 * must be an admin of the conversation or have the application role.
 */
export function deleteAllMessages(client, conv, user) {
    return client.http("POST", `${pathOf(conv)}/erase`, { user }, { key: newID() });
}
/** Returns the report that an entry of the reports conversation stores, if any. The entry's sender is the reporter. */
export function reportOf(entry) {
    if (entry.type !== "message" || entry.device !== "!app" || entry.content_type !== "application/vnd.chatnode.report+json")
        return undefined;
    try {
        return JSON.parse(entry.text ?? "");
    }
    catch {
        return undefined;
    }
}
