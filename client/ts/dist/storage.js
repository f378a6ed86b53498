/** The prefix of the keys of the offline cache. */
export const cachePrefix = "cache/";
/** The key that names the cache's user. Nothing is written to a cache without it. */
export const cacheOwner = `${cachePrefix}owner`;
/** Deletes the offline cache. */
export async function clearCache(storage) {
    await storage.delete(cacheOwner);
    for (const [key] of await storage.list(cachePrefix))
        await storage.delete(key);
}
/** A {@link Storage} that keeps its data in memory until the program exits. */
export class MemoryStorage {
    rows = new Map();
    async get(key) {
        const value = this.rows.get(key);
        return value === undefined ? undefined : JSON.parse(value);
    }
    async set(key, value) {
        this.rows.set(key, JSON.stringify(value));
    }
    async delete(key) {
        this.rows.delete(key);
    }
    async list(prefix) {
        const keys = [...this.rows.keys()].filter((k) => k.startsWith(prefix)).sort();
        return keys.map((k) => [k, JSON.parse(this.rows.get(k))]);
    }
    async clear() {
        this.rows.clear();
    }
}
/** A {@link Storage} that keeps its data in IndexedDB, shared by all tabs of the site. */
export class BrowserStorage {
    name;
    durability;
    binary = true;
    opened;
    turn; // the latest write transaction, reused while it is still active
    constructor(name = "chatnode", durability) {
        this.name = name;
        this.durability = durability;
    }
    async run(mode, work) {
        this.opened ??= this.open();
        const db = await this.opened;
        return new Promise((resolve, reject) => {
            let request;
            try {
                // Reuse the active transaction if possible, because each transaction takes milliseconds.
                request = work(this.turn.objectStore("rows"));
            }
            catch {
                const transaction = db.transaction("rows", mode, { durability: this.durability });
                if (mode === "readwrite")
                    this.turn = transaction;
                request = work(transaction.objectStore("rows"));
            }
            const { transaction } = request;
            transaction.addEventListener("complete", () => resolve(request.result));
            transaction.addEventListener("abort", () => reject(transaction.error));
        });
    }
    open() {
        const opening = new Promise((resolve, reject) => {
            const request = indexedDB.open(this.name, 1);
            request.onupgradeneeded = () => request.result.createObjectStore("rows");
            request.onsuccess = () => {
                const db = request.result;
                const again = () => (this.opened = undefined);
                db.onclose = again;
                db.onversionchange = () => {
                    db.close(); // another tab is deleting the database
                    again();
                };
                resolve(db);
            };
            request.onerror = () => reject(request.error);
        });
        opening.catch(() => (this.opened = undefined));
        try {
            // A page that enters the back/forward cache while it creates the database blocks all other pages from opening it. Browsers discard
            // a cached page when it gets a message, so every page joins a channel and sends one while it opens the database.
            const channel = new BroadcastChannel(`opening ${this.name}`);
            const close = () => channel.close();
            opening.then(close, close);
            channel.postMessage(0);
        }
        catch {
            // Older browsers lack BroadcastChannel, and Firefox refuses it where the site may store nothing.
        }
        return opening;
    }
    get(key) {
        return this.run("readonly", (rows) => rows.get(key));
    }
    async set(key, value) {
        await this.run("readwrite", (rows) => rows.put(value, key));
    }
    async delete(key) {
        await this.run("readwrite", (rows) => rows.delete(key));
    }
    async list(prefix) {
        const range = IDBKeyRange.bound(prefix, prefix + "\uffff");
        let keys;
        const values = await this.run("readonly", (rows) => {
            keys = rows.getAllKeys(range);
            return rows.getAll(range);
        });
        return values.map((value, i) => [String(keys.result[i]), value]);
    }
    async clear() {
        await this.run("readwrite", (rows) => rows.clear());
    }
}
