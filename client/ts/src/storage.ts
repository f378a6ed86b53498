/**
 * A key-value store for data that must survive a restart: unsent messages, sessions and the Merkle roots of verified
 * histories. Values are plain JSON data.
 */
export interface Storage {
  /** Set if values may also contain a Blob or an ArrayBuffer. Otherwise, unsent files are stored in Base64. */
  readonly binary?: boolean;
  /** The BroadcastChannel on which the tabs that share this storage announce their drafts. @internal */
  readonly channel?: string;
  /** Returns the value for a key, or undefined if there is none. */
  get(key: string): Promise<unknown>;
  /** Stores a value, replacing any earlier one. */
  set(key: string, value: unknown): Promise<void>;
  /** Deletes a key. It is not an error if the key does not exist. */
  delete(key: string): Promise<void>;
  /** Returns all key-value pairs whose key starts with `prefix`, sorted by key. */
  list(prefix: string): Promise<[key: string, value: unknown][]>;
  /** Deletes all keys, for example after the user signs out. */
  clear(): Promise<void>;
}

/** The prefix of the keys of the offline cache. */
export const cachePrefix = "cache/";
/** The key that names the cache's user. Nothing is written to a cache without it. */
export const cacheOwner = `${cachePrefix}owner`;

/** Deletes the offline cache. */
export async function clearCache(storage: Storage): Promise<void> {
  await storage.delete(cacheOwner);
  for (const [key] of await storage.list(cachePrefix)) await storage.delete(key);
}

/** A {@link Storage} that keeps its data in memory until the program exits. */
export class MemoryStorage implements Storage {
  private readonly rows = new Map<string, string>();

  async get(key: string): Promise<unknown> {
    const value = this.rows.get(key);
    return value === undefined ? undefined : JSON.parse(value);
  }

  async set(key: string, value: unknown): Promise<void> {
    this.rows.set(key, JSON.stringify(value));
  }

  async delete(key: string): Promise<void> {
    this.rows.delete(key);
  }

  async list(prefix: string): Promise<[string, unknown][]> {
    const keys = [...this.rows.keys()].filter((k) => k.startsWith(prefix)).sort();
    return keys.map((k) => [k, JSON.parse(this.rows.get(k)!)]);
  }

  async clear(): Promise<void> {
    this.rows.clear();
  }
}

/** A {@link Storage} that keeps its data in IndexedDB, shared by all tabs of the site. */
export class BrowserStorage implements Storage {
  readonly binary = true;
  private opened: Promise<IDBDatabase> | undefined;
  private turn: IDBTransaction | undefined; // the latest write transaction, reused while it is still active

  constructor(
    private readonly name = "chatnode",
    private readonly durability?: IDBTransactionDurability,
  ) {}

  private async run<T>(mode: IDBTransactionMode, work: (rows: IDBObjectStore) => IDBRequest<T>): Promise<T> {
    this.opened ??= this.open();
    const db = await this.opened;
    return new Promise((resolve, reject) => {
      let request: IDBRequest<T>;
      try {
        // Reuse the active transaction if possible, because each transaction takes milliseconds.
        request = work(this.turn!.objectStore("rows"));
      } catch {
        const transaction = db.transaction("rows", mode, { durability: this.durability });
        if (mode === "readwrite") this.turn = transaction;
        request = work(transaction.objectStore("rows"));
      }
      const { transaction } = request;
      transaction!.addEventListener("complete", () => resolve(request.result));
      transaction!.addEventListener("abort", () => reject(transaction!.error));
    });
  }

  private open(): Promise<IDBDatabase> {
    const opening = new Promise<IDBDatabase>((resolve, reject) => {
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
    } catch {
      // Older browsers lack BroadcastChannel, and Firefox refuses it where the site may store nothing.
    }
    return opening;
  }

  get(key: string): Promise<unknown> {
    return this.run("readonly", (rows) => rows.get(key));
  }

  async set(key: string, value: unknown): Promise<void> {
    await this.run("readwrite", (rows) => rows.put(value, key));
  }

  async delete(key: string): Promise<void> {
    await this.run("readwrite", (rows) => rows.delete(key));
  }

  async list(prefix: string): Promise<[string, unknown][]> {
    const range = IDBKeyRange.bound(prefix, prefix + "\uffff");
    let keys: IDBRequest<IDBValidKey[]>;
    const values = await this.run("readonly", (rows) => {
      keys = rows.getAllKeys(range);
      return rows.getAll(range);
    });
    return values.map((value, i) => [String(keys.result[i]), value]);
  }

  async clear(): Promise<void> {
    await this.run("readwrite", (rows) => rows.clear());
  }
}
