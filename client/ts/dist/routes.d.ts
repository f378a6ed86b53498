import type { Client } from "./client.js";
import type { HttpRequest } from "./http.js";
/** Calls a route that belongs to a server feature of feature level 4, and returns the parsed JSON response. */
export declare function callRoute<T>(client: Client, feature: string, method: string, path: string, request?: HttpRequest): Promise<T>;
