/**
 * Slack-compatible incoming webhooks. Only admins of a conversation can manage them. All functions require the server feature
 * `incoming_webhooks`, and reject without it.
 */
import { ChatError } from "./errors.js";

/** An object that makes authenticated HTTP requests with a body, such as a `Session`. */
export interface WebhookCaller {
  /** Calls an HTTP route and returns the parsed JSON response. */
  http<T>(method: string, path: string, body?: unknown): Promise<T>;
}

/** A URL through which tools that support Slack post to a conversation. */
export interface IncomingWebhook {
  /** Identifies the webhook within its conversation. */
  id: string;
  /** The name that its messages show as their author. */
  name: string;
  /** The `sender` of its messages. */
  sender: string;
  /** The creator. */
  by: string;
  /** When it was created, in Unix milliseconds. */
  time: number;
  /** A webhook permanently stops working when its creator is no longer an admin, or when the cluster is restored from a backup. */
  state: "active" | "creator_removed" | "restored";
}

const route = (conv: string): string => `/v1/conversations/${encodeURIComponent(conv)}/incoming`;

/** Creates an incoming webhook. Its URL is the server's public address followed by `path`, which is secret and cannot be retrieved again. */
export function createIncomingWebhook(caller: WebhookCaller, conv: string, name: string): Promise<IncomingWebhook & { path: string }> {
  return caller.http("POST", route(conv), { name });
}

/** Returns the incoming webhooks of a conversation, oldest first. */
export async function incomingWebhooks(caller: WebhookCaller, conv: string): Promise<IncomingWebhook[]> {
  return (await caller.http<{ webhooks: IncomingWebhook[] }>("GET", route(conv))).webhooks;
}

/** Permanently revokes an incoming webhook. Its messages remain. */
export async function revokeIncomingWebhook(caller: WebhookCaller, conv: string, id: string): Promise<void> {
  // A URL parser would resolve the ID "..", and the request would then delete the conversation.
  if (!/^\w+$/.test(id)) throw new ChatError("invalid", "the webhook ID is malformed");
  await caller.http("DELETE", `${route(conv)}/${id}`);
}
