// A device's two key pairs, and the card that represents it in the user's key log.
import { decode, encode, fromUTF8, join, need, parsed, str8, u8, utf8, zeros, type Bytes, type Reader } from "./bytes.js";
import { decrypt, encrypt, isUsable, sha256, sign, verify, type KeyPair } from "./primitives.js";
import type { Secret } from "./secret.js";

export const kindDevice = 1;
export const kindCode = 2;
const nameBytes = 32;
const nameField = 60;

export interface Card {
  kind: number;
  sign: Bytes;
  box: Bytes;
  /** A state of the user's key log, to which the card is bound. */
  at: string;
  proof: Bytes;
  name: Bytes;
}

const cardID = (user: string, card: Pick<Card, "kind" | "sign" | "box">): Bytes => join("chatnode card 1", str8(user), u8(card.kind), card.sign, card.box);

export async function deviceID(user: string, card: Pick<Card, "kind" | "sign" | "box">): Promise<string> {
  return encode((await sha256(cardID(user, card))).subarray(0, 16));
}

export const cardBytes = (card: Card): Bytes => join(u8(card.kind), card.sign, card.box, decode(card.at), card.proof, card.name);

export function readCard(r: Reader): Card {
  const card = { kind: r.u8(), sign: r.take(32), box: r.take(32), at: r.name(32), proof: r.take(64), name: r.take(nameField) };
  need((card.kind === kindDevice || card.kind === kindCode) && isUsable(card.box));
  return card;
}

export const isProven = (user: string, card: Card): Promise<boolean> => verify(card.sign, join(cardID(user, card), decode(card.at)), card.proof);

/** Decodes and sanitizes a plaintext device name. */
export function nameOf(bytes: Bytes): string {
  return (parsed(() => fromUTF8(bytes.subarray(0, nameBytes))) ?? "").replace(/[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu, "");
}

/** Returns a copy of the card with its name encrypted. */
export async function sealName(user: string, card: Card, secret: Secret): Promise<Card> {
  return { ...card, name: await encrypt(await secret.key("name"), card.name.subarray(0, nameBytes), decode(await deviceID(user, card))) };
}

export async function openName(id: string, card: Card, secret: Secret | undefined): Promise<string> {
  return nameOf((secret && (await decrypt(await secret.key("name"), card.name, decode(id)))) ?? zeros(0));
}

/** The private keys of a device or recovery code. */
export class Device {
  private constructor(
    readonly user: string,
    readonly id: string,
    readonly kind: number,
    readonly signs: KeyPair,
    readonly boxes: KeyPair,
  ) {}

  static async of(user: string, kind: number, signs: KeyPair, boxes: KeyPair): Promise<Device> {
    return new Device(user, await deviceID(user, { kind, sign: signs.public, box: boxes.public }), kind, signs, boxes);
  }

  sign(message: Bytes): Promise<Bytes> {
    return sign(this.signs.private, message);
  }

  /** Returns the device's card, with the name in plaintext and truncated at a character boundary. */
  async card(at: string, name: string): Promise<Card> {
    const keys = { kind: this.kind, sign: this.signs.public, box: this.boxes.public };
    const characters = [...name].slice(0, nameBytes);
    while (utf8(characters.join("")).length > nameBytes) characters.pop();
    const padded = join(utf8(characters.join("")), zeros(nameField)).subarray(0, nameField);
    return { ...keys, at, proof: await this.sign(join(cardID(this.user, keys), decode(at))), name: padded };
  }
}
