/** Scheduled messages and reminders. */
import type { Client } from "./client.js";
import { type Code } from "./errors.js";
/** What happens when a scheduled item is due. */
export interface ScheduledContent {
    /** A message is sent in the user's name. A reminder only notifies the user. */
    kind: "message" | "reminder";
    /** The conversation. It is optional for a reminder. */
    conv?: string;
    /** The message to reply to, or to be reminded of. */
    target?: number;
    /** The text of the message, or the note of the reminder. It is not allowed in an encrypted conversation. */
    text?: string;
    /** Makes a reply appear only in its thread. */
    thread_only?: boolean;
    /** The media type of a message's text. */
    content_type?: string;
    /** The users whom a message mentions. */
    mentions?: string[];
    /** Mentions all members, or those who are connected. */
    everyone?: "all" | "here";
    /** A URL in a message's text for which the server adds a link preview. */
    preview?: string;
    /** The custom data of a message. */
    data?: Record<string, unknown>;
}
/** When an item is due: a Unix time in milliseconds, or a time such as `2027-03-28T09:00` in an IANA time zone. */
export type ScheduledTime = {
    due_ms: number;
} | {
    local_time: string;
    zone: string;
};
/** A scheduled message or a reminder, as the server stores it. */
export interface Scheduled extends ScheduledContent {
    /** Identifies the item among those of its user. */
    id: string;
    /** Increases with each change. */
    version: number;
    /** When it is due, in Unix milliseconds. */
    due_ms: number;
    /** A message that has `failed` and a reminder that is `due` stay listed until they are canceled or scheduled again. */
    state: "pending" | "sending" | "sent" | "failed" | "due" | "canceled";
    /** The sequence number of the message that was sent. */
    seq?: number;
    /** Why the message was not sent. */
    failure?: {
        code: Code;
        detail: string;
        reason?: string;
        args?: {
            limit?: number;
            until?: number;
            user?: string;
            text?: string;
        };
    };
}
/** Schedules a message or a reminder. Pass an `id` from `newID` to make it safe to call this again after an error. */
export declare function schedule(client: Client, item: ScheduledContent & ScheduledTime, id?: string): Promise<Scheduled>;
/** Changes an item, which is then pending again. Rejects with `conflict` if it has changed since it was read, or is already being sent. */
export declare function reschedule(client: Client, item: Scheduled, changes: Partial<ScheduledContent & ScheduledTime>): Promise<Scheduled>;
/** Cancels an item, or dismisses one that has failed or is due. Rejects with `conflict` if the message is already being sent. */
export declare function cancelScheduled(client: Client, id: string): Promise<void>;
/** Returns one item. One that was sent or canceled is returned without its content for eight days. */
export declare function getScheduled(client: Client, id: string): Promise<Scheduled>;
/** Returns the items that have not been sent or canceled, earliest first. */
export declare function listScheduled(client: Client): Promise<Scheduled[]>;
/**
 * Calls `listener` with the result of {@link listScheduled} once the client is online, and whenever it may have changed, such as when a
 * reminder is due or a message has failed. Returns the function that ends the watch.
 */
export declare function watchScheduled(client: Client, listener: (items: Scheduled[]) => void): () => void;
