package fsmtest

import (
	"crypto/sha256"
	"fmt"

	"github.com/chatnode/chatnode/chat"
)

// rooted is an ack whose root is to be checked.
type rooted struct {
	conv  *Conversation
	ack   chat.Ack
	known chat.Seq // the sender may know of the entries up to here: a member who retries, of all so far
}

// CheckRoots compares the roots of the acks since it was called last, at the end of a
// batch. A root may reach over what was appended in the same batch, but over no
// change of members, who then might hear of what they may not see.
func (m *Model) CheckRoots() error {
	defer func() { m.acks = m.acks[:0] }()
	for _, r := range m.acks {
		seq, size := r.ack.Seq, r.ack.RootSize
		if size < seq || int(size) > len(r.conv.Entries) {
			return fmt.Errorf("seq %d was acknowledged under a root of %d entries, there are %d", seq, size, len(r.conv.Entries))
		}
		if got, want := r.ack.Root, r.conv.Root(int(size)); got != want {
			return fmt.Errorf("seq %d was acknowledged with the Merkle root %x over %d entries, want %x", seq, got, size, want)
		}
		for _, e := range r.conv.Entries[min(r.known, size):size] {
			if e.Type != chat.Message {
				return fmt.Errorf("seq %d was acknowledged with a Merkle root over %d entries, including the non-message entry at seq %d", seq, size, e.Seq)
			}
		}
	}
	return nil
}

// Root is the tree hash of RFC 6962 over the first n entries.
func (c *Conversation) Root(n int) chat.Hash {
	for i := len(c.leaves); i < len(c.Entries); i++ {
		c.leaves = append(c.leaves, chat.LeafHash(&c.Entries[i]))
	}
	return treeHash(c.leaves[:n])
}

func treeHash(l []chat.Hash) chat.Hash {
	switch len(l) {
	case 0:
		return sha256.Sum256(nil)
	case 1:
		return l[0]
	}
	k := 1
	for 2*k < len(l) {
		k *= 2
	}
	left, right := treeHash(l[:k]), treeHash(l[k:])
	return sha256.Sum256(append(append([]byte{1}, left[:]...), right[:]...))
}
