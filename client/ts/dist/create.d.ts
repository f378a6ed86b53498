import { Client } from "./client.js";
import { Nodes } from "./nodes.js";
import type { Options } from "./options.js";
import type { Sealer } from "./sealer.js";
import { type Storage } from "./storage.js";
/** The options of {@link createClient}. */
export interface ClientOptions<S extends Sealer = Sealer> extends Options<S> {
    /**
     * Whether `storage` also keeps the inbox, profiles and recent messages, so that the application can start offline. That requires `user` or
     * `session`. The default is true.
     */
    cache?: boolean;
    /** Keeps that cache apart from `storage`, for example to give each user of a device their own. It then outlasts an expired session. */
    cacheStorage?: Storage;
    /** Also stores the messages, drafts and unsent files of encrypted conversations, in plaintext. By default, they are only in memory. */
    storeDecrypted?: boolean;
}
/**
 * Creates a client without any side effect, so it is safe to call while rendering, also on a server. The client connects on `start` and
 * disconnects on `stop`. Unlike a client from `connect`, it can send `files`, and keeps an offline cache in `storage`.
 *
 * @example
 * ```ts
 * const chat = createClient("http://127.0.0.1:7400", { token, user: "ann", storage: new BrowserStorage() });
 * chat.start();
 * await chat.send({ conv: "tea", text: "My new pot", files: [new File(["…"], "pot.txt")] });
 * ```
 */
export declare function createClient<S extends Sealer = Sealer>(nodes: string | string[] | Nodes, options: ClientOptions<S>): Client<S>;
/** Returns the device under which a connected client registers for push notifications. That of its connection may be random. */
export declare const pushDeviceOf: (client: Client) => string;
/**
 * Closes a client from {@link createClient}, deletes the user's cache, drafts and unsent messages from its storage, and ends its `session`. If the
 * server cannot be reached to end the session, the promise rejects after the data has been deleted.
 *
 * It also removes the push subscription of the client's device if it can. Otherwise that remains until another user registers it.
 * In the browser's other tabs, a `ChatProvider` with the same user closes its client too.
 */
export declare function signOut(client: Client): Promise<void>;
