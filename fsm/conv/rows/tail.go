package rows

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/invariant"
	"github.com/chatnode/chatnode/merkle"
)

// Tail is the state that is rebuilt from a conversation's most recent entries: the latest entry, the Merkle tree and
// the client IDs since the last checkpoint.
type Tail struct {
	Prefix Prefix
	ConvID chat.ConvID
	HeadInfo
	Tree merkle.Range
	Seed Seed // of the latest entry, unless that ends a run; a [Summary] provides it only if [Seed.InSummary]

	IDState
	SavedMax int64      // the latest timestamp among the client IDs that are not in Recent
	Recent   []RecentID // latest first
	Partial  bool       // Recent is not filled in, because this Tail was built from a [Summary]
}

// RecentID is a client ID that will be saved to the rows at the next checkpoint.
type RecentID struct {
	ID     chat.ClientID
	Sender chat.UserID
	Seq    chat.Seq
}

// LoadTail rebuilds a conversation's [Tail] from its most recent entries. It starts reading at the last checkpoint at or before
// the sequence number `known`. Pass the number of a recent entry as `known`, or 0 to have LoadTail look up the latest entry.
func LoadTail(r fsm.Reader, p *Prefix, conv chat.ConvID, known chat.Seq) (*Tail, error) {
	if known == 0 {
		if err := ScanEntries(r, p, 1, End, true, func(e *Stored) (bool, error) { known = e.Seq; return false, nil }); err != nil {
			return nil, err
		}
	}
	t := &Tail{Prefix: *p, ConvID: conv, IDState: IDState{KeptSeq: 1}}
	var hasher Hasher
	err := ScanEntries(r, p, known-known%CheckpointEvery, End, false, func(e *Stored) (bool, error) {
		t.HeadInfo = e.Head()
		if e.Form != FormPlain {
			cp, err := e.Checkpoint()
			if err == nil {
				t.Tree, _ = merkle.Restore(uint64(e.Seq), append(cp.Peaks, cp.Nodes[len(cp.Nodes)-1])) // its size is checked below
				t.IDState, t.SavedMax, t.Seed, t.Recent = cp.IDState, cp.IDTimeMax, Seed{}, nil
			}
			return true, err
		}
		if e.Seq == 1 {
			t.KeptTime = e.TimeMS
		}
		if err := t.Seed.Follow(e); err != nil {
			return false, err
		}
		t.Tree.Append(hasher.Hash(string(conv), e.Seq, &e.View))
		if !e.ClientID.IsZero() {
			t.Recent = append(t.Recent, e.ID())
		}
		return true, nil
	})
	if err != nil {
		return nil, err
	}
	slices.Reverse(t.Recent)
	if t.Seq == 0 || t.Tree.Size() != uint64(t.Seq) {
		return nil, invariant.Broken("an entry is missing from the conversation's sequence", "conv", conv, "head", t.Seq, "got", t.Tree.Size())
	}
	for i := range t.Recent {
		if ms, ok := t.Recent[i].ID.TimeMS(); ok {
			t.IDTimeMax = max(t.IDTimeMax, ms)
		}
	}
	return t, nil
}
