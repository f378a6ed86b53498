package rows

import (
	"crypto/sha256"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/invariant"
	"github.com/chatnode/chatnode/merkle"
)

// Hasher computes the hashes of entries, reusing one buffer.
type Hasher struct{ Buf []byte }

// Hash returns the Merkle leaf hash of a stored entry.
func (s *Hasher) Hash(conv string, seq chat.Seq, v *View) merkle.Hash {
	l := chat.Leaf{
		Conv: conv, Sender: v.Sender, Device: v.Device, Seq: seq, Target: v.Target,
		TimeMS: v.TimeMS, ClientID: v.ClientID, Type: v.Type, Body: s.Body(v),
	}
	s.Buf = l.Append(s.Buf[:0])
	return sha256.Sum256(s.Buf)
}

// Body returns the hash of a stored entry's body.
func (s *Hasher) Body(v *View) chat.Hash {
	if v.Erased() {
		return chat.Hash(v.BodyHash)
	}
	s.Buf = append(s.Buf[:0], v.Salt[:]...)
	if v.Kind == 0 && v.Changes == 0 && len(v.Title) == 0 {
		s.Buf = chat.AppendMessageBody(s.Buf, v.ContentType, v.Text)
	} else {
		var e chat.Entry
		Fill(&e, v)
		s.Buf = chat.AppendBody(s.Buf, &e.Body)
	}
	return sha256.Sum256(s.Buf)
}

// Nodes provides the nodes of a conversation's Merkle tree. Nodes at level NodeLevel or higher are stored with the
// entry that completed them, and lower nodes are computed from the entries. Nodes caches the leaves of the blocks that
// it has read. One proof needs at most three blocks.
type Nodes struct {
	R      fsm.Reader
	Prefix *Prefix
	Conv   chat.ConvID
	Size   chat.Seq // the conversation's latest sequence number

	blocks []block
	hasher Hasher
}

type block struct {
	index  uint64
	leaves []merkle.Hash
}

// Node implements [merkle.Source].
func (s *Nodes) Node(level int, index uint64) (merkle.Hash, error) {
	if last := (index + 1) << level; last > uint64(s.Size) {
		return merkle.Hash{}, invariant.Broken("a Merkle proof requested a node beyond the end of the tree",
			"conv", s.Conv, "level", level, "index", index, "size", s.Size)
	}
	if level >= NodeLevel {
		e, err := ReadEntry(s.R, s.Prefix, chat.Seq((index+1)<<level))
		if err != nil {
			return merkle.Hash{}, err
		}
		cp, err := e.Checkpoint()
		if err != nil {
			return merkle.Hash{}, err
		}
		return cp.Nodes[level-NodeLevel], nil
	}
	first := index << level
	leaves, err := s.block(first >> NodeLevel)
	if err != nil {
		return merkle.Hash{}, err
	}
	at := int(first & (CheckpointEvery - 1))
	if at+1<<level > len(leaves) {
		return merkle.Hash{}, invariant.Broken("an entry needed for the Merkle tree is missing", "conv", s.Conv, "leaf", first)
	}
	return fold(leaves[at : at+1<<level]), nil
}

// fold returns the root of a complete subtree that has at most CheckpointEvery/2 leaves.
func fold(leaves []merkle.Hash) merkle.Hash {
	var r merkle.Range
	for _, l := range leaves {
		r.Append(l)
	}
	return r.Root()
}

// block computes the leaves of one block of CheckpointEvery entries.
func (s *Nodes) block(index uint64) ([]merkle.Hash, error) {
	for i := range s.blocks {
		if s.blocks[i].index == index {
			return s.blocks[i].leaves, nil
		}
	}
	first := chat.Seq(index<<NodeLevel) + 1
	leaves := make([]merkle.Hash, 0, CheckpointEvery)
	var seed Seed
	err := ScanEntries(s.R, s.Prefix, first, first+CheckpointEvery-1, false, func(e *Stored) (bool, error) {
		if e.Seq != first+chat.Seq(len(leaves)) {
			return false, Corrupt(opRow, "a stored entry is missing")
		}
		if err := seed.Follow(e); err != nil {
			return false, err
		}
		leaves = append(leaves, s.hasher.Hash(string(s.Conv), e.Seq, &e.View))
		return true, nil
	})
	if err != nil {
		return nil, err
	}
	s.blocks = append(s.blocks, block{index, leaves})
	return leaves, nil
}
