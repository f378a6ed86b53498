import { withTimeout } from "../retry.js";
const reconnectWithin = 2000; // ms; a shorter interruption is not the user's concern
/**
 * Rejects with `timeout` unless the client is connected, or reconnects at once. Reactions and votes call it first, because they have no outbox:
 * while one waited for a connection, closing the page would lose it without a word.
 */
export async function requireConnection(client) {
    const { phase, since } = client.state;
    if (phase === "connecting")
        await withTimeout(client.ready(), Math.max(since + reconnectWithin - Date.now(), 0), "connecting");
}
