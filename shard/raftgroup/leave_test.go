package raftgroup

import (
	"bytes"
	"errors"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// slowPromises are promises of which one can be held before it is written.
type slowPromises struct {
	Watermarks
	armed      atomic.Bool
	asked, let chan struct{}
}

func (p *slowPromises) SetWatermark(g shard.GroupID, x store.Watermark) error {
	if p.armed.CompareAndSwap(true, false) {
		close(p.asked)
		<-p.let
	}
	return p.Watermarks.SetWatermark(g, x)
}

// TestRemovedWhileItsLogIsCut: a cut promises how far the log has come. When the replica
// is removed at that moment, nothing is left that promises: a new replica of the group
// would be taken for one whose log was lost, and its node would not start any more.
func TestRemovedWhileItsLogIsCut(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, testConfig())
	p := &slowPromises{asked: make(chan struct{}), let: make(chan struct{})}
	c.deps = func(_ *member, d *Deps) { p.Watermarks, d.Watermarks = d.Watermarks, p }
	c.boot(1)
	c.fill(1, 20, "a")
	m := c.nodes[0]
	gr := m.host.group(1)
	p.armed.Store(true)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = gr.compact(everything) // it may find the replica gone
	}()
	<-p.asked
	waits := !gr.life.TryLock() // the removal has to wait for the cut's promise
	if !waits {
		gr.life.Unlock()
	}
	removed := make(chan error, 1)
	go func() { removed <- m.host.Remove(1) }()
	var err error
	if !waits {
		err = <-removed
	}
	close(p.let)
	if waits {
		err = <-removed
	}
	if err != nil {
		t.Fatal(err)
	}
	<-ended
	if left, ok := m.place.Watermark(1); ok {
		t.Errorf("a removed replica promises %+v", left)
	}
	if err := m.host.Start(1); err != nil {
		t.Errorf("a new replica: %v", err)
	}
}

// TestStopDropsWhatWasReceived: a snapshot came in as a whole and Raft ends before it
// swaps it in. Its tables must not stay, for as long as the process runs.
func TestStopDropsWhatWasReceived(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, testConfig())
	c.boot(1)
	c.fill(1, 20, "a")
	req, stream := c.nodes[0].taken(1)
	m := newCluster(t, 1, testConfig()).nodes[0]
	m.start(1)
	tables := func() []string {
		t.Helper()
		names, err := filepath.Glob(filepath.Join(m.dir, "state", "install-*"))
		if err != nil {
			t.Fatal(err)
		}
		return names
	}
	_, err := m.host.group(1).install(t.Context(), offer(req, bytes.NewReader(stream), func() (*raft.InstallSnapshotResponse, error) {
		if len(tables()) == 0 {
			t.Error("what was received is in no table")
		}
		m.host.Stop(1)
		return nil, errStopping
	}))
	if left := tables(); !errors.Is(err, errStopping) || len(left) > 0 {
		t.Errorf("the replica has ended with %v, and these tables stay: %v", err, left)
	}
}
