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
