package fsmtest

import (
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
