package search

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/tuning/memlimit"
	"github.com/chatnode/chatnode/shard"
)

const (
	collectEvery = time.Second
	changesMax   = 1 << 20 // conversations of one Raft group that wait to be indexed; beyond that, a scan finds them
)

// changes collects the conversations of a Raft group that have changed. A replica remembers only the latest few thousand, and a busy
// group changes more than that during one indexing pass. Every pass would then have to scan all conversations.
type changes struct {
	mu       sync.Mutex // guards the fields below
	from, to uint64     // places has every conversation that changed in the log entries (from, to]
	lost     bool       // places also lacks conversations that were written before `from`, and not only those that a slot move has brought
	places   map[reads.Place]struct{}
}

// collect adds the changes that a view reports.
func (c *changes) collect(v View) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if v.Index() <= c.to {
		return
	}
	places, ok := v.ActiveSince(c.to)
	if !ok {
		c.from = v.Index()
		places, ok = v.WrittenSince(c.to)
	}
	c.to = v.Index()
	if !ok || len(c.places) > memlimit.Scale(changesMax) {
		c.from, c.places, c.lost = c.to, nil, true
		return
	}
	if c.places == nil {
		c.places = make(map[reads.Place]struct{}, len(places))
	}
	for _, p := range places {
		c.places[p] = struct{}{}
	}
}

// take returns the collected conversations together with `also`, in key order, and forgets them.
func (c *changes) take(also []reads.Place) (places []reads.Place, from, to uint64, lost bool) {
	c.mu.Lock()
	set, from, to, lost := c.places, c.from, c.to, c.lost
	c.from, c.places, c.lost = c.to, nil, false
	c.mu.Unlock()
	places = slices.AppendSeq(also, maps.Keys(set))
	slices.SortFunc(places, func(a, b reads.Place) int { return bytes.Compare(a[:], b[:]) })
	return slices.Compact(places), from, to, lost
}

func (x *Index) collect(g shard.GroupID) error {
	return x.look(g, func(v View) error {
		if p := x.groups.of(g); p != nil {
			p.changes.collect(v)
		}
		return nil
	})
}

func (x *Index) collectAll(groups []shard.GroupID) {
	for _, g := range groups {
		_ = x.collect(g) // the pass reports a replica that cannot be read
	}
}

// keepCollecting collects the changes of the Raft groups in the background, until stop is called.
func (x *Index) keepCollecting(ctx context.Context, groups []shard.GroupID) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var collecting sync.WaitGroup
	collecting.Go(func() {
		for mono.Sleep(ctx, collectEvery) {
			x.collectAll(groups)
		}
	})
	return func() {
		cancel()
		collecting.Wait()
	}
}
