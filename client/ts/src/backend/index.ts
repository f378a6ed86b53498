/**
 * The server-side client for chatnode, for Node.js. An application's server uses it to issue tokens, manage users and conversations, and verify webhooks.
 * Start with {@link Backend}. docs/guides/server-side-client.md is a tutorial.
 *
 * @packageDocumentation
 */
export { ChatError, type Code } from "../errors.js";
export { newID } from "../ids.js";
export { structureOf } from "../message.js";
export type * from "../protocol.js";
export type { ChangePage, Changes, ChangesOptions, ChangeType } from "./changes.js";
export type { Channels } from "./channels.js";
export { Backend, type BackendOptions } from "./client.js";
export type { Conversations, ListedConversation } from "./conversations.js";
export type { Message, Revision } from "../message.js";
export type { Messages } from "./messages.js";
export type { CreateOptions, HistoryOptions } from "../options.js";
export type { FoundMembers, Profile } from "../people.js";
export type { InviteLink, Restriction } from "../moderation.js";
export type { Moderation, ReportAction, ReportCase } from "./moderation.js";
export type {
  ImportAccount, ImportAccountState, ImportBatch, ImportedAccount, ImportEntry, ImportOutcome, Imports, ImportState, PasswordLink,
} from "./imports.js";
export type { ImportChange, ImportedConversation, ImportExtension, ImportLog, ImportRecord } from "./imports.js";
export { path, type Requester, type RequestOptions } from "./request.js";
export type { SCIM, SCIMGroup, SCIMMapping } from "./scim.js";
export type { Permission, TokenOptions } from "./token.js";
export type { User, Users, UserSearch, UserSession } from "./users.js";
export { verifyWebhook, type WebhookHeaders } from "./verify.js";
export type { Webhook, WebhookEvent, WebhookReference, Webhooks, WebhookSettings } from "./webhooks.js";
