// The secrets of users and conversations: key derivation, and recovering secrets from wrapped keys ("boxes") and
// links.
import { decode, encode, join, parsed, str8 } from "./bytes.js";
import { Hpke } from "./hpke.js";
import { aesKey, decrypt, encrypt, fromSeed, hmac, hmacKey } from "./primitives.js";
export const label = (use, { conv, before }) => join(`chatnode ${use} 1`, str8(conv), decode(before));
/** A secret, bound to the position of the statement that created it. */
export class Secret {
    bytes;
    place;
    prk;
    keys = new Map();
    boxPair;
    constructor(bytes, place) {
        this.bytes = bytes;
        this.place = place;
        this.prk = hmacKey(bytes);
    }
    /** Derives a key with HKDF-Expand. A single block of output is enough. */
    async derive(use) {
        return hmac(await this.prk, label(use, this.place), 1);
    }
    key(use) {
        if (!this.keys.has(use))
            this.keys.set(use, this.derive(use).then(use === "tag" ? hmacKey : aesKey));
        return this.keys.get(use);
    }
    /** For a user's secret, returns the key pair for which conversation secrets are wrapped. */
    pair() {
        return (this.boxPair ??= this.derive("box").then((seed) => fromSeed("X25519", seed)));
    }
    async link(older) {
        return encrypt(await this.key("link"), older.bytes, decode(this.place.before));
    }
    async follow(link) {
        return decrypt(await this.key("link"), link, decode(this.place.before));
    }
}
/** Returns a function that wraps a secret for a recipient's public key, bound to the statement at the given position. */
export function boxer(at, secret) {
    const hpke = new Hpke(label("box", at));
    return async (to) => encode(await hpke.seal(to, secret.bytes));
}
export async function unbox(at, box, own) {
    const bytes = parsed(() => decode(box ?? ""));
    return bytes?.length === 80 ? new Hpke(label("box", at)).open(own, bytes) : undefined;
}
/** Returns a function that runs asynchronous tasks one at a time, in the order of the calls. */
export function queue() {
    let last = Promise.resolve();
    return (work) => {
        const done = last.then(work);
        last = done.catch(() => { });
        return done;
    };
}
const linksMax = 255;
/** The secrets of a log's keys that this device can decrypt. Each key is decrypted on first use. */
export class Secrets {
    keys;
    known = new Map();
    reaches = new Map(); // the older keys that each key's valid links lead to
    tried = new Set();
    inTurn = queue();
    /** @param keys The log's keys, oldest first. The array grows as the log grows. */
    constructor(keys) {
        this.keys = keys;
    }
    /** Returns the secret of a key, from its wrapped key or through the links of later keys. */
    async of(wanted) {
        if (this.known.has(wanted))
            return this.known.get(wanted);
        return this.inTurn(async () => {
            await this.tryBox(wanted);
            for (let i = this.keys.length - 1; !this.known.has(wanted) && this.keys[i] !== wanted; i--)
                await this.open(this.keys[i]);
            return this.known.get(wanted);
        });
    }
    /** Forgets failed attempts, after the device got new keys or new wrapped keys. */
    tryAgain() {
        return this.inTurn(async () => this.tried.clear());
    }
    /**
     * Returns the known keys that a new key must link to, so that all of `keys` are reachable. Keys reachable from `from`
     * are omitted.
     */
    unreached(keys, from = []) {
        return this.inTurn(async () => {
            const reached = new Set(from);
            const needed = [];
            for (const key of [...keys].reverse()) {
                await this.open(key);
                const secret = this.known.get(key);
                if (secret && !reached.has(key))
                    needed.push([key, secret]);
                for (const older of this.reaches.get(key) ?? [])
                    reached.add(older);
            }
            return needed.slice(0, linksMax);
        });
    }
    async tryBox(key) {
        if (this.known.has(key) || this.tried.has(key))
            return;
        for (const bytes of await this.unbox(key))
            await this.learn(key, bytes);
        this.tried.add(key);
    }
    async open(key) {
        await this.tryBox(key);
        const secret = this.known.get(key);
        if (!secret || this.reaches.has(key))
            return;
        const reached = [];
        for (const [link, to] of this.links(key)) {
            const bytes = await secret.follow(link);
            for (const older of bytes ? to : []) {
                if (!(await this.learn(older, bytes)))
                    continue;
                reached.push(older);
                break;
            }
        }
        this.reaches.set(key, reached);
    }
    async learn(key, bytes) {
        const secret = bytes && new Secret(bytes, key);
        if (!secret || !(await this.fits(key, secret)))
            return false;
        if (!this.known.has(key))
            this.known.set(key, secret);
        return true;
    }
}
