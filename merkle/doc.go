// Package merkle implements the append-only Merkle tree of RFC 6962, section 2.1. It computes roots, and
// generates and verifies inclusion and consistency proofs. chatnode keeps one tree per conversation, so that
// clients can detect changes to the history.
//
// A [Range] represents a tree of n leaves as a Merkle mountain range: one root hash (a peak) for each perfect
// subtree. There is one such subtree for each bit that is set in n, so a Range has at most 64 hashes. These hashes
// are enough to append leaves and compute the root. Generating proofs requires a [Source] of stored subtree hashes.
//
// The caller computes the leaf hashes. [NodeHash] prefixes its input with 0x01, so the input of a leaf hash must
// start with 0x00. The package stores no trees and performs no I/O.
//
// Invariants:
//
//   - M1: [Range.Root] equals the Merkle Tree Hash of RFC 6962.
//   - M2: The node (level, index) covers the leaves from index·2^level up to but excluding (index+1)·2^level.
//     Its hash never changes once all of those leaves exist.
//   - M3: Verification accepts only the one proof that the RFC defines for its arguments. A proof with missing,
//     extra or different hashes is rejected.
package merkle
