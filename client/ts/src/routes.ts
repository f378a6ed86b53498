// Calls the HTTP routes that have no WebSocket equivalent, with the addresses and the token of a client.
import type { Client } from "./client.js";
import { errorOf } from "./errors.js";
import type { HttpRequest } from "./http.js";
import { withTimeout } from "./retry.js";

const connectWithin = 60_000;

/** Calls a route that belongs to a server feature of feature level 4, and returns the parsed JSON response. */
export async function callRoute<T>(client: Client, feature: string, method: string, path: string, request: HttpRequest = {}): Promise<T> {
  if (!client.welcome) await withTimeout(client.ready(), connectWithin, "connecting");
  if (!client.welcome?.features?.includes(feature)) {
    const message = `the server lacks the feature "${feature}": ask the operator to upgrade the cluster and finalize the upgrade`;
    throw errorOf({ code: "invalid", reason: "upgrade_required", message });
  }
  return client.http(method, path, undefined, request);
}
