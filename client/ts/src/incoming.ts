/**
 * Slack-compatible incoming webhooks. Only admins of a conversation can manage them.
 */
import type { Client } from "./client.js";
import { ChatError } from "./errors.js";
import type { HttpRequest } from "./http.js";
import { newID } from "./ids.js";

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

const call = <T>(client: Client, method: string, conv: string, path = "", request?: HttpRequest): Promise<T> =>
  client.http(method, `/v1/conversations/${encodeURIComponent(conv)}/incoming${path}`, undefined, request);

/**
 * Creates an incoming webhook. Its URL is the server's public address followed by `path`, which is secret and cannot be retrieved again.
 * A call with the `key` of an earlier one returns the same webhook.
 */
export function createIncomingWebhook(client: Client, conv: string, name: string, key: string = newID()): Promise<IncomingWebhook & { path: string }> {
  return call(client, "POST", conv, "", { key, body: { name } });
}

/** Returns the incoming webhooks of a conversation, oldest first. */
export async function incomingWebhooks(client: Client, conv: string): Promise<IncomingWebhook[]> {
  return (await call<{ webhooks: IncomingWebhook[] }>(client, "GET", conv)).webhooks;
}

function pathOf(id: string): string {
  // A URL parser would resolve the ID "..", and the request would then delete the conversation.
  if (!/^\w+$/.test(id)) throw new ChatError("invalid", "the webhook ID is malformed");
  return `/${id}`;
}

/** Permanently revokes an incoming webhook. Its messages remain. */
export async function revokeIncomingWebhook(client: Client, conv: string, id: string): Promise<void> {
  await call(client, "DELETE", conv, pathOf(id));
}

/**
 * Puts the user in the place of a webhook's creator. If the webhook has stopped with its creator's access, its URL works again, also for
 * the creator.
 */
export async function takeOverIncomingWebhook(client: Client, conv: string, id: string): Promise<void> {
  await call(client, "POST", conv, `${pathOf(id)}/takeover`, { key: newID() });
}
