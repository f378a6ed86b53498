import type { Client } from "./client.js";
import type { Thread } from "./protocol.js";
import type { Session } from "./session.js";
/** The beginning of a message. */
export interface Excerpt {
    /** The message's sequence number. */
    seq: number;
    /** When it was sent, as a Unix time in milliseconds. */
    time_ms: number;
    /** The sender's user ID. */
    sender: string;
    /** Empty if the message is end-to-end encrypted, or if `blocked` is set. */
    text: string;
    /** The user has blocked the sender. */
    blocked?: boolean;
}
/** A thread that the user follows. */
export interface FollowedThread {
    /** The conversation's ID. */
    conv: string;
    /** The conversation's title. */
    title?: string;
    /** The sequence number of the root message. */
    thread: number;
    /** Missing if the root is deleted, expired or hidden from the user. */
    root?: Excerpt;
    /** The latest reply. Use its `seq` to read, mark or unfollow the thread. */
    latest: Excerpt;
    /** The number of replies. Missing if the root is expired or hidden from the user. */
    replies?: number;
    /** The thread has unread replies. */
    unread?: boolean;
}
/** The result of {@link followedThreads}. */
export interface ThreadPage {
    /** First the threads with unread replies, and then by latest reply. */
    threads: FollowedThread[];
    /** Pass it as `page` to continue. Missing on the last page. */
    next?: string;
    /** Threads may be missing, for example because a Raft group did not respond. */
    partial?: boolean;
}
/** Lists the threads that the user follows in all conversations. */
export declare function followedThreads(session: Pick<Session, "http">, { page, limit }?: {
    page?: string;
    limit?: number;
}): Promise<ThreadPage>;
/** Returns whether the user follows the thread that contains the message `target`, and the user's read position in it. */
export declare function threadState(client: Client, conv: string, target: number): Promise<Thread>;
/** Follows the thread that contains the message `target`, so that new replies notify the user. Pass false to unfollow it. */
export declare function followThread(client: Client, conv: string, target: number, following?: boolean): Promise<void>;
/**
 * Marks the thread that contains `target` as read up to the sequence number `read`. Without `target`, it marks all
 * threads.
 */
export declare function markThread(client: Client, conv: string, read: number, target?: number): Promise<void>;
