package merkle

import (
	"crypto/sha256"
	"math/bits"
)

// Hash is a SHA-256 hash.
type Hash = [32]byte

// LevelsMax is the maximum number of levels in a tree whose size fits in a uint64.
const LevelsMax = 64

// NodeHash returns the hash of an interior node: SHA-256(0x01 ‖ left ‖ right).
func NodeHash(left, right *Hash) Hash {
	var b [65]byte
	b[0] = 1
	copy(b[1:], left[:])
	copy(b[33:], right[:])
	return sha256.Sum256(b[:])
}

// Empty returns the root of the empty tree, which is the SHA-256 of the empty string.
func Empty() Hash { return sha256.Sum256(nil) }

// Range is a compact representation of a Merkle tree that keeps only the roots of its perfect subtrees (the
// peaks). It supports appending leaves and computing the root. The zero value is an empty tree. A Range is not
// safe for concurrent use.
type Range struct {
	size  uint64
	peaks []Hash // one for each set bit of size, largest subtree first
}

// Restore rebuilds a Range from the results of [Range.Size] and [Range.Peaks]. It copies the slice of peaks. ok is
// false if the number of peaks does not match the given size.
func Restore(size uint64, peaks []Hash) (r Range, ok bool) {
	if len(peaks) != bits.OnesCount64(size) {
		return Range{}, false
	}
	return Range{size: size, peaks: append(make([]Hash, 0, len(peaks)+4), peaks...)}, true
}

// Size returns the number of leaves.
func (r *Range) Size() uint64 { return r.size }

// Peaks returns the roots of the perfect subtrees, largest first. The slice is valid only until the next append.
func (r *Range) Peaks() []Hash { return r.peaks }

// Append adds a leaf hash to the tree.
func (r *Range) Append(leaf Hash) { r.AppendNodes(leaf, LevelsMax, nil) }

// AppendNodes is like [Range.Append], but also reports the subtrees that the new leaf completes, so that the caller
// can store them for a [Source]. It appends their hashes to the slice `nodes`, lowest level first, and returns the
// extended slice. Subtrees below the level `from` are omitted. Level 0 is the leaf itself.
func (r *Range) AppendNodes(leaf Hash, from int, nodes []Hash) []Hash {
	merges := bits.TrailingZeros64(^r.size)
	if from == 0 {
		nodes = append(nodes, leaf)
	}
	for level := 1; level <= merges; level++ {
		last := len(r.peaks) - 1
		leaf = NodeHash(&r.peaks[last], &leaf)
		r.peaks = r.peaks[:last]
		if level >= from {
			nodes = append(nodes, leaf)
		}
	}
	r.peaks = append(r.peaks, leaf)
	r.size++
	return nodes
}

// Root returns the Merkle Tree Hash of all leaves added so far.
func (r *Range) Root() Hash {
	if r.size == 0 {
		return Empty()
	}
	root := r.peaks[len(r.peaks)-1]
	for i := len(r.peaks) - 2; i >= 0; i-- {
		root = NodeHash(&r.peaks[i], &root)
	}
	return root
}
