package search

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/lru"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Deps is what an index needs of its node.
type Deps struct {
	Dir     string
	Groups  func() (local, others []shard.GroupID) // conversation groups that have a replica here, and that have none
	View    func(g shard.GroupID) (View, error)
	Reserve *store.Reserve // of the disk
	Within  time.Duration  // deleted texts leave the files of the index
	Hurry   bool           // it makes no pauses
	Logger  *slog.Logger
}

// View is a view of a group.
type View interface {
	reads.FeedView
	Close() error
}

// Index is the index of a node. A nil one has nothing.
type Index struct {
	Deps
	follower
	damaged atomic.Bool // it has to be made anew
	anew    bool        // it was, and has not been complete since: what is damaged may be a message
	stuck   atomic.Bool // it cannot be written any more

	current atomic.Int64 // as mono.Now: what was written until then is indexed
	entries atomic.Int64 // that were indexed since the start

	summaries *lru.Cache[reads.Place, summary]

	mu    sync.RWMutex // held while the state is read, alone while it is replaced
	state *store.State // nil when it cannot be kept
}

// Open opens the index, or begins a new one where there is none that can be read.
func Open(d Deps) *Index {
	x := &Index{Deps: d, summaries: lru.New[reads.Place, summary](summariesBytesMax)}
	x.whole, x.kept = make(map[shard.GroupID]bool), make(map[shard.GroupID]holding)
	x.current.Store(mono.Now())
	x.open()
	return x
}

// The index is small beside the history, and is read far less.
const (
	cacheBytes  = 48 << 20
	bufferBytes = 8 << 20
	tablesMax   = 64
)

func (x *Index) open() {
	try := func() (err error) {
		if err = os.MkdirAll(x.Dir, 0o700); err != nil {
			return err
		}
		x.state, err = store.OpenState(x.Dir, store.StateOptions{
			Logger: x.Logger, OnFatal: x.failed, CacheBytes: cacheBytes, BufferBytes: bufferBytes, TablesMax: tablesMax, Reserve: x.Reserve,
			OnDamage: func() {}, // a damaged table then stops no writes, and the next pass sees it
		})
		return err
	}
	err := try()
	if err != nil {
		x.Logger.Warn("cannot open the search index; rebuilding it", "dir", x.Dir, "err", err)
		if err = os.RemoveAll(x.Dir); err == nil {
			err = try()
		}
	}
	if err != nil {
		x.state = nil
		x.Logger.Error("cannot create the search index; searches will scan messages instead, which is slower", "dir", x.Dir, "err", err)
	}
}

// failed is told of the first failed write. What is there can still be read.
func (x *Index) failed(err error) {
	x.stuck.Store(true)
	x.Logger.Error("cannot write to the search index; indexing is stopped until the node restarts", "dir", x.Dir, "err", err)
}

// Close keeps what is there for the next start.
func (x *Index) Close() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.state == nil {
		return nil
	}
	s := x.state
	x.state = nil
	return s.Close()
}

// lookEvery is the pause between two looks at the groups.
const lookEvery = 2 * time.Second

// Run follows the replicas until ctx ends.
func (x *Index) Run(ctx context.Context) {
	if x == nil {
		return
	}
	for pause := lookEvery; mono.Sleep(ctx, pause); {
		more, ok := x.pass(ctx)
		if !ok {
			return
		}
		pause = lookEvery
		if more {
			pause = 0
		}
	}
}

// pass goes through all groups once. more says that there is work left for another one at once; ok is
// false when the index cannot be written any more.
func (x *Index) pass(ctx context.Context) (more, ok bool) {
	if x.damaged.Swap(false) && !x.anew || x.state != nil && len(x.state.Damaged()) > 0 {
		x.renew()
		x.anew = true
	}
	if x.state == nil || x.stuck.Load() {
		return false, false
	}
	local, others := x.Groups()
	begun, all := mono.Now(), len(local)+len(others) > 0
	for _, g := range others {
		x.note(g, x.drop(g))
	}
	for _, g := range local {
		left, err := x.Follow(ctx, g)
		all = x.note(g, err) && !left && all
		more = more || left
		x.note(g, x.purge(ctx, g))
	}
	if all {
		x.current.Store(begun)
		x.anew = false
	}
	return more, true
}

// Behind is how long ago the index knew everything that the replicas had.
func (x *Index) Behind() time.Duration { return mono.Since(x.current.Load()) }

// Entries is how many entries of conversations were indexed since the start.
func (x *Index) Entries() int64 { return x.entries.Load() }

// purge gets postings of deleted texts out of the files, all that wait at once.
func (x *Index) purge(ctx context.Context, g shard.GroupID) error {
	s, err := x.state.Group(g)
	if err != nil {
		return err
	}
	e := s.Erasures()
	if e.Waiting == 0 || time.Since(e.Oldest) < x.Within/2 {
		return nil
	}
	return s.Purge(ctx, e.Index)
}

// renew begins a new index in place of a damaged one.
func (x *Index) renew() {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.state == nil {
		return
	}
	x.Logger.Warn("the search index is corrupt; rebuilding it", "dir", x.Dir)
	if err := x.state.Close(); err != nil {
		x.Logger.Warn("cannot close the corrupt search index", "err", err)
	}
	if err := os.RemoveAll(x.Dir); err != nil {
		x.Logger.Warn("cannot remove the corrupt search index", "err", err)
	}
	clear(x.whole)
	x.open()
}

// note reports whether a part of the work was done, and writes down why not.
func (x *Index) note(g shard.GroupID, err error) bool {
	if err == nil || errors.Is(err, context.Canceled) {
		return err == nil
	}
	x.judge(err)
	x.Logger.Info("cannot update the search index for a Raft group; will retry", "group", uint32(g), "err", err)
	return false
}

// judge has the index made anew if an error says that it is damaged, and not only that it cannot be read
// now.
func (x *Index) judge(err error) {
	if chat.CodeOf(err) == chat.Corrupt {
		x.damaged.Store(true)
	}
}

// drop forgets a group whose replica has gone.
func (x *Index) drop(g shard.GroupID) error {
	s, err := x.state.Group(g)
	if err != nil {
		return err
	}
	if index, term := s.Applied(); index == 0 && term == 0 {
		return nil
	}
	delete(x.whole, g)
	return s.Drop()
}
