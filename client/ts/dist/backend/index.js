/**
 * The server-side client for chatnode, for Node.js. An application's server uses it to issue tokens, manage users and conversations, and verify webhooks.
 * Start with {@link Backend}. docs/guides/server-side-client.md is a tutorial.
 *
 * @packageDocumentation
 */
export { ChatError } from "../errors.js";
export { newID } from "../ids.js";
export { structureOf } from "../message.js";
export { Backend } from "./client.js";
export { path } from "./request.js";
export { verifyWebhook } from "./verify.js";
