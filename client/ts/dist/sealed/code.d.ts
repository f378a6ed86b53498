import { type Bytes } from "./bytes.js";
import { Device } from "./device.js";
/** Normalizes a typed or pasted code: converts to uppercase, drops separators and corrects look-alike letters. */
export declare const asTyped: (text: string) => string;
export declare function newRecoveryCode(): Promise<string>;
/** Derives the keys of a recovery code. Returns undefined if the code was mistyped. */
export declare function deviceOfCode(user: string, code: string): Promise<Device | undefined>;
/** Returns a user's key fingerprint from the latest state of the user's key log. */
export declare function personCode(state: string): Promise<string>;
/** Commits a new device to its random bytes before it sees those of the approving device. */
export declare const commitment: (card: Bytes, fromNew: Bytes) => Promise<Bytes>;
/** Returns the code that a new device shows, and that the user types on the approving device. */
export declare function typedCode(card: Bytes, fromNew: Bytes, fromOld: Bytes): Promise<string>;
