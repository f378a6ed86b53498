package search

import (
	"cmp"
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Limits on how much the indexer does with one read snapshot of a Raft group's state.
const (
	movedMax    = 256              // conversations that a scan returns
	partEntries = 4 * blockEntries // entries of one conversation
)

// follower holds the state of the index writer. It is used by one goroutine.
type follower struct {
	pace     pace
	split    splitter
	postings []posting
	packer   packer
	value    []byte
	whole    map[shard.GroupID]bool    // the group's history is fully indexed
	kept     map[shard.GroupID]holding // the group's slots at the last purge of slots that had moved away
}

// moved is a conversation with new entries.
type moved struct {
	place reads.Place
	head  chat.Seq
}

// Follow indexes a Raft group's new entries, and then one more range of each conversation's history, most recent first. The result `more`
// reports whether unindexed history remains.
func (x *Index) Follow(ctx context.Context, g shard.GroupID) (more bool, err error) {
	s, err := x.state.Group(g)
	if err != nil {
		return false, err
	}
	if !current(s) {
		if err := s.Drop(); err != nil {
			return false, err
		}
	}
	if err := x.forgetLeft(g, s); err != nil {
		return false, err
	}
	errNewer := x.newer(ctx, g, s)
	more, errOlder := x.older(ctx, g, s)
	return more, cmp.Or(errNewer, errOlder)
}

// newer indexes the changes to a Raft group's conversations since the previous indexing pass. A conversation that fails does
// not hold up the others; it is retried in the next pass.
func (x *Index) newer(ctx context.Context, g shard.GroupID, s *store.GroupState) error {
	after, _ := s.Applied()
	var index uint64
	var list []moved
	var failed error
	for from, more := (reads.Place{}), true; more; {
		list = list[:0]
		more = false
		err := x.work(ctx, g, func(v View) error {
			if index == 0 { // later changes are left for the next pass
				index = v.Index()
				if places, ok := v.ActiveSince(after); ok {
					list, failed = headsOf(v, g, places, after)
					return nil
				}
			}
			if index <= after {
				return nil
			}
			return reads.ScanHeads(v, uint32(g), from, after, func(p reads.Place, head chat.Seq) bool {
				if len(list) == movedMax {
					from, more = p, true
					return false
				}
				list = append(list, moved{p, head})
				return true
			})
		})
		if err != nil {
			return err
		}
		for _, c := range list {
			err := unlessLeft(x.followConversation(ctx, g, s, c))
			if ctx.Err() != nil {
				return ctx.Err()
			}
			failed = cmp.Or(failed, err)
		}
	}
	if index <= after || failed != nil {
		return failed
	}
	return s.Begin().Commit(index, format)
}

// headsOf returns those of the given conversations that have changed after a log index. It continues after one that it cannot read.
func headsOf(v View, g shard.GroupID, places [][16]byte, after uint64) (list []moved, failed error) {
	for _, p := range places {
		h, ok, err := rows.ReadHead(v, rows.PrefixAt(uint32(g), p[:]))
		if ok && err == nil && h.Index > after {
			list = append(list, moved{p, h.Newest.Seq})
		}
		failed = cmp.Or(failed, err)
	}
	return list, failed
}

// work runs fn with a view of a Raft group, and then pauses to limit the indexer's CPU use.
func (x *Index) work(ctx context.Context, g shard.GroupID, fn func(v View) error) error {
	begun := mono.Now()
	if err := x.look(g, fn); err != nil || x.Hurry {
		return err
	}
	return x.pace.pause(ctx, mono.Since(begun), x.Behind)
}

func (x *Index) look(g shard.GroupID, fn func(v View) error) error {
	v, err := x.View(g)
	if err != nil {
		return err
	}
	defer v.Close() //nolint:errcheck // closing a read-only view cannot lose data
	return fn(v)
}

// followConversation indexes a conversation's new entries, and reindexes the blocks whose messages have changed.
func (x *Index) followConversation(ctx context.Context, g shard.GroupID, s *store.GroupState, c moved) error {
	st, err := readStanding(s, g, c.place)
	if st.seen == 0 && c.head > partEntries { // index only the recent entries now; the method `older` indexes the history
		st.seen = (c.head - partEntries) / blockEntries * blockEntries
		st.low, st.high = st.seen, st.seen
		x.whole[g] = false
	}
	u := update{Index: x, standing: st, group: g, place: c.place}
	for more := u.first != 0; more && err == nil; {
		err = u.change(ctx, s, func() (err error) {
			more, err = u.forget()
			return err
		})
	}
	for u.seen < c.head && err == nil {
		err = u.change(ctx, s, func() error { return u.writeNewer(min(c.head, u.seen/blockEntries*blockEntries+partEntries)) })
	}
	return err
}

// older indexes one more range of each conversation whose history is not fully indexed.
func (x *Index) older(ctx context.Context, g shard.GroupID, s *store.GroupState) (more bool, err error) {
	if x.whole[g] {
		return false, nil
	}
	var failed error
	for from, next := (reads.Place{}), true; next; {
		var list []reads.Place
		if list, next, err = unfinished(s, g, from); err != nil {
			return more, err
		}
		for _, p := range list {
			from = p
			u := update{Index: x, group: g, place: p}
			if u.standing, err = readStanding(s, g, p); err == nil {
				err = unlessLeft(u.change(ctx, s, u.writeOlder))
			}
			if ctx.Err() != nil {
				return more, ctx.Err()
			}
			more, failed = more || err == nil && u.low > 0, cmp.Or(failed, err)
		}
	}
	x.whole[g] = !more && failed == nil
	return more, failed
}

// unfinished lists the conversations whose history is not fully indexed. The list starts after the conversation with the key prefix
// `behind`.
func unfinished(s *store.GroupState, g shard.GroupID, behind reads.Place) (list []reads.Place, more bool, err error) {
	v, err := s.View()
	if err != nil {
		return nil, false, err
	}
	defer v.Close() //nolint:errcheck // closing a read-only view cannot lose data
	err = v.Scan(append(standingKey(g, behind), 0), fsm.AppendPrefix(nil, uint32(g), fsm.AreaFeed+1), false, func(k, val []byte) (bool, error) {
		st, err := openStanding(k, val)
		if st.low > 0 {
			list = append(list, reads.Place(k[fsm.GroupBytes+1:]))
		}
		more = len(list) == movedMax
		return !more, err
	})
	return list, more, err
}
