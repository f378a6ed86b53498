import type { Entry } from "./protocol.js";
/** In an encrypted conversation, only a malicious server would send the field, to swap a ciphertext unnoticed. */
export declare const replacementOf: (conv: string, entry: Entry) => {
    edit: number;
    body_hash: string;
} | undefined;
/** Returns the leaf hash of an entry. Its index in the conversation's Merkle tree is seq - 1. */
export declare function leafOf(conv: string, entry: Entry & {
    stored?: Entry;
}): string;
