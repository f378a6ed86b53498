// What a device keeps: its key pairs, and the newest states of logs, which only show lies sooner.
import { BrowserStorage } from "../storage.js";
import { decode, encode, Refusal } from "./bytes.js";
import { Device, kindDevice } from "./device.js";
import { fromSeed, generate, newSeed } from "./primitives.js";
/** Keeps the keys in the browser, for all tabs and the service worker of this site. Scripts can use them, but not read them. */
export class BrowserDeviceStore extends BrowserStorage {
    constructor(name = "chatnode-device") {
        super(name, "strict"); // the log relies on a key as soon as it is stored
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
 * The pairs that this device has had or has asked to be let in with, the newest first. The log says which of them counts, so
 * tabs need no lock: each stores a pair before it names it to the service.
 */
export async function loadDevices(store, user) {
    const rows = (await store.list(rowOf("device", user))).map(([, row]) => row).filter((row) => !!row && isWhole(row));
    return Promise.all(rows.sort((a, b) => b.made - a.made).map((row) => deviceOf(user, row)));
}
const isWhole = (row) => [row.signs, row.boxes].every((pair) => typeof pair === "string" || !!pair?.private?.algorithm);
/** Makes and stores a pair. Old ones go, unless they are `needed`. */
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
        throw Object.assign(new Refusal("no_storage", "private conversations need storage on this device: allow this app to store data"), { cause });
    }
}
/** The newest state that this device has known of each log. */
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
    /** Whether a log that was read to its end lacks what this device has known of it. */
    differs(log) {
        const known = this.states[log.conv];
        return !!known && log.state(known[0]) !== known[1];
    }
    /** Refuses to go on with a log that differs: a removed device or member may be back in it. */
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
    /** Waits for what is being stored. */
    async settled() {
        await this.saved;
    }
    async save() {
        const all = (await this.store.get(this.key).finally(() => (this.dirty = false))) ?? {}; // other tabs write there too
        for (const [conv, known] of Object.entries(this.states))
            if (known[0] > (all[conv]?.[0] ?? 0))
                all[conv] = known;
        await this.store.set(this.key, Object.fromEntries(Object.entries(all).slice(-statesKept)));
    }
}
