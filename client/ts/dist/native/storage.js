import { ChatError } from "../errors.js";
import { bytesOf } from "../socket.js";
import { cacheOwner, cachePrefix } from "../storage.js";
const valueBytesMax = 1_900_000; // Android writes a row of more than 2 MB, but fails to read it
/**
 * A {@link Storage} over React Native's AsyncStorage. It touches only the keys that start with `name` and a dot.
 *
 * On Android, AsyncStorage holds 2 MB per value and 6 MB in total by default. A larger value is therefore rejected with `too_large`, and the
 * offline cache is deleted when anything else, such as an unsent message, does not fit.
 */
export class NativeStorage {
    #store;
    #prefix;
    #turn = Promise.resolve();
    constructor(store, name = "chatnode") {
        this.#store = store;
        this.#prefix = `${name}.`;
    }
    get(key) {
        return this.#inTurn(() => this.#read(key));
    }
    async set(key, value) {
        const text = JSON.stringify(value);
        if (bytesOf(text, valueBytesMax) > valueBytesMax)
            throw new ChatError("too_large", `cannot store ${key}: it has more than ${valueBytesMax} bytes`);
        const write = () => this.#store.setItem(this.#prefix + key, text);
        await this.#inTurn(() => write().catch(async (error) => {
            if (key.startsWith(cachePrefix))
                throw error;
            await this.#remove((await this.#keys(cachePrefix)).filter((cached) => cached !== cacheOwner));
            await write();
        }));
    }
    delete(key) {
        return this.#inTurn(() => this.#remove([key]));
    }
    list(prefix) {
        return this.#inTurn(async () => {
            const rows = await Promise.all((await this.#keys(prefix)).map(async (key) => [key, await this.#read(key)]));
            return rows.filter(([, value]) => value !== undefined);
        });
    }
    clear() {
        return this.#inTurn(async () => this.#remove(await this.#keys("")));
    }
    async #read(key) {
        const text = await this.#store.getItem(this.#prefix + key);
        return text ? JSON.parse(text) : undefined;
    }
    async #keys(prefix) {
        const all = await this.#store.getAllKeys();
        return all.filter((key) => key.startsWith(this.#prefix + prefix)).map((key) => key.slice(this.#prefix.length)).sort();
    }
    async #remove(keys) {
        await Promise.all(keys.map((key) => this.#store.removeItem(this.#prefix + key)));
    }
    /** Runs the operations in the order of the calls, although most of them take several steps. */
    #inTurn(work) {
        const done = this.#turn.then(work);
        this.#turn = done.catch(() => { });
        return done;
    }
}
