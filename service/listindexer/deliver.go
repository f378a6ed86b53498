package listindexer

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/listindex"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

var deliveryRetry = backoff.Policy{Min: 10 * time.Millisecond, Max: 500 * time.Millisecond, Jitter: true}

// lane holds the updates for the users of one Raft group, so that an unavailable group delays no other.
type lane struct {
	queue   []*update
	running bool
}

// attempt is an update as it was when its delivery began.
type attempt struct {
	*update
	version, index uint64
	gone           bool // its slot has left this Raft group
}

// enqueue adds an update to its lane. The caller must hold g.mu.
func (g *Group) enqueue(u *update) {
	to := shard.Meta // without a map; the first attempt fails, and the update is queued again
	if m := g.x.deps.Router.Map(); m != nil {
		to = m.GroupOf(u.home)
	}
	l := g.lanes[to]
	if l == nil {
		l = new(lane)
		g.lanes[to] = l
		g.queued.Notify()
	}
	l.queue = append(l.queue, u)
}

// dispatch starts a goroutine for each lane that has updates, until ctx is canceled.
func (g *Group) dispatch(ctx context.Context) {
	var lanes sync.WaitGroup
	defer lanes.Wait()
	for {
		select {
		case <-ctx.Done():
			return
		case <-g.queued:
		}
		g.mu.Lock()
		for to, l := range g.lanes {
			if !l.running {
				l.running = true
				lanes.Go(func() { g.drain(ctx, to, l) })
			}
		}
		g.mu.Unlock()
	}
}

// drain delivers the updates of a lane until it is empty.
func (g *Group) drain(ctx context.Context, to shard.GroupID, l *lane) {
	for failures := 0; ; {
		batch := g.take(to, l)
		if len(batch) == 0 {
			return
		}
		err := g.deliver(ctx, to, batch)
		if g.finish(batch, err == nil) {
			failures = 0
			continue
		}
		g.x.deps.Logger.Debug("cannot update list indexes; will retry", "group", g.id, "to", to, "err", err)
		if failures++; !mono.Sleep(ctx, deliveryRetry.Delay(failures)) {
			return
		}
	}
}

// take returns the next updates of a lane, sorted by user, or removes the lane if it has none.
func (g *Group) take(to shard.GroupID, l *lane) []attempt {
	g.mu.Lock()
	defer g.mu.Unlock()
	batch := make([]attempt, min(len(l.queue), listindex.ItemsMax))
	for i := range batch {
		u := l.queue[i]
		batch[i], l.queue[i] = attempt{update: u, version: u.Version, index: u.last}, nil
	}
	l.queue = l.queue[len(batch):]
	if len(batch) == 0 {
		delete(g.lanes, to)
	}
	slices.SortFunc(batch, func(a, b attempt) int { return cmp.Compare(a.User, b.User) })
	return batch
}

func (g *Group) deliver(ctx context.Context, to shard.GroupID, batch []attempt) error {
	index := slices.MaxFunc(batch, func(a, b attempt) int { return cmp.Compare(a.index, b.index) }).index
	if err := g.x.deps.WaitApplied(ctx, g.id, index); err != nil {
		return err
	}
	var c listindex.Update
	err := g.x.deps.Read(g.id, func(r fsm.Reader) (err error) {
		c.Items, err = g.entries(r, batch)
		return err
	})
	if err != nil || len(c.Items) == 0 {
		return err
	}
	if m := g.x.deps.Router.Map(); m == nil || slices.ContainsFunc(batch, func(a attempt) bool { return m.GroupOf(a.home) != to }) {
		return fsm.ErrMoved() // a group that has never taken part in a slot move would accept any user
	}
	res, err := g.x.deps.Router.ProposeTo(ctx, to, c)
	return cmp.Or(err, res.Err("update list index"))
}

// entries returns the current entries for a batch of updates, and marks those whose slots have left.
func (g *Group) entries(r fsm.Reader, batch []attempt) (items []listindex.Item, err error) {
	holding, err := fsm.ReadHolding(r, uint32(g.id))
	for len(batch) > 0 && err == nil {
		user, versions := batch[0].User, make(map[shard.Slot]uint64)
		var slots shard.SlotSet
		for ; len(batch) > 0 && batch[0].User == user; batch = batch[1:] {
			a := &batch[0]
			if a.gone = !holding.Shows(a.slot); !a.gone {
				slots.Add(a.slot)
				versions[a.slot] = max(versions[a.slot], a.version)
			}
		}
		var entries map[shard.Slot]listindex.Entry
		entries, err = reads.ListEntries(r, uint32(g.id), user, &slots)
		for s := range slots.All() {
			e := entries[s]
			e.Slot, e.Version = s, versions[s]
			items = append(items, listindex.Item{User: user, Entry: e})
		}
	}
	return items, err
}

// finish records the outcome of a delivery, and reports whether the lane can continue without a pause.
func (g *Group) finish(batch []attempt, delivered bool) (ok bool) {
	g.mu.Lock()
	defer g.unlockAndRelease()
	ok = delivered
	for _, a := range batch {
		if a.gone && a.goneAt == 0 {
			a.goneAt = mono.Now()
		} else if !a.gone && delivered {
			a.goneAt = 0
		}
		switch {
		case a.gone && a.Version == a.version && (a.Conv == "" || mono.Since(a.goneAt) > promiseLife):
			g.remove(a.update) // the slot's new Raft group has the row, and this one's promises about the slot have ended
		case a.gone || !delivered:
			ok = false
			g.enqueue(a.update)
		case a.Version > a.version:
			a.first = max(a.first, a.index+1)
			g.enqueue(a.update)
		default:
			g.remove(a.update)
			if a.Conv != "" && len(g.settled) < pendingMax { // otherwise the next load delivers it again
				g.settled = append(g.settled, a.Unindexed)
			}
		}
	}
	return ok
}
