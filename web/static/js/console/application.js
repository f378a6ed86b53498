// Calls the ordinary HTTP API with the application role, which can manage a conversation without being a member. Only a full
// administrator can get a token with that role.
import { newID, serviceTime } from "../../sdk/ids.js";
import { nodes } from "./auth.js";

const renewSoon = 60_000; // ms before the token expires

/** The token of each sign-in, which is identified by its `call` function. @type {WeakMap<Function, {token: string, expires_ms: number}>} */
const tokens = new WeakMap();

async function appToken(call) {
  const cached = tokens.get(call);
  if (cached && cached.expires_ms - serviceTime() > renewSoon) return cached.token;
  const grant = await call("POST", "app-token");
  tokens.set(call, grant);
  return grant.token;
}

/** @param {string} conv */
export const conversationPath = (conv) => `/v1/conversations/${encodeURIComponent(conv)}`;

/**
 * @param {Function} call calls the admin API
 * @param {string} method
 * @param {string} path
 * @param {object} [body]
 * @returns {Promise<any>}
 */
export const callAsApp = async (call, method, path, body) =>
  nodes.http(method, path, { token: await appToken(call), body, ...(method !== "GET" && { key: newID() }) });
