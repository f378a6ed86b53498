// Calls the HTTP routes that have no WebSocket equivalent, with the addresses and the token of a client.
import type { Client } from "./client.js";
import { errorOf, type ChatError } from "./errors.js";
import type { HttpRequest } from "./http.js";
import { Nodes } from "./nodes.js";

const nodesOfClients = new WeakMap<Client, Nodes>();

function nodesOf(client: Client): Nodes {
  const { urls } = client.link.options;
  if (urls instanceof Nodes) return urls;
  const nodes = nodesOfClients.get(client) ?? new Nodes(urls.map((url) => url.replace(/\/v1\/ws$/, "")));
  nodesOfClients.set(client, nodes);
  return nodes;
}

/** Calls a route that belongs to a server feature of feature level 4, and returns the parsed JSON response. */
export async function callRoute<T>(client: Client, feature: string, method: string, path: string, request: HttpRequest = {}): Promise<T> {
  if (!client.welcome) await client.ready();
  if (!client.welcome?.features?.includes(feature)) {
    const message = `the server lacks the feature "${feature}": ask the operator to upgrade the cluster and finalize the upgrade`;
    throw errorOf({ code: "invalid", reason: "upgrade_required", message });
  }
  const call = async (refused: boolean) => nodesOf(client).http<T>(method, path, { ...request, token: await client.link.options.token(refused) });
  return call(false).catch((error: ChatError) => (error.code === "unauthenticated" ? call(true) : Promise.reject(error)));
}
