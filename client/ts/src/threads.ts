// Followed threads. All functions require the server feature `notify`. They are functions instead of methods so
// that bundlers can omit them.
import type { Client } from "./client.js";
import type { Thread } from "./protocol.js";

/** Returns whether the user follows the thread that contains the message `target`, and the user's read position in it. */
export function threadState(client: Client, conv: string, target: number): Promise<Thread> {
  return client.request({ type: "thread", conv, target });
}

/** Follows the thread that contains the message `target`, so that new replies notify the user. Pass false to unfollow it. */
export async function followThread(client: Client, conv: string, target: number, following = true): Promise<void> {
  await client.request({ type: following ? "follow" : "unfollow", conv, target });
}

/**
 * Marks the thread that contains `target` as read up to the sequence number `read`. Without `target`, it marks all
 * threads.
 */
export async function markThread(client: Client, conv: string, read: number, target?: number): Promise<void> {
  await client.request({ type: "mark_thread", conv, read, target });
}
