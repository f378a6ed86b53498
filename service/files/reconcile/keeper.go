// Package reconcile makes a node's directory of files agree with the rows of its replicas: it names the uploads that
// messages have taken, fetches what is missing or damaged, and deletes what no row names.
//
// Invariants:
//
//	K1  Nothing is deleted because of rows that may be old. A replica that restarts or is copied anew lacks rows for a
//	    while, so the keeper first waits until it has applied all that its leader had committed.
//	K2  Events only make it faster. Everything is compared at the start, after a snapshot, and daily.
//	K3  A damaged copy is replaced, never just deleted: it may be the last one.
//	K4  An upload that no row names goes when the rows say that its file was erased, or after [UnsentLife].
//	K5  The copies of a slot that moves stay where they are until the move has left the map. It does so when the target's nodes
//	    have fetched them, which they begin as soon as they have the rows.
//	K6  An upload that a message took while its slot moved away goes when all replicas of the new group have stored it.
//	    Any upload of a group that is not here goes when that group says that its file is gone.
package reconcile

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/service/files/quorum"
	"github.com/chatnode/chatnode/shard"
)

// View is a view of a local replica.
type View interface {
	fsm.Reader
	Close() error
}

// Deps is what the keeper needs of the node.
type Deps struct {
	Map     func() *shard.Map                                // nil while none is known
	Holds   func(g shard.GroupID) bool                       // false only if the node has nothing of the group, and should have nothing
	CatchUp func(ctx context.Context, g shard.GroupID) error // returns when the local replica has all that was committed before
	View    func(g shard.GroupID) (View, error)              // with the rows of slots that come or go
	Others  func(g shard.GroupID) []quorum.Replica
	Logger  *slog.Logger

	Replicas func(g shard.GroupID) []quorum.Replica // Others has further nodes

	// Fates asks the leader of a group about at most [reads.FatesMax] files.
	Fates func(ctx context.Context, g shard.GroupID, keys []rows.FileKey) ([]reads.Fate, error)
}

const (
	pause        = 200 * time.Millisecond // between two rounds, in which events gather
	idlePause    = 5 * time.Second        // while nothing happens
	catchUpWait  = 5 * time.Second
	compareEvery = 24 * time.Hour
	sweepEvery   = 10 * time.Minute
	eventsMax    = 100_000 // of one group; beyond them everything is compared

	// UnsentLife is how long an upload is kept after its last byte or claim. No message is under way for that long.
	UnsentLife = 24 * time.Hour
)

// Keeper keeps one directory.
type Keeper struct {
	dir     *files.Dir
	deps    Deps
	changed signal
	wanted  signal
	fetched atomic.Uint64

	mu     sync.Mutex // guards groups and all in them
	groups map[shard.GroupID]*group
}

// group is what the keeper knows of one replica.
type group struct {
	events   fileSet
	resets   int     // how often its rows were replaced
	compared int     // resets+1 at the last comparison, 0 for none
	at       int64   // of that comparison, as mono.Now
	placing  placing // at that comparison, or when it was cleared
	cleared  bool    // it has left this node, and its files are gone
	missing  map[files.Key]*wanted
}

// fileSet has the files that are to be looked at.
type fileSet map[rows.FileKey]struct{}

// signal wakes one goroutine, and remembers one wake-up.
type signal chan struct{}

func (s signal) send() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// wait reports false when ctx has ended.
func (s signal) wait(ctx context.Context, most time.Duration) bool {
	select {
	case <-s:
	case <-time.After(most):
	case <-ctx.Done():
	}
	return mono.Sleep(ctx, pause)
}

// New makes a keeper; [Keeper.Run] does its work.
func New(dir *files.Dir, deps Deps) *Keeper {
	return &Keeper{dir: dir, deps: deps, changed: make(signal, 1), wanted: make(signal, 1), groups: map[shard.GroupID]*group{}}
}

// with runs fn on a group under the lock.
func (k *Keeper) with(g shard.GroupID, fn func(*group)) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.groups[g] == nil {
		k.groups[g] = &group{events: fileSet{}, missing: map[files.Key]*wanted{}}
	}
	fn(k.groups[g])
}

func (g *group) add(key rows.FileKey) {
	if len(g.events) >= eventsMax {
		g.events = fileSet{}
		g.resets++
	}
	g.events[key] = struct{}{}
}

// look has a file looked at in the next round.
func (k *Keeper) look(g shard.GroupID, key rows.FileKey) {
	k.with(g, func(g *group) { g.add(key) })
	k.changed.send()
}

// Watcher returns what the machine of a group tells of its files.
func (k *Keeper) Watcher(g shard.GroupID) conv.FileWatcher { return watcher{k, g} }

type watcher struct {
	k *Keeper
	g shard.GroupID
}

// FileChanged implements [conv.FileWatcher].
func (w watcher) FileChanged(key rows.FileKey) { w.k.look(w.g, key) }

// RowsReplaced implements [conv.FileWatcher].
func (w watcher) RowsReplaced() {
	w.k.with(w.g, func(g *group) { g.resets++ })
	w.k.changed.send()
}

// Wake tells the keeper that the map has changed.
func (k *Keeper) Wake() { k.changed.send() }

// Status says what a replica lacks.
type Status struct {
	Unknown bool // its rows have not been compared with the directory yet
	Missing int  // copies that it has to fetch
	Lost    int  // copies that no replica has
}

// Status tells of one group.
func (k *Keeper) Status(id shard.GroupID) (s Status) {
	m := k.deps.Map()
	if m == nil || fsm.Level(m.Level) < fsm.Level3 || id == shard.Meta {
		return s
	}
	k.with(id, func(g *group) {
		s.Unknown = g.compared != g.resets+1 || g.placing != placingOf(m, id)
		for _, w := range g.missing {
			if w.lost {
				s.Lost++
			}
		}
		s.Missing = len(g.missing) - s.Lost
	})
	return s
}

// Fetched counts the copies that were fetched from other nodes.
func (k *Keeper) Fetched() uint64 { return k.fetched.Load() }

// Run works until ctx ends.
func (k *Keeper) Run(ctx context.Context) {
	var helpers sync.WaitGroup
	defer helpers.Wait()
	helpers.Go(func() { k.fetchAll(ctx) })
	helpers.Go(func() { k.scrubAll(ctx) })
	helpers.Go(func() { k.dropLeftBehind(ctx) })
	helpers.Go(func() { k.dropGoneElsewhere(ctx) })
	swept := mono.Now() - int64(sweepEvery)
	for more := true; more; more = k.changed.wait(ctx, idlePause) {
		m := k.deps.Map()
		if m == nil || fsm.Level(m.Level) < fsm.Level3 {
			continue
		}
		if mono.Since(swept) >= sweepEvery {
			swept = mono.Now()
			k.sweep(m)
		}
		var groups sync.WaitGroup // side by side: one without a leader must not hold up the others
		for _, g := range m.ConvGroups() {
			groups.Go(func() {
				if err := k.round(ctx, m, g); err != nil && ctx.Err() == nil {
					k.deps.Logger.Debug("cannot reconcile the attachments of a Raft group; will retry", "group", g, "err", err)
					k.changed.send()
				}
			})
		}
		groups.Wait()
	}
}

// report logs a failure of the disk. The work goes on with other files, and the daily comparison tries again.
func (k *Keeper) report(err error) {
	if err != nil {
		k.deps.Logger.Error("cannot rename or delete an attachment on disk", "err", err)
	}
}
