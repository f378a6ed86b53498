import { type Bytes } from "./bytes.js";
import { type KeyPair } from "./primitives.js";
/** Encrypts and decrypts with a fixed `info` value, whose part of the key schedule is computed only once. */
export declare class Hpke {
    private readonly context;
    constructor(info: Bytes);
    /** Returns the encapsulated key followed by the ciphertext. */
    seal(to: Bytes, clear: Bytes): Promise<Bytes>;
    open(own: KeyPair, box: Bytes, aad?: Bytes): Promise<Bytes | undefined>;
    private schedule;
}
