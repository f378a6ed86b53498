import { type Bytes, type Parts } from "./bytes.js";
type Curve = "Ed25519" | "X25519";
export interface KeyPair {
    private: CryptoKey;
    public: Bytes;
}
export declare const sha256: (...parts: Parts[]) => Promise<Bytes>;
export declare const hmacKey: (key: Bytes) => Promise<CryptoKey>;
export declare const hmac: (key: CryptoKey, ...parts: Parts[]) => Promise<Bytes>;
/** HKDF-SHA256: extract, then expand. */
export declare function hkdf(ikm: Bytes, salt: Bytes, info: Bytes, length?: number): Promise<Bytes>;
export declare const aesKey: (key: Bytes) => Promise<CryptoKey>;
export declare function gcmSeal(key: CryptoKey, iv: Bytes, clear: Bytes, additionalData?: Bytes): Promise<Bytes>;
export declare function gcmOpen(key: CryptoKey, iv: Bytes, sealed: Bytes, additionalData?: Bytes): Promise<Bytes | undefined>;
/** Returns a random IV followed by the AES-GCM ciphertext. */
export declare function encrypt(key: CryptoKey, clear: Bytes, aad: Bytes): Promise<Bytes>;
export declare function decrypt(key: CryptoKey, sealed: Bytes, aad: Bytes): Promise<Bytes | undefined>;
/**
 * Returns whether HPKE accepts an X25519 public key. An unusable key in a log would prevent all members from creating the
 * next key.
 */
export declare const isUsable: (key: Bytes) => boolean;
/**
 * Verifies an Ed25519 signature and rejects points of small order. Such a key makes one signature valid for every message,
 * and browsers disagree on it.
 */
export declare function verify(key: Bytes, message: Bytes, signature: Bytes): Promise<boolean>;
export declare const sign: (key: CryptoKey, message: Bytes) => Promise<Bytes>;
export declare function agree(key: CryptoKey, other: Bytes): Promise<Bytes>;
/** Generates a key pair whose private key is not extractable. */
export declare function generate(curve: Curve): Promise<KeyPair>;
/** Returns whether every browser can import an Ed25519 seed. */
export declare const isPortable: (seed: Bytes) => boolean;
export declare function newSeed(): Bytes;
/** Imports an Ed25519 seed or a raw X25519 private key. WebCrypto accepts them only in PKCS #8 format (RFC 8410). */
export declare function fromSeed(curve: Curve, seed: Bytes): Promise<KeyPair>;
/** Throws `unsupported_version` on a platform without WebCrypto, such as React Native or a page without HTTPS. */
export declare function requireWebCrypto(): void;
/**
 * Returns whether the runtime supports the required algorithms. Browsers provide WebCrypto only in secure contexts
 * (HTTPS).
 */
export declare function isSupported(): Promise<boolean>;
export {};
