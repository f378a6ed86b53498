import type { Client } from "./client.js";
import type { Thread } from "./protocol.js";
/** Returns whether the user follows the thread that contains the message `target`, and the user's read position in it. */
export declare function threadState(client: Client, conv: string, target: number): Promise<Thread>;
/** Follows the thread that contains the message `target`, so that new replies notify the user. Pass false to unfollow it. */
export declare function followThread(client: Client, conv: string, target: number, following?: boolean): Promise<void>;
/**
 * Marks the thread that contains `target` as read up to the sequence number `read`. Without `target`, it marks all
 * threads.
 */
export declare function markThread(client: Client, conv: string, read: number, target?: number): Promise<void>;
