import { type Bytes, type Reader } from "./bytes.js";
import { type KeyPair } from "./primitives.js";
import type { Secret } from "./secret.js";
export declare const kindDevice = 1;
export declare const kindCode = 2;
export interface Card {
    kind: number;
    sign: Bytes;
    box: Bytes;
    /** A state of the user's key log, to which the card is bound. */
    at: string;
    proof: Bytes;
    name: Bytes;
}
export declare function deviceID(user: string, card: Pick<Card, "kind" | "sign" | "box">): Promise<string>;
export declare const cardBytes: (card: Card) => Bytes;
export declare function readCard(r: Reader): Card;
export declare const isProven: (user: string, card: Card) => Promise<boolean>;
/** Decodes and sanitizes a plaintext device name. */
export declare function nameOf(bytes: Bytes): string;
/** Returns a copy of the card with its name encrypted. */
export declare function sealName(user: string, card: Card, secret: Secret): Promise<Card>;
export declare function openName(id: string, card: Card, secret: Secret | undefined): Promise<string>;
/** The private keys of a device or recovery code. */
export declare class Device {
    readonly user: string;
    readonly id: string;
    readonly kind: number;
    readonly signs: KeyPair;
    readonly boxes: KeyPair;
    private constructor();
    static of(user: string, kind: number, signs: KeyPair, boxes: KeyPair): Promise<Device>;
    sign(message: Bytes): Promise<Bytes>;
    /** Returns the device's card, with the name in plaintext and truncated at a character boundary. */
    card(at: string, name: string): Promise<Card>;
}
