package listindexer

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

const (
	choreEvery = 500 * time.Millisecond
	stepPause  = 100 * time.Millisecond // between two steps of the build, and of making conversations dormant
	restEvery  = time.Minute

	buildAtOnce  = 512    // read state rows per step
	buildLeftMax = 20_000 // the build pauses while this many of its updates are undelivered
)

// run does the group's work until ctx is canceled or the leadership ends.
func (g *Group) run(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	var work sync.WaitGroup
	work.Go(func() { g.dispatch(ctx) })
	work.Go(func() { g.keepLoaded(ctx) })
	work.Go(func() { g.repeat(ctx, choreEvery, g.settle) })
	work.Go(func() { g.repeat(ctx, choreEvery, g.build) })
	work.Go(func() { g.repeat(ctx, min(g.x.cfg.Quiet/4, restEvery), g.rest) })
	select {
	case <-ctx.Done():
	case <-g.over:
	}
	cancel()
	work.Wait()
	g.end()
}

func (g *Group) repeat(ctx context.Context, every time.Duration, job func(context.Context) error) {
	for mono.Sleep(ctx, every) {
		g.failed(ctx, job(ctx))
	}
}

func (g *Group) failed(ctx context.Context, err error) {
	if err == nil || ctx.Err() != nil || !slices.Contains(g.x.deps.Led(), g.id) {
		return
	}
	if g.x.deps.Failed != nil {
		g.x.deps.Failed("list index")
	}
	g.x.deps.Logger.Debug("a step of maintaining the list index failed; will retry", "group", g.id, "err", err)
}

// keepLoaded calls [Group.load] whenever the state in memory is incomplete. Acknowledgments wait for that, so it does nothing else.
func (g *Group) keepLoaded(ctx context.Context) {
	for {
		g.mu.Lock()
		due, full, index, changes := !g.loaded, g.count > pendingMax/2, g.changedAt, g.changes
		g.mu.Unlock()
		var retry <-chan time.Time
		if due {
			retry = time.After(choreEvery)
		}
		if due && !full {
			err := g.x.deps.WaitApplied(ctx, g.id, index)
			if err == nil {
				err = g.x.deps.Read(g.id, func(r fsm.Reader) error { return g.load(r, changes) })
			}
			g.failed(ctx, err)
		}
		select {
		case <-ctx.Done():
			return
		case <-g.wake:
		case <-retry:
		}
	}
}

// settle deletes the rows of the updates that have been delivered.
func (g *Group) settle(ctx context.Context) error {
	for {
		g.mu.Lock()
		items := g.settled[:min(len(g.settled), conv.ListItemsMax)]
		g.mu.Unlock()
		if len(items) == 0 {
			return nil
		}
		if err := g.x.deps.Apply(ctx, g.id, conv.SettleLists{Items: items}); err != nil {
			return err
		}
		g.mu.Lock()
		if g.settled = g.settled[len(items):]; len(g.settled) == 0 {
			g.settled = nil
		}
		g.mu.Unlock()
	}
}

// build starts the current generation of the index in the group's slots, and then indexes the conversations that existed before it. A new
// leader starts that scan again.
func (g *Group) build(ctx context.Context) error {
	m := g.x.deps.Router.Map()
	g.mu.Lock()
	loaded, generation := g.loaded, g.generation
	g.building = g.unbuilt
	slots := g.building
	g.mu.Unlock()
	switch {
	case !loaded || m.ListIndex == 0 || m.SlotSum(g.id) == 0:
		return nil
	case generation < m.ListIndex:
		return g.track(ctx, m)
	case slots == shard.SlotSet{}:
		return nil
	}
	var next []byte
	for more := true; more || g.undelivered() > 0; {
		if more && g.undelivered() < buildLeftMax {
			err := g.x.deps.Read(g.id, func(r fsm.Reader) (err error) {
				next, err = g.scan(r, next, &slots)
				return err
			})
			more = next != nil
			if err != nil {
				return err
			}
		}
		if !mono.Sleep(ctx, stepPause) {
			return nil
		}
	}
	g.mu.Lock()
	slots = g.building
	g.mu.Unlock()
	return g.x.deps.Apply(ctx, g.id, conv.TrackLists{Slots: slots, Generation: generation, Built: true})
}

// track starts a generation, unless the backfill of feature level 2 is still writing the rows from which the index is built.
func (g *Group) track(ctx context.Context, m *shard.Map) error {
	var ready bool
	err := g.x.deps.Read(g.id, func(r fsm.Reader) (err error) {
		ready, err = rows.HasFeeds(r, uint32(g.id))
		return err
	})
	if err != nil || !ready {
		return err
	}
	return g.x.deps.Apply(ctx, g.id, conv.TrackLists{Slots: m.SlotsOf(g.id), Generation: m.ListIndex})
}

func (g *Group) undelivered() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.buildLeft
}

// scan queues the updates for the next read state rows of the given slots.
func (g *Group) scan(r fsm.Reader, from []byte, slots *shard.SlotSet) (next []byte, err error) {
	tracked, err := rows.ReadTracking(r, uint32(g.id))
	if err != nil {
		return nil, err
	}
	var found []*update
	next, err = reads.ScanMemberships(r, uint32(g.id), from, buildAtOnce, func(user []byte, s shard.Slot) {
		if slots.Has(s) {
			found = append(found, &update{Unindexed: rows.Unindexed{User: chat.UserID(user), Version: tracked[s].Version}, slot: s, home: shard.SlotOfBytes(user)})
		}
	})
	g.mu.Lock()
	defer g.mu.Unlock()
	g.buildLeft += len(found)
	for _, u := range found {
		g.enqueue(u)
	}
	return next, err
}

// rest checks the conversations that have been awake for Config.Quiet. A wrong clock changes only how long they stay awake.
func (g *Group) rest(ctx context.Context) error {
	for g.tracks.Load() {
		var c conv.RestLists
		now, quietMS := g.x.deps.Clock.Now().UnixMilli(), g.x.cfg.Quiet.Milliseconds()
		collect := func(a rows.Awake) bool {
			due := len(c.Items) < conv.ListItemsMax && (a.SinceMS <= now-quietMS || fsm.Future(a.SinceMS, now))
			if due {
				c.Items = append(c.Items, a)
			}
			return due
		}
		err := g.x.deps.Read(g.id, func(r fsm.Reader) error {
			return cmp.Or(rows.ScanAwake(r, uint32(g.id), 0, collect), rows.ScanAwake(r, uint32(g.id), now+fsm.FutureMS+1, collect))
		})
		if err == nil && len(c.Items) > 0 {
			err = g.x.deps.Apply(ctx, g.id, c)
		}
		if err != nil || len(c.Items) < conv.ListItemsMax || !mono.Sleep(ctx, stepPause) {
			return err
		}
	}
	return nil
}
