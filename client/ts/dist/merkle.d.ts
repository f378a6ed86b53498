export declare function bytes(digits: string): Uint8Array;
/** A Merkle tree, represented by the roots of its perfect subtrees (peaks), largest first. That is enough to append leaves. */
export declare class Tree {
    size: number;
    readonly peaks: string[];
    constructor(size?: number, peaks?: string[]);
    append(leaf: string): void;
    root(): string;
}
/** Rebuilds a tree from its last leaf and that leaf's inclusion proof. Returns undefined if the proof has the wrong length. */
export declare function treeOfLast(size: number, leaf: string, path: string[]): Tree | undefined;
/** Returns the root that a tree had before its last leaf. That leaf's inclusion proof consists of the earlier tree's peaks. */
export declare const rootBeforeLast: (path: string[]) => string;
/**
 * Computes the root of a tree from consecutive leaves that start at the index `first`, and the inclusion proofs of the
 * first and last of them. Returns undefined if a proof has the wrong length.
 */
export declare function rootOfRun(leaves: string[], first: number, size: number, pathFirst: string[], pathLast: string[]): string | undefined;
/**
 * Verifies a consistency proof: that the tree of `size` leaves extends the tree of `old` leaves (RFC 9162, section
 * 2.1.4.2).
 */
export declare function isPrefix(old: number, size: number, oldRoot: string, root: string, proof: string[]): boolean;
