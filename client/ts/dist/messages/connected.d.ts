import type { Client } from "../client.js";
/**
 * Rejects with `timeout` unless the client is connected, or reconnects at once. Reactions and votes call it first, because they have no outbox:
 * while one waited for a connection, closing the page would lose it without a word.
 */
export declare function requireConnection(client: Client): Promise<void>;
