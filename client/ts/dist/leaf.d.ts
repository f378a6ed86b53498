import type { Entry } from "./protocol.js";
/** Returns the leaf hash of an entry. Its index in the conversation's Merkle tree is seq - 1. */
export declare function leafOf(conv: string, entry: Entry & {
    stored?: Entry;
}): string;
