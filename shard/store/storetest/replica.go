package storetest

import (
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Replica is a state machine on a real store in memory, for tests of background jobs. It is safe for concurrent use.
type Replica struct {
	Reads atomic.Int64 // rows that its views have looked up or scanned

	tb    testing.TB
	state *store.GroupState
	mu    sync.Mutex // guards log
	log   fsmtest.Log
}

// NewReplica returns an empty replica that lasts until the test ends.
func NewReplica(tb testing.TB, g shard.GroupID, parts ...fsm.Part) *Replica {
	tb.Helper()
	s, err := store.OpenState("state", store.StateOptions{FS: vfs.NewMem(), CacheBytes: 1 << 20})
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = s.Close() }) // nothing is kept
	state, err := s.Group(g)
	if err != nil {
		tb.Fatal(err)
	}
	return &Replica{tb: tb, state: state, log: fsmtest.Log{Machine: fsm.New(uint32(g), parts...)}}
}

// Apply applies a command at the time ms.
func (r *Replica) Apply(ms int64, c fsm.Command) (fsm.Result, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	b := r.state.Begin()
	defer b.Close()
	r.log.Store = b
	res, err := r.log.Apply(ms, c)
	if err != nil {
		return fsm.Result{}, err
	}
	return res[0], b.Commit(r.log.Index, 1)
}

// Must is like [Replica.Apply], but fails the test unless the command is accepted.
func (r *Replica) Must(ms int64, c fsm.Command) fsm.Result {
	r.tb.Helper()
	res, err := r.Apply(ms, c)
	if err != nil || res.Refused() {
		r.tb.Fatalf("Apply(%+v) = %+v, %v", c, res, err)
	}
	return res
}

// View opens a view, which the caller must close.
func (r *Replica) View() CountedView {
	r.tb.Helper()
	v, err := r.state.View()
	if err != nil {
		r.tb.Fatal(err)
	}
	return CountedView{v, &r.Reads}
}

// CountedView counts the rows that are read from a view.
type CountedView struct {
	*store.View
	Reads *atomic.Int64
}

// Get implements [fsm.Reader].
func (v CountedView) Get(key []byte) ([]byte, bool, error) {
	v.Reads.Add(1)
	return v.View.Get(key)
}

// Scan implements [fsm.Reader].
func (v CountedView) Scan(lower, upper []byte, reverse bool, fn func(k, v []byte) (bool, error)) error {
	return v.View.Scan(lower, upper, reverse, func(key, val []byte) (bool, error) {
		v.Reads.Add(1)
		return fn(key, val)
	})
}
