import { newID } from "./ids.js";
import { callRoute } from "./routes.js";
const pathOf = (conv) => `/v1/conversations/${encodeURIComponent(conv)}`;
/**
 * Reports a message to the server's administrators, who receive a copy of it. The reason is optional and has at most 1,000 characters.
 * Requires the server feature `reports`.
 */
export async function reportMessage(client, conv, seq, reason = "") {
    await callRoute(client, "reports", "POST", `${pathOf(conv)}/messages/${seq}/report`, { key: newID(), body: { reason } });
}
/**
 * Deletes all messages and reactions that a user has written in a conversation so far. The deletions follow in the background. The caller
 * must be an admin of the conversation or have the application role. Requires the server feature `erase_all`.
 */
export function deleteAllMessages(client, conv, user) {
    return callRoute(client, "erase_all", "POST", `${pathOf(conv)}/erase`, { key: newID(), body: { user } });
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
