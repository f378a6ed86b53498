import { Changes } from "./changes.js";
import { Channels } from "./channels.js";
import { Conversations } from "./conversations.js";
import { Messages } from "./messages.js";
import { type Requester, type RequestOptions } from "./request.js";
import { SCIM } from "./scim.js";
import { type TokenOptions } from "./token.js";
import { Moderation } from "./moderation.js";
import { Imports } from "./imports.js";
import { Users } from "./users.js";
import { Webhooks } from "./webhooks.js";
/** The options of {@link Backend}. Set exactly one of `secret` and `token`. */
export interface BackendOptions {
    /** The cluster's auth secret. With it, the client can issue tokens and call every route. */
    secret?: string;
    /** The value of the setting `auth.audience`, if the cluster has one. */
    audience?: string;
    /** The user ID that appears as the sender of the application's messages and in the audit log. The default is "app". */
    user?: string;
    /** A token, or a function that returns one, for a program that does not have the secret. The token's scope determines which methods work. */
    token?: string | (() => string | Promise<string>);
}
/**
 * The client for an application's server. It issues tokens for the application's users, and manages users and conversations over HTTP. It holds no connection,
 * so it needs no closing. Never use it in a browser: its credentials give access to every conversation.
 *
 * @example
 * ```ts
 * import { Backend } from "@chatnode/client/backend";
 *
 * const backend = new Backend("http://127.0.0.1:7400", { secret: process.env.CHATNODE_AUTH_SECRET });
 * const token = await backend.token("ann", { can: ["read", "send"], confined: true });
 * ```
 */
export declare class Backend implements Requester {
    #private;
    /** Conversations and their members. */
    readonly conversations: Conversations;
    /** The messages of any conversation. */
    readonly messages: Messages;
    /** History imports from other chat systems. */
    readonly imports: Imports;
    /** Public channels and default channels. */
    readonly channels: Channels;
    /** SCIM groups and their mappings to conversations. */
    readonly scim: SCIM;
    /** Accounts, profiles and sessions. */
    readonly users: Users;
    /** The change stream: every entry of every conversation. */
    readonly changes: Changes;
    /** Cluster webhooks, which post the change stream to an endpoint. */
    readonly webhooks: Webhooks;
    /** Bans, restrictions, invite links and the report queue. */
    readonly moderation: Moderation;
    private readonly nodes;
    private readonly user;
    private readonly signer;
    private preferred;
    /** @param nodes The addresses of the nodes or of a reverse proxy. Additional addresses are used for failover. */
    constructor(nodes: string | string[], { secret, audience, user, token }: BackendOptions);
    /** Returns a token with which one of the application's users can connect. It is signed locally, and the user needs no account. */
    token(user: string, options?: TokenOptions): Promise<string>;
    /** Sends a test email. If email is disabled or the SMTP server does not accept the message, it rejects with the code `conflict` and the server's reply. */
    sendTestEmail(to: string): Promise<void>;
    /**
     * Calls any route of the HTTP API (docs/reference/http-api.md). If the request is safe to repeat, it is retried on the other nodes for up to 30 seconds
     * after a temporary error.
     */
    request<T>(method: string, path: string, options?: RequestOptions): Promise<T>;
    /** Returns the token for a request. A token has either the scope for the admin API or the application role, so the route decides. */
    private credentials;
}
