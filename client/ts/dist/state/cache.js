import { isOtherCluster } from "../ids.js";
import { withTimeout } from "../retry.js";
import { cacheOwner, cachePrefix, clearCache } from "../storage.js";
import { onConnected } from "./store.js";
const storageWithin = 5000; // ms; a storage that hangs must not block the stores
const claimWithin = 60_000; // ms; writes wait for the claim, and are lost if they come before it
const bounded = (work, ms = storageWithin) => withTimeout(work, ms, "the storage").catch(() => undefined);
/** The caches of the clients that have one. */
export const caches = /* @__PURE__ */ new WeakMap();
/**
 * The part of a storage that lets an application start offline. It belongs to one user of one cluster, and is emptied when another user
 * connects or the cluster was restored. Once it has been cleared, clients that are still running write nothing more to it.
 *
 * No method rejects: a storage that fails behaves like an empty cache.
 */
export class Cache {
    client;
    storage;
    #claimedBy = "";
    #claim = Promise.resolve();
    constructor(client, storage) {
        this.client = client;
        this.storage = storage;
        onConnected(client, () => void this.set("welcome", { ...client.welcome, session: "" }));
    }
    /** Whether the storage is a database such as IndexedDB. Others may hold only a few megabytes. */
    get large() {
        return !!this.storage.binary;
    }
    get(key) {
        return this.#read(() => this.storage.get(cachePrefix + key));
    }
    async list(prefix) {
        const rows = await this.#read(() => this.storage.list(cachePrefix + prefix));
        return (rows ?? []).map(([key, value]) => [key.slice(cachePrefix.length), value]);
    }
    async set(key, value) {
        await this.#ifOwned(async () => {
            // If the write fails, the old value may contain something that has been deleted.
            const written = await this.storage.set(cachePrefix + key, value).then(() => true, () => false);
            if (!written || !(await this.#owned()))
                await this.storage.delete(cachePrefix + key); // the cache may have been cleared meanwhile
        });
    }
    async delete(key) {
        await this.#ifOwned(() => this.storage.delete(cachePrefix + key));
    }
    /** Reads while the owner is being checked, because each round trip delays the first screen. */
    #read(work) {
        const read = async () => {
            const [owned, value] = await Promise.all([this.#owned(), work(), this.#claimed()]);
            return owned ? value : undefined;
        };
        return bounded(read());
    }
    #ifOwned(work) {
        return bounded(this.#claimed().then(async () => ((await this.#owned()) ? work() : undefined)));
    }
    #claimed() {
        const { user, welcome } = this.client;
        const claimant = user && `${user} ${!!welcome} ${this.client.cluster}`;
        if (claimant !== this.#claimedBy)
            this.#claim = this.#claim.then(() => bounded(this.#takeOver(), claimWithin));
        this.#claimedBy = claimant;
        return this.#claim;
    }
    async #takeOver() {
        const { client, storage } = this;
        if (client.state.phase === "closed")
            return;
        const [owned, known] = await Promise.all([this.#owned(), client.known ?? storage.get(`${cachePrefix}welcome`)]);
        if (owned)
            return void (client.remembered = known);
        await clearCache(storage);
        if (client.welcome)
            await storage.set(cacheOwner, { user: client.user, cluster: client.cluster });
    }
    async #owned() {
        const { client } = this;
        const owner = (await this.storage.get(cacheOwner));
        if (owner?.user !== client.user)
            return false;
        client.cluster ??= owner.cluster; // a reply that is written offline refers to the cached history
        return !isOtherCluster(owner.cluster, client.cluster);
    }
}
