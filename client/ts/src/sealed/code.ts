// Recovery codes, approval codes and key fingerprints, in Crockford's base32.
import { decode, join, random, toDigits, utf8, type Bytes } from "./bytes.js";
import { Device, kindCode } from "./device.js";
import { fromSeed, hkdf, isPortable, sha256 } from "./primitives.js";

const alphabet = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

const digits = (bytes: Bytes, count: number): string => toDigits(bytes, alphabet, 5).slice(0, count);

/** Normalizes a typed or pasted code: converts to uppercase, drops separators and corrects look-alike letters. */
export const asTyped = (text: string): string => text.toUpperCase().replace(/[\s\u0085-]/g, "").replaceAll("O", "0").replace(/[IL]/g, "1");

const keyOf = (seed: Bytes, use: "sign" | "box"): Promise<Bytes> => hkdf(seed, utf8("chatnode recovery 1"), utf8(use));

async function recoveryCode(seed: Bytes): Promise<string> {
  return digits(join(seed, await sha256(seed)), 28).match(/.{4}/g)!.join("-");
}

export async function newRecoveryCode(): Promise<string> {
  const seed = random(16);
  return isPortable(await keyOf(seed, "sign")) ? recoveryCode(seed) : newRecoveryCode();
}

/** Derives the keys of a recovery code. Returns undefined if the code was mistyped. */
export async function deviceOfCode(user: string, code: string): Promise<Device | undefined> {
  const typed = asTyped(code);
  if (typed.length !== 28) return undefined;
  const bits = [...typed].map((digit) => (alphabet.indexOf(digit) & 31).toString(2).padStart(5, "0")).join("");
  const seed = Uint8Array.from({ length: 16 }, (_, i) => parseInt(bits.slice(i * 8, i * 8 + 8), 2));
  if (asTyped(await recoveryCode(seed)) !== typed) return undefined;
  return Device.of(user, kindCode, await fromSeed("Ed25519", await keyOf(seed, "sign")), await fromSeed("X25519", await keyOf(seed, "box")));
}

/** Returns a user's key fingerprint from the latest state of the user's key log. */
export async function personCode(state: string): Promise<string> {
  return digits(await sha256("chatnode person 1", decode(state)), 20).match(/.{5}/g)!.join(" ");
}

/** Commits a new device to its random bytes before it sees those of the approving device. */
export const commitment = (card: Bytes, fromNew: Bytes): Promise<Bytes> => sha256("chatnode pair 1", card, fromNew);

/** Returns the code that a new device shows, and that the user types on the approving device. */
export async function typedCode(card: Bytes, fromNew: Bytes, fromOld: Bytes): Promise<string> {
  return digits(await sha256("chatnode code 1", card, fromNew, fromOld), 6);
}
