// Cryptographic primitives, all provided by WebCrypto.
import { hex } from "../ids.js";
import { decode, fromHex, join, random, Refusal, zeros, type Bytes, type Parts } from "./bytes.js";

type Curve = "Ed25519" | "X25519";

export interface KeyPair {
  private: CryptoKey;
  public: Bytes;
}

const bytesOf = async (buffer: Promise<ArrayBuffer>): Promise<Bytes> => new Uint8Array(await buffer);

export const sha256 = (...parts: Parts[]): Promise<Bytes> => bytesOf(crypto.subtle.digest("SHA-256", join(...parts)));

export const hmacKey = (key: Bytes): Promise<CryptoKey> => crypto.subtle.importKey("raw", key, { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
export const hmac = (key: CryptoKey, ...parts: Parts[]): Promise<Bytes> => bytesOf(crypto.subtle.sign("HMAC", key, join(...parts)));

/** HKDF-SHA256: extract, then expand. */
export async function hkdf(ikm: Bytes, salt: Bytes, info: Bytes, length = 32): Promise<Bytes> {
  const key = await crypto.subtle.importKey("raw", ikm, "HKDF", false, ["deriveBits"]);
  return bytesOf(crypto.subtle.deriveBits({ name: "HKDF", hash: "SHA-256", salt, info }, key, length * 8));
}

export const aesKey = (key: Bytes): Promise<CryptoKey> => crypto.subtle.importKey("raw", key, "AES-GCM", false, ["encrypt", "decrypt"]);

export function gcmSeal(key: CryptoKey, iv: Bytes, clear: Bytes, additionalData = zeros(0)): Promise<Bytes> {
  return bytesOf(crypto.subtle.encrypt({ name: "AES-GCM", iv, additionalData }, key, clear));
}

export function gcmOpen(key: CryptoKey, iv: Bytes, sealed: Bytes, additionalData = zeros(0)): Promise<Bytes | undefined> {
  return bytesOf(crypto.subtle.decrypt({ name: "AES-GCM", iv, additionalData }, key, sealed)).catch(() => undefined);
}

/** Returns a random IV followed by the AES-GCM ciphertext. */
export async function encrypt(key: CryptoKey, clear: Bytes, aad: Bytes): Promise<Bytes> {
  const iv = random(12);
  return join(iv, await gcmSeal(key, iv, clear, aad));
}

export function decrypt(key: CryptoKey, sealed: Bytes, aad: Bytes): Promise<Bytes | undefined> {
  return gcmOpen(key, sealed.subarray(0, 12), sealed.subarray(12), aad);
}

// The points of small order, without the highest bit: 0, 1, p − 1, p, p + 1, and on each curve two of order 8.
const smallOnBoth = ["00".repeat(32), "01".padEnd(64, "0"), ...["ec", "ed", "ee"].map((low) => `${low}${"ff".repeat(30)}7f`)];
const small = {
  Ed25519: ["26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05", "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a"],
  X25519: ["e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800", "5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f1157"],
};
const groupOrder = "1000000000000000000000000000000014def9dea2f79cd65812631a5cf5d3ed";

function isSmall(curve: Curve, point: Bytes): boolean {
  if (![0x00, 0x7f, 0x05, 0x7a, 0x57].includes(point[31]! & 0x7f)) return false; // fast path: the last byte rules out most points
  const digits = hex(point.slice(0, 32).map((byte, i) => (i === 31 ? byte & 0x7f : byte)));
  return smallOnBoth.includes(digits) || small[curve].includes(digits);
}

/**
 * Returns whether HPKE accepts an X25519 public key. An unusable key in a log would prevent all members from creating the
 * next key.
 */
export const isUsable = (key: Bytes): boolean => !isSmall("X25519", key);

const verifiers = new WeakMap<Bytes, Promise<CryptoKey>>();

/**
 * Verifies an Ed25519 signature and rejects points of small order. Such a key makes one signature valid for every message,
 * and browsers disagree on it.
 */
export async function verify(key: Bytes, message: Bytes, signature: Bytes): Promise<boolean> {
  if (isSmall("Ed25519", key) || isSmall("Ed25519", signature)) return false;
  if (signature[63]! >= 0x10 && hex(signature.slice(32).reverse()) >= groupOrder) return false;
  if (!verifiers.has(key)) verifiers.set(key, crypto.subtle.importKey("raw", key, "Ed25519", false, ["verify"]));
  return verifiers.get(key)!.then((imported) => crypto.subtle.verify("Ed25519", imported, signature, message)).catch(() => false);
}

export const sign = (key: CryptoKey, message: Bytes): Promise<Bytes> => bytesOf(crypto.subtle.sign("Ed25519", key, message));

export async function agree(key: CryptoKey, other: Bytes): Promise<Bytes> {
  const imported = await crypto.subtle.importKey("raw", other, "X25519", false, []);
  return bytesOf(crypto.subtle.deriveBits({ name: "X25519", public: imported }, key, 256));
}

const usages = (curve: Curve): KeyUsage[] => (curve === "Ed25519" ? ["sign"] : ["deriveBits"]);

// WebKitGTK drops a leading zero byte of a key and then rejects the key (WebKit bug 307095), so key generation
// is retried.
const drawsMax = 8;

/** Generates a key pair whose private key is not extractable. */
export async function generate(curve: Curve): Promise<KeyPair> {
  for (let draws = 1; ; draws++) {
    try {
      const pair = (await crypto.subtle.generateKey(curve, false, usages(curve))) as CryptoKeyPair;
      return { private: pair.privateKey, public: await bytesOf(crypto.subtle.exportKey("raw", pair.publicKey)) };
    } catch (error) {
      if (draws === drawsMax) throw error;
    }
  }
}

/** Returns whether every browser can import an Ed25519 seed. */
export const isPortable = (seed: Bytes): boolean => seed[0] !== 0;

export function newSeed(): Bytes {
  const seed = random(32);
  return isPortable(seed) ? seed : newSeed();
}

/** Imports an Ed25519 seed or a raw X25519 private key. WebCrypto accepts them only in PKCS #8 format (RFC 8410). */
export async function fromSeed(curve: Curve, seed: Bytes): Promise<KeyPair> {
  const signs = curve === "Ed25519";
  const wrapped = join(fromHex(`302e020100300506032b65${signs ? "70" : "6e"}04220420`), seed);
  if (!signs) wrapped[16]! |= 1; // X25519 ignores this bit, and setting it avoids a leading zero byte
  const key = await crypto.subtle.importKey("pkcs8", wrapped, curve, signs, usages(curve));
  const basePoint = join(Uint8Array.of(9), zeros(31));
  return { private: key, public: signs ? decode((await crypto.subtle.exportKey("jwk", key)).x!) : await agree(key, basePoint) };
}

/** Throws `unsupported_version` on a platform without WebCrypto, such as React Native or a page without HTTPS. */
export function requireWebCrypto(): void {
  if (globalThis.crypto?.subtle) return;
  const needs = globalThis.isSecureContext === false ? "HTTPS" : "WebCrypto (crypto.subtle), which this platform lacks: install an implementation";
  throw new Refusal("unsupported_version", `end-to-end encryption requires ${needs}`);
}

/**
 * Returns whether the runtime supports the required algorithms. Browsers provide WebCrypto only in secure contexts
 * (HTTPS).
 */
export async function isSupported(): Promise<boolean> {
  try {
    await Promise.all((["Ed25519", "X25519"] as const).map(generate));
    return true;
  } catch {
    return false;
  }
}
