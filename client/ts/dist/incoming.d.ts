/**
 * Slack-compatible incoming webhooks. Only admins of a conversation can manage them.
 */
import type { Client } from "./client.js";
/** A URL through which tools that support Slack post to a conversation. */
export interface IncomingWebhook {
    /** Identifies the webhook within its conversation. */
    id: string;
    /** The name that its messages show as their author. */
    name: string;
    /** The `sender` of its messages. */
    sender: string;
    /** The creator, or the admin who took it over. */
    by: string;
    /** When it was created, in Unix milliseconds. */
    time: number;
    /** A webhook stops when its creator is no longer an admin or the server is restored from a backup, until an admin takes it over. */
    state: "active" | "creator_removed" | "restored";
}
/**
 * Creates an incoming webhook. Its URL is the server's public address followed by `path`, which is secret and cannot be retrieved again.
 * A call with the `key` of an earlier one returns the same webhook.
 */
export declare function createIncomingWebhook(client: Client, conv: string, name: string, key?: string): Promise<IncomingWebhook & {
    path: string;
}>;
/** Returns the incoming webhooks of a conversation, oldest first. */
export declare function incomingWebhooks(client: Client, conv: string): Promise<IncomingWebhook[]>;
/** Permanently revokes an incoming webhook. Its messages remain. */
export declare function revokeIncomingWebhook(client: Client, conv: string, id: string): Promise<void>;
/**
 * Puts the user in the place of a webhook's creator. If the webhook has stopped with its creator's access, its URL works again, also for
 * the creator.
 */
export declare function takeOverIncomingWebhook(client: Client, conv: string, id: string): Promise<void>;
