// The persistent state of a device: its key pairs, and the latest state of each log, which is used to detect
// rollbacks.
import { BrowserStorage } from "../storage.js";
import { decode, encode, Refusal } from "./bytes.js";
import { Device, kindDevice } from "./device.js";
import { fromSeed, generate, newSeed } from "./primitives.js";
/**
 * Stores a device's encryption keys in IndexedDB, shared by all tabs and the service worker of the site. Where the browser
 * can store them that way, the private keys are not extractable: scripts can use them but not read them.
 */
export class BrowserDeviceStore extends BrowserStorage {
    /** @param name The name of the IndexedDB database. */
    constructor(name = "chatnode-device") {
        super(name, "strict"); // a key must be durable before the key log refers to it
    }
}
const devicesKept = 16;
const statesKept = 20_000;
const rowKinds = ["device", "states", "notice", "told", "rekey"];
export const rowOf = (kind, user, name = "") => `${kind}/${user}/${name}`;
export async function forget(store, user) {
    for (const kind of rowKinds)
        for (const [key] of await store.list(rowOf(kind, user)))
            await store.delete(key);
}
async function deviceOf(user, { signs, boxes }) {
    const pairOf = (curve, kept) => (typeof kept === "string" ? fromSeed(curve, decode(kept)) : kept);
    return Device.of(user, kindDevice, await pairOf("Ed25519", signs), await pairOf("X25519", boxes));
}
/**
 * Returns all key pairs that this device has created, newest first. The key log determines which one is active. Tabs need
 * no lock, because each stores a pair before sending it to the server.
 */
export async function loadDevices(store, user) {
    const rows = (await store.list(rowOf("device", user))).map(([, row]) => row).filter((row) => !!row && isWhole(row));
    return Promise.all(rows.sort((a, b) => b.made - a.made).map((row) => deviceOf(user, row)));
}
const isWhole = (row) => [row.signs, row.boxes].every((pair) => typeof pair === "string" || !!pair?.private?.algorithm);
/** Generates and stores a key pair. It deletes the oldest pairs beyond the limit, unless they are `needed`. */
export async function newDevice(store, user, made, needed) {
    const keep = async (row) => {
        const device = await deviceOf(user, row);
        const key = rowOf("device", user, device.id);
        await store.set(key, row);
        const kept = (await store.get(key));
        if (kept && isWhole(kept))
            return device;
        await store.delete(key);
        throw new TypeError("the storage did not return the value that was just saved");
    };
    try {
        const unreadable = { made, signs: await generate("Ed25519"), boxes: await generate("X25519") };
        const device = await keep(unreadable).catch(() => keep({ made, signs: encode(newSeed()), boxes: encode(newSeed()) }));
        const old = (await loadDevices(store, user)).slice(devicesKept).filter(({ id }) => id !== device.id && !needed(id));
        for (const { id } of old)
            await store.delete(rowOf("device", user, id));
        return device;
    }
    catch (cause) {
        throw Object.assign(new Refusal("no_storage", "encrypted conversations need storage on this device: allow this app to store data"), { cause });
    }
}
/** Remembers the latest state that this device has seen of each log. */
export class Memory {
    store;
    key;
    states;
    dirty = false;
    saved = Promise.resolve();
    constructor(store, key, states) {
        this.store = store;
        this.key = key;
        this.states = states;
    }
    static async load(store, user) {
        const key = rowOf("states", user);
        return new Memory(store, key, (await store.get(key)) ?? {});
    }
    /** Returns whether a fully read log is missing a state that this device saw earlier. */
    differs(log) {
        const known = this.states[log.conv];
        return !!known && log.state(known[0]) !== known[1];
    }
    /** Throws `rolled_back` if the log differs, because a removed device or member could be active in it again. */
    check(log) {
        if (this.differs(log)) {
            throw new Refusal("rolled_back", `${log.conv} differs from what this device saw earlier: the server was restored from a backup or tampered with`);
        }
    }
    note(log) {
        if (this.differs(log) || log.number <= (this.states[log.conv]?.[0] ?? 0))
            return;
        this.states[log.conv] = [log.number, log.state()];
        if (!this.dirty)
            this.saved = this.saved.then(() => this.save()).catch(() => { });
        this.dirty = true;
    }
    /** Waits for pending writes to the storage. */
    async settled() {
        await this.saved;
    }
    async save() {
        // Merge with the states from other tabs.
        const all = (await this.store.get(this.key).finally(() => (this.dirty = false))) ?? {};
        for (const [conv, known] of Object.entries(this.states))
            if (known[0] > (all[conv]?.[0] ?? 0))
                all[conv] = known;
        await this.store.set(this.key, Object.fromEntries(Object.entries(all).slice(-statesKept)));
    }
}
