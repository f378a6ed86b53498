package fanout

import (
	"context"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// lonely is a node that knows no leader.
type lonely struct{}

func (lonely) LeaderOf(chat.ConvID) (shard.NodeID, bool) { return "", false }
func (lonely) Watch(func()) (stop func())                { return func() {} }
func (lonely) ReadAfter(context.Context, chat.ConvID, chat.Seq, int) ([]chat.Entry, chat.Seq, error) {
	return nil, 0, nil
}

// TestCrowdComesAndGoes: that a watcher comes or goes costs the same, however many
// there are of its conversation, and all that are there hear of an entry.
func TestCrowdComesAndGoes(t *testing.T) { synctest.Test(t, crowdComesAndGoes) }

func crowdComesAndGoes(t *testing.T) {
	t.Helper()
	const crowd, bytesEach = 4000, 1024
	h := NewHub(t.Context(), DefaultConfig(), Deps{Leaders: lonely{}, Feeds: func(shard.NodeID) Feed { return nil }, Log: lonely{}})
	defer h.Close()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	var heard atomic.Int64
	watches := make([]*Watch, 0, crowd)
	for range crowd {
		watches = append(watches, h.Open("c", false, func() { heard.Add(1) }))
	}
	tell := func(seq chat.Seq, want int64) {
		t.Helper()
		heard.Store(0)
		h.Deliver(&chat.Entry{Seq: seq, Type: chat.Message, Conv: "c"})
		time.Sleep(2 * roundMax)
		synctest.Wait()
		if heard.Load() != want {
			t.Errorf("%d heard of entry %d, want %d", heard.Load(), seq, want)
		}
	}
	tell(1, crowd)
	for _, w := range watches[:crowd/2] {
		w.Close()
	}
	tell(2, crowd/2)
	runtime.ReadMemStats(&after)
	if each := (after.TotalAlloc - before.TotalAlloc) / crowd; each > bytesEach {
		t.Errorf("a watcher cost %d bytes of memory on its way, want at most %d", each, bytesEach)
	}
	for _, w := range watches[crowd/2:] {
		w.Close()
	}
	if n := h.Len(); n != 0 {
		t.Errorf("%d conversations are open", n)
	}
}
