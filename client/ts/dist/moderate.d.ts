import type { Client } from "./client.js";
import type { Ack, Attachment, Button, Entry } from "./protocol.js";
/** A user's complaint about a message, with a copy of that message. See {@link reportOf}. */
export interface Report {
    /** The conversation of the reported message. */
    conv: string;
    /** The sequence number of the reported message. */
    seq: number;
    /** The author of the reported message. */
    sender: string;
    /** When the reported message was sent, in Unix milliseconds. */
    time: number;
    /** The message's text as the reporter saw it. */
    text: string;
    /** The media type of `text`. */
    content_type?: string;
    /** `text` has only the first 10,000 characters. */
    truncated?: boolean;
    /** The message's attachments. The files themselves are not copied. */
    attachments?: Attachment[];
    /** The message's custom data. */
    data?: Record<string, unknown>;
    /** The message's link preview. */
    preview?: {
        url: string;
        title: string;
        text?: string;
        site?: string;
    };
    /** The users whom the message mentions. */
    mentions?: string[];
    /** Set if the message mentions all members, or those who are connected. */
    everyone?: "all" | "here";
    /** Set if `sender` forwarded the message instead of writing it. */
    forward?: {
        sender: string;
        time: number;
        conv?: string;
        seq?: number;
        title?: string;
    };
    /** The names under which an incoming webhook posted the message. */
    webhook?: {
        name: string;
        username?: string;
    };
    /** The message's buttons as the reporter saw them. */
    buttons?: Button[];
    /** The reporter's explanation. */
    reason?: string;
}
/**
 * Reports a message to the server's administrators, who receive a copy of it. The reason is optional and has at most 1,000 characters.
 * Requires the server feature `reports`.
 */
export declare function reportMessage(client: Client, conv: string, seq: number, reason?: string): Promise<void>;
/**
 * Deletes all messages and reactions that a user has written in a conversation so far. The deletions follow in the background. The caller
 * must be an admin of the conversation or have the application role.
 */
export declare function deleteAllMessages(client: Client, conv: string, user: string): Promise<Ack>;
/** Returns the report that an entry of the reports conversation stores, if any. The entry's sender is the reporter. */
export declare function reportOf(entry: Entry): Report | undefined;
