import { isPrivate } from "./message.js";
/** Lists the threads that the user follows in all conversations. */
export async function followedThreads(session, { page, limit } = {}) {
    const query = new URLSearchParams({ ...(page && { page }), ...(limit && { limit: String(limit) }) });
    const result = await session.http("GET", `/v1/threads?${query}`);
    // The server cannot read private conversations, so any text from one would be forged.
    for (const thread of result.threads.filter(({ conv }) => isPrivate(conv))) {
        delete thread.title;
        for (const message of [thread.root, thread.latest])
            if (message)
                message.text = "";
    }
    return result;
}
/** Returns whether the user follows the thread that contains the message `target`, and the user's read position in it. */
export function threadState(client, conv, target) {
    return client.request({ type: "thread", conv, target });
}
/** Follows the thread that contains the message `target`, so that new replies notify the user. Pass false to unfollow it. */
export async function followThread(client, conv, target, following = true) {
    await client.request({ type: following ? "follow" : "unfollow", conv, target });
}
/**
 * Marks the thread that contains `target` as read up to the sequence number `read`. Without `target`, it marks all
 * threads.
 */
export async function markThread(client, conv, read, target) {
    await client.request({ type: "mark_thread", conv, read, target });
}
