package usersearch

import (
	"context"
	"sync"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// visibleWait is the wait for a reported change to become visible. It grows because a halted replica never commits its last changes.
var visibleWait = backoff.Policy{Min: time.Millisecond, Max: time.Second}

// View is a snapshot of a Raft group's rows that reports its applied log index.
type View interface {
	fsm.View
	Index() uint64
}

// Run applies changes to the existing indexes and merges their segments, until ctx is canceled. The function open returns a view of a
// local replica. A search applies any changes that are left, so Run affects only its speed.
func (d *Directory) Run(ctx context.Context, open func(shard.GroupID) (View, error)) {
	var merging sync.WaitGroup
	defer merging.Wait()
	merging.Go(func() { // separately, because a merge of all segments can take seconds
		for {
			select {
			case <-ctx.Done():
				return
			case <-d.mergeDue:
				d.merge()
			}
		}
	})
	var retry <-chan time.Time
	for attempts := 0; ; attempts++ {
		select {
		case <-ctx.Done():
			return
		case <-d.changed:
			attempts = 0
			mono.Sleep(ctx, visibleWait.Min)
		case <-retry:
		}
		retry = nil
		if pending := d.refresh(open); pending {
			retry = time.After(visibleWait.Delay(attempts + 1))
		}
	}
}

// refresh updates all indexes, and reports whether any has changes that are not visible yet.
func (d *Directory) refresh(open func(shard.GroupID) (View, error)) (pending bool) {
	for _, g := range d.all() {
		pending = g.refresh(open) || pending
	}
	return pending
}

func (g *group) refresh(open func(shard.GroupID) (View, error)) (pending bool) {
	g.mu.Lock()
	resumes, idle := g.resumes, g.size < 0 || len(g.changed) == 0
	g.mu.Unlock()
	if resumes == 0 && idle {
		return false
	}
	v, err := open(shard.GroupID(g.id))
	if err != nil {
		return false // the replica was stopped or removed
	}
	defer v.Close() //nolint:errcheck // closing a read-only view cannot lose data
	g.searching.Lock()
	defer g.searching.Unlock()

	g.mu.Lock()
	if resumes > 0 && g.resumes == resumes { // this view has the new rows, so the next change need not discard an index that is as recent
		g.lost, g.resumes = max(g.lost, v.Index()), 0
	}
	g.mu.Unlock()
	if places, all := g.takeChanges(v.Index()); all || g.load(v, places) != nil {
		g.setIndex(nil) // the next search builds it, or reports the error
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.changed) > 0
}

func (d *Directory) merge() {
	for _, g := range d.all() {
		g.searching.Lock()
		x := g.index
		g.searching.Unlock()
		if x != nil {
			x.entries.Merge(&g.searching)
		}
	}
}
