package search

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/tuning/memlimit"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Limits on how much the indexer does with one read snapshot of a Raft group's state.
const (
	movedMax    = 256              // conversations that a scan returns
	scannedMax  = 64 << 10         // conversations that a scan examines
	partEntries = 2 * blockEntries // entries of one conversation
)

// backlogSlice limits how long one pass works on a Raft group's backlog. Rebuilding a large index takes many hours, during which deletions
// must still be indexed and purged. With many groups or a short deadline, the limit is lower.
const backlogSlice = time.Minute

// progress is the indexing state of a Raft group that is kept in memory. Losing it costs a scan of the group's conversations.
type progress struct {
	changes changes

	// The changes in the log entries up to `covered`, and those in (since, taken], are indexed, except for the conversations in `retry`.
	// A scan closes the gap between the two ranges.
	covered, since, taken uint64
	retry                 []reads.Place
	scan                  *headScan // nil unless a scan is in progress
	harmless              bool      // the gap hides no deletion of indexed text, because the index was empty before or slots have only moved

	unfinished atomic.Bool  // the next round through the unindexed history may find some
	round      *reads.Place // the position of the current round; nil between rounds
	rounds     int          // since the history was last fully indexed

	kept holding // the group's slots at the last purge of slots that had moved away
}

// knowsDeletions reports whether the indexer has seen all deletions of indexed text up to `taken`.
func (p *progress) knowsDeletions() bool { return p.covered == p.taken || p.harmless }

// headScan is a search through all conversations for those that have changed up to a log index.
type headScan struct {
	from  reads.Place
	index uint64

	skipped atomic.Bool // for lack of disk space, it has left out conversations that were never indexed
}

// progresses has the progress of each Raft group. Only [progress.changes] may be used outside the goroutine of the indexing pass.
type progresses struct{ sync.Map }

func (all *progresses) of(g shard.GroupID) *progress {
	value, _ := all.Load(g)
	p, _ := value.(*progress)
	return p
}

// moved is a conversation with new entries.
type moved struct {
	place   reads.Place
	head    chat.Seq
	trimmed bool // retention or the conversation's deletion may have removed its oldest messages
	scanned bool // it was found by a [headScan]
}

func movedOf(p reads.Place, h *rows.Head) moved {
	return moved{place: p, head: h.Newest.Seq, trimmed: h.Trimmed > 0 || h.Card.Kind == 0}
}

// Follow indexes a Raft group's new entries, and then a part of its backlog, most recent first. The result `more` reports whether a
// backlog remains.
func (x *Index) Follow(ctx context.Context, g shard.GroupID) (more bool, err error) {
	s, err := x.state.Group(g)
	if err != nil {
		return false, err
	}
	p, fresh := x.groups.of(g), !current(s)
	if fresh {
		if err := s.Drop(); err != nil {
			return false, err
		}
		if err := s.Begin().Commit(0, format); err != nil {
			return false, err
		}
	}
	if p == nil || fresh {
		index, _ := s.Applied()
		p = &progress{changes: changes{from: index, to: index}, covered: index, since: index, taken: index, harmless: fresh}
		p.unfinished.Store(true)
		x.groups.Store(g, p)
	}
	f := following{Index: x, progress: p, group: g, state: s}
	if err := f.forgetLeft(); err != nil {
		return false, err
	}
	if err := f.newer(ctx); err != nil {
		x.groups.Delete(g)
		return false, cmp.Or(f.failed, err)
	}
	if p.covered < p.taken {
		return true, f.failed
	}
	more, err = f.older(ctx)
	return more, cmp.Or(f.failed, err)
}

// following is one call of [Index.Follow].
type following struct {
	*Index
	*progress
	group  shard.GroupID
	state  *store.GroupState
	failed error // the first error of a conversation
}

// newer indexes the changes to a Raft group's conversations since the previous indexing pass. A conversation that fails does
// not hold up the others; it is retried in the next pass. After an error, the group's progress is invalid.
func (f *following) newer(ctx context.Context) error {
	if err := f.collect(f.group); err != nil {
		return err
	}
	places, from, to, lost := f.changes.take(f.retry)
	if from > f.taken { // some changes are unknown
		f.since, f.harmless = from, f.harmless && f.taken == 0 || !lost && f.knowsDeletions()
	}
	f.taken, f.retry = to, nil
	for some := range slices.Chunk(places, movedMax) {
		f.keepingUp.Store(true)
		err := f.followListed(ctx, func(v View) ([]moved, error) { return f.headsOf(v, some), nil })
		f.keepingUp.Store(false)
		if err != nil {
			return err
		}
	}
	if f.covered < f.since {
		if err := f.scanHeads(ctx); err != nil {
			return err
		}
	}
	if f.covered >= f.since {
		f.covered, f.harmless = f.taken, false
	}
	if stored, _ := f.state.Applied(); stored == f.covered || len(f.retry) > 0 {
		return nil
	}
	return f.state.Begin().Commit(f.covered, format)
}

// headsOf returns those of the given conversations that have changed since the stored log index.
func (f *following) headsOf(v View, places []reads.Place) (list []moved) {
	after, _ := f.state.Applied()
	for _, p := range places {
		h, ok, err := rows.ReadHead(v, rows.PrefixAt(uint32(f.group), p[:]))
		if ok && err == nil && h.Index > after {
			list = append(list, movedOf(p, &h))
		}
		f.retryIf(p, err)
	}
	return list
}

func (f *following) retryIf(p reads.Place, err error) {
	if err != nil {
		f.retry, f.failed = append(f.retry, p), cmp.Or(f.failed, err)
	}
}

// scanHeads starts or continues the scan for conversations whose changes were not collected.
func (f *following) scanHeads(ctx context.Context) error {
	if f.scan == nil {
		f.scan = &headScan{index: f.taken}
	}
	for began := mono.Now(); ; {
		if f.harmless && f.lacksRoom() {
			return nil
		}
		more, scanned := false, 0
		err := f.followListed(ctx, func(v View) (list []moved, err error) {
			err = rows.ScanHeads(v, uint32(f.group), f.scan.from[:], func(p []byte, h rows.Head) bool {
				scanned++
				if more = len(list) == movedMax || scanned > scannedMax; more {
					f.scan.from = reads.Place(p)
				} else if h.Index > f.covered {
					c := movedOf(reads.Place(p), &h)
					c.scanned = true
					list = append(list, c)
				}
				return !more
			})
			return list, err
		})
		if err == nil && !more {
			f.endScan()
		}
		if err != nil || !more || mono.Since(began) >= f.slice {
			return err
		}
	}
}

// endScan closes the gap. If the scan has skipped conversations, another one must follow, but that can wait.
func (f *following) endScan() {
	if f.scan.skipped.Load() {
		f.harmless = f.harmless || f.since <= f.scan.index
	} else {
		f.covered = f.scan.index
	}
	f.scan = nil
}

// followListed indexes the conversations that the function `find` returns.
func (f *following) followListed(ctx context.Context, find func(View) ([]moved, error)) error {
	var list []moved
	err := f.workers[0].work(ctx, f.group, func(v View) (err error) {
		list, err = find(v)
		return err
	})
	if err != nil {
		return err
	}
	errs := make([]error, len(list))
	f.each(ctx, len(list), func(w *worker, i int) { errs[i] = unlessLeft(f.followConversation(ctx, w, list[i])) })
	for i, err := range errs {
		f.retryIf(list[i].place, err)
	}
	if len(f.retry) > memlimit.Scale(changesMax) {
		return f.failed
	}
	return ctx.Err()
}

// followConversation indexes a conversation's new entries, and reindexes the blocks whose messages have changed.
func (f *following) followConversation(ctx context.Context, w *worker, c moved) error {
	u, err := f.beginUpdate(w, c.place)
	if isBacklog := err == nil && c.scanned && u.seen == 0; isBacklog && f.lacksRoom() {
		f.scan.skipped.Store(true)
		return nil
	}
	if u.seen == 0 && c.head > partEntries { // index only the recent entries now; the method `older` indexes the history
		u.seen = (c.head - partEntries) / blockEntries * blockEntries
		u.low, u.high = u.seen, u.seen
		f.unfinished.Store(true)
	}
	for more := c.trimmed && u.first != 0; more && err == nil; {
		err = u.change(ctx, func() (err error) {
			more, err = u.forget()
			return err
		})
	}
	for u.seen < c.head && err == nil {
		err = u.change(ctx, func() error { return u.writeNewer(min(c.head, u.seen/blockEntries*blockEntries+partEntries)) })
	}
	return err
}

func (f *following) beginUpdate(w *worker, p reads.Place) (update, error) {
	st, err := readStanding(f.state, f.group, p)
	return update{worker: w, standing: st, group: f.group, state: f.state, place: p}, err
}

// older starts or continues a round through the conversations whose history is not fully indexed. Each round reads the progress of all
// conversations, so it indexes twice as much of each as the previous one.
func (f *following) older(ctx context.Context) (more bool, failed error) {
	if f.round == nil {
		if !f.unfinished.Swap(false) {
			f.rounds = 0
			return false, nil
		}
		f.round = new(reads.Place)
	}
	for began := mono.Now(); ; {
		if f.lacksRoom() {
			return true, failed
		}
		list, next, err := listUnfinished(f.state, f.group, *f.round)
		if err != nil {
			return false, err
		}
		errs, left := make([]error, len(list)), make([]bool, len(list))
		f.each(ctx, len(list), func(w *worker, i int) {
			u, err := f.beginUpdate(w, list[i])
			for n := 0; err == nil && u.low > 0 && n < 1<<min(f.rounds, 20) && (n == 0 || mono.Since(began) < f.slice); n++ {
				if f.lacksRoom() {
					break
				}
				err = u.change(ctx, u.writeOlder)
			}
			errs[i], left[i] = unlessLeft(err), err == nil && u.low > 0
		})
		if ctx.Err() != nil {
			return false, ctx.Err()
		}
		more, failed = more || slices.Contains(left, true), cmp.Or(failed, cmp.Or(errs...))
		if more || failed != nil {
			f.unfinished.Store(true)
		}
		if !next {
			f.round, f.rounds = nil, f.rounds+1
			break
		}
		*f.round = list[len(list)-1]
		if mono.Since(began) >= f.slice {
			return true, failed
		}
	}
	return more || failed == nil && f.unfinished.Load(), failed
}

// listUnfinished lists the conversations whose history is not fully indexed. The list starts after the conversation with the key prefix
// `behind`.
func listUnfinished(s *store.GroupState, g shard.GroupID, behind reads.Place) (list []reads.Place, more bool, err error) {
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
