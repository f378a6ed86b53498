package search

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard"
)

// FirstBlock gives the first block of a conversation that may have texts, as the index knows.
func (x *Index) FirstBlock(g shard.GroupID, p reads.Place) (uint64, error) {
	s, err := x.state.Group(g)
	if err != nil {
		return 0, err
	}
	st, err := readStanding(s, g, p)
	return blockOf(st.first), err
}

// Knows reports whether the index has a word in one of the newest blocks of a conversation.
func (x *Index) Knows(g shard.GroupID, p reads.Place, word string) (bool, error) {
	m, err := compile(Terms{Phrases: []string{word}})
	if err != nil {
		return false, err
	}
	l, free := x.lookup(g)
	defer free()
	st, err := standingOf(l.view, g, p)
	if err != nil {
		return false, err
	}
	w := &walk{at: p, low: st.low, high: st.high, seen: st.seen, looked: st.seen, next: st.seen}
	err = l.look(&searching{matcher: m, index: l, window: windowMax}, w)
	return len(w.found) > 0, err
}

// Renewing calls fn while nobody can read the index.
func (x *Index) Renewing(fn func()) {
	x.mu.Lock()
	defer x.mu.Unlock()
	fn()
}

// Damaged reports whether an error in a search has the index made anew.
func (x *Index) Damaged(err error) bool {
	(&lookup{index: x}).fail(err)
	return x.damaged.Swap(false)
}

// Rebuild schedules a rebuild, as a corrupt row does.
func (x *Index) Rebuild() { x.damaged.Store(true) }

// IgnoresDamage reports whether a report of damage would be dropped.
func (x *Index) IgnoresDamage() bool { return x.anew }

// Pass goes through all groups once.
func (x *Index) Pass(ctx context.Context) { x.pass(ctx) }

// Rows counts the rows that the index has of a conversation.
func (x *Index) Rows(g shard.GroupID, p reads.Place) (n int, err error) {
	l, free := x.lookup(g)
	defer free()
	err = l.view.Scan(fsm.AppendPrefix(nil, uint32(g), fsm.AreaConv), fsm.AppendPrefix(nil, uint32(g), fsm.AreaEnd), false, func(key, _ []byte) (bool, error) {
		if [8]byte(key[fsm.GroupBytes+1:]) == [8]byte(p[:]) { // the rest depends on the segment
			n++
		}
		return true, nil
	})
	return n, err
}

// SegmentEntries is the number of entries whose index rows share a key prefix.
const SegmentEntries = segmentBlocks * blockEntries

// RowsPurgedWith counts the rows in the key range that is purged when a message is deleted or edited.
func (x *Index) RowsPurgedWith(g shard.GroupID, p reads.Place, seq chat.Seq) (n int, err error) {
	l, free := x.lookup(g)
	defer free()
	err = l.view.Scan(partKey(g, p, 0, blockOf(seq)), partKey(g, p, partCount, blockOf(seq)), false, func(_, _ []byte) (bool, error) {
		n++
		return true, nil
	})
	return n, err
}

// Relabel replaces a Raft group's index with an empty one that claims to be up to date in another format.
func (x *Index) Relabel(g shard.GroupID, format uint64) error {
	s, err := x.state.Group(g)
	if err != nil {
		return err
	}
	index, _ := s.Applied()
	if err := s.Drop(); err != nil {
		return err
	}
	return s.Begin().Commit(index, format)
}

// ShortenSlices makes each call of Follow do as little of a backlog as possible.
func (x *Index) ShortenSlices() { x.slice = 0 }

// Collect collects the changes of a Raft group, as the background goroutine of a pass does.
func (x *Index) Collect(g shard.GroupID) error { return x.collect(g) }

// KnowsDeletions reports whether the backlog of a Raft group can wait.
func (x *Index) KnowsDeletions(g shard.GroupID) bool { return x.groups.of(g).knowsDeletions() }
