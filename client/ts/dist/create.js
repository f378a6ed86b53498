// The client for user interfaces: it starts on request, keeps an offline cache and uploads the files of its messages.
import { socketURL } from "./address.js";
import { Client } from "./client.js";
import { draftsOf } from "./compose/drafts.js";
import { uploadsOf } from "./media/uploads.js";
import { Nodes } from "./nodes.js";
import { withTimeout } from "./retry.js";
import { Cache, caches } from "./state/cache.js";
import { devices } from "./state/device.js";
import { FileOutbox } from "./state/file-outbox.js";
import { tellTabs } from "./state/tabs.js";
import { deleteUserData, FileOutboxStorage } from "./state/unsent-files.js";
import { clearCache } from "./storage.js";
const clearWithin = 60_000; // ms
const unregisterWithin = 3000; // ms
const created = new WeakMap();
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
export function createClient(nodes, options) {
    const outbox = new FileOutboxStorage(options.storage);
    const uploads = () => uploadsOf(client);
    const urls = nodes instanceof Nodes ? nodes : [nodes].flat().map(socketURL);
    const client = new Client(urls, options, (write, changed, _, ...rest) => new FileOutbox(uploads, write, changed, outbox, ...rest));
    const { cache = true, cacheStorage = options.storage } = options;
    if (cache && cacheStorage)
        caches.set(client, new Cache(client, cacheStorage));
    devices.set(client, options);
    created.set(client, { options, outbox });
    return client;
}
/** Returns the device under which a connected client registers for push notifications. That of its connection may be random. */
export const pushDeviceOf = (client) => created.get(client)?.options.session?.device ?? client.device;
/**
 * Closes a client from {@link createClient}, deletes the user's cache, drafts and unsent messages from its storage, and ends its `session`. If the
 * server cannot be reached to end the session, the promise rejects after the data has been deleted.
 *
 * It also removes the push subscription of the client's device if it can. Otherwise that remains until another user registers it.
 * In the browser's other tabs, a `ChatProvider` with the same user closes its client too.
 */
export async function signOut(client) {
    client.close();
    tellTabs(client, { signedOut: true });
    const { options, outbox } = created.get(client) ?? {};
    const device = options?.device || client.device;
    const unregister = () => client.http("DELETE", `/v1/devices/${encodeURIComponent(device)}/push`, undefined, { timeout: unregisterWithin });
    // A session's subscription ends with the session.
    const unregistered = device && !options?.session && withTimeout(unregister(), unregisterWithin, "unregistering").catch(() => { });
    const clear = async (storage) => {
        await clearCache(storage);
        await outbox.idle();
        await deleteUserData(storage, client.user);
    };
    try {
        if (options?.cacheStorage)
            await withTimeout(clearCache(options.cacheStorage), clearWithin, "clearing the cache");
        if (options?.storage)
            await withTimeout(Promise.all([clear(options.storage), draftsOf(client).forget()]), clearWithin, "clearing the storage");
    }
    finally {
        await unregistered;
        await options?.session?.signOut();
    }
}
