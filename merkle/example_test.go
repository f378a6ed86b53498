package merkle_test

import (
	"crypto/sha256"
	"fmt"
	"log"

	"github.com/chatnode/chatnode/merkle"
)

// leafSource is a merkle.Source that recomputes each subtree hash from the leaves.
type leafSource []merkle.Hash

func (s leafSource) Node(level int, index uint64) (merkle.Hash, error) {
	var subtree merkle.Range
	for _, leaf := range s[index<<level : (index+1)<<level] {
		subtree.Append(leaf)
	}
	return subtree.Root(), nil
}

// This example builds a tree of five leaves. It proves that one leaf is in the tree, and that the tree extends an
// earlier version of itself.
func Example() {
	var tree merkle.Range
	var leaves leafSource
	var oldRoot merkle.Hash
	for _, data := range []string{"a", "b", "c", "d", "e"} {
		leaf := sha256.Sum256([]byte("\x00" + data))
		leaves = append(leaves, leaf)
		tree.Append(leaf)
		if tree.Size() == 3 {
			oldRoot = tree.Root()
		}
	}

	path, err := merkle.Inclusion(leaves, 2, tree.Size())
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("inclusion:", merkle.VerifyInclusion(leaves[2], 2, tree.Size(), path, tree.Root()))
	fmt.Println("wrong leaf:", merkle.VerifyInclusion(leaves[3], 2, tree.Size(), path, tree.Root()))

	proof, err := merkle.Consistency(leaves, 3, tree.Size())
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("consistency:", merkle.VerifyConsistency(3, tree.Size(), oldRoot, tree.Root(), proof))
	// Output:
	// inclusion: <nil>
	// wrong leaf: merkle: proof verification failed
	// consistency: <nil>
}
