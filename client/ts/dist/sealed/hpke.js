// HPKE (RFC 9180) in base mode, for one message: DHKEM(X25519, HKDF-SHA256), HKDF-SHA256, AES-256-GCM.
import { fromHex, join, zeros } from "./bytes.js";
import { aesKey, agree, gcmOpen, gcmSeal, generate, hkdf, hmac, hmacKey, isUsable } from "./primitives.js";
const kem = /* @__PURE__ */ join("HPKE-v1", "KEM", fromHex("0020"));
const suite = /* @__PURE__ */ join("HPKE-v1", "HPKE", fromHex("002000010002"));
const labeled = (length, ...parts) => join(0, length, parts);
/** Encrypts and decrypts with a fixed `info` value, whose part of the key schedule is computed only once. */
export class Hpke {
    context;
    constructor(info) {
        // An empty salt is equivalent to a salt of zeros, and WebCrypto rejects an empty HMAC key.
        this.context = hmacKey(zeros(32)).then(async (salt) => join(zeros(1), await hmac(salt, suite, "psk_id_hash"), await hmac(salt, suite, "info_hash", info)));
    }
    /** Returns the encapsulated key followed by the ciphertext. */
    async seal(to, clear) {
        const own = await generate("X25519");
        const [key, nonce] = await this.schedule(await agree(own.private, to), own.public, to);
        return join(own.public, await gcmSeal(key, nonce, clear));
    }
    async open(own, box, aad) {
        const enc = box.subarray(0, 32);
        if (enc.length < 32 || !isUsable(enc))
            return undefined;
        const [key, nonce] = await this.schedule(await agree(own.private, enc), enc, own.public);
        return gcmOpen(key, nonce, box.subarray(32), aad);
    }
    async schedule(agreed, enc, to) {
        const shared = await hkdf(join(kem, "eae_prk", agreed), zeros(32), labeled(32, kem, "shared_secret", enc, to));
        const context = await this.context;
        const expand = (label, length) => hkdf(join(suite, "secret"), shared, labeled(length, suite, label, context), length);
        return Promise.all([expand("key", 32).then(aesKey), expand("base_nonce", 12)]);
    }
}
