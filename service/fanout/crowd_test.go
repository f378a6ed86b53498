package fanout

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// hall is a hub in virtual time with a live audience that is too large to be called at once. One
// goroutine writes for all viewers, and needs the same time for each.
type hall struct {
	lonely
	hub     *Hub
	viewers []*seat
	queue   chan *seat
	seq     chat.Seq
	reads   atomic.Int64 // of the log, by the hub or by viewers

	mu     sync.Mutex // guards what follows, and the seats
	cost   time.Duration
	queued int              // the longest queue
	frames map[*byte]string // the different ones that were written
}

const hallSlice = 2 * slicePerProc // as on two processors, whatever this machine has

type seat struct {
	w                *Watch
	cursor           chat.Seq
	calls, delivered int
}

func (h *hall) ReadAfter(context.Context, chat.ConvID, chat.Seq, int) ([]chat.Entry, chat.Seq, error) {
	h.reads.Add(1)
	return nil, 0, nil
}

func newHall(t *testing.T, cost time.Duration) *hall {
	t.Helper()
	const size = 2 * slicesAtOnce * hallSlice
	h := &hall{queue: make(chan *seat, 100*size), cost: cost, frames: make(map[*byte]string)}
	h.hub = NewHub(t.Context(), DefaultConfig(), Deps{Leaders: placed{}, Feeds: func(shard.NodeID) Feed { return placed{} }, Log: h})
	for range size {
		s := new(seat)
		s.w = h.hub.Open("c", true, func() { h.queue <- s })
		h.viewers = append(h.viewers, s)
	}
	top := h.hub.topic("c")
	top.mu.Lock()
	top.audience(true).pace = pace{slice: hallSlice, cost: 5 * time.Microsecond, calledAt: mono.Now()}
	top.mu.Unlock()
	go func() {
		for s := range h.queue {
			time.Sleep(h.write(t, s))
		}
	}()
	t.Cleanup(func() {
		h.hub.Close()
		close(h.queue)
	})
	h.wait(time.Second)
	h.reads.Store(0)
	return h
}

// placed is a leader whose feed takes every conversation, and brings nothing by itself.
type placed struct{ lonely }

func (placed) LeaderOf(chat.ConvID) (shard.NodeID, bool)         { return "n1", true }
func (placed) Attach(_ chat.ConvID, _ Receiver, attached func()) { attached() }
func (placed) Detach(chat.ConvID, Receiver)                      {}

// write serves a viewer as a session does, and gives the time that this takes.
func (h *hall) write(t *testing.T, s *seat) time.Duration {
	t.Helper()
	h.mu.Lock()
	defer h.mu.Unlock()
	h.queued = max(h.queued, len(h.queue)+1)
	s.calls++
	text, last, _ := s.w.Frame(s.cursor, 0, "", 1<<20)
	if text == nil {
		if s.cursor < s.w.Head() {
			h.reads.Add(1) // a session would make its own frame, or ask the log
		}
		return h.cost
	}
	h.frames[&text[0]] = string(text)
	for d := wire.NewDecoder(h.frames[&text[0]]); d.Next(); {
		var r wire.Reply
		if err := d.Reply(&r); err != nil {
			t.Error(err)
		}
		s.delivered += len(r.Entries)
	}
	s.cursor = last
	return h.cost
}

func (h *hall) say(n int) {
	for range n {
		h.seq++
		h.hub.Deliver(&chat.Entry{Seq: h.seq, Type: chat.Message, Conv: "c", Body: chat.Body{Text: fmt.Sprint(h.seq)}})
	}
}

func (h *hall) wait(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (h *hall) behind() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.ContainsFunc(h.viewers, func(s *seat) bool { return s.cursor < h.seq })
}

// reached waits until all have everything, and gives how long that took.
func (h *hall) reached(t *testing.T) time.Duration {
	t.Helper()
	began := time.Now()
	for h.behind() {
		if time.Since(began) > 3*roundMax {
			t.Fatalf("not all viewers have entry %d after %v", h.seq, time.Since(began))
		}
		h.wait(time.Millisecond)
	}
	return time.Since(began)
}

// TestCrowdIsPaced: the writer is never idle during a round, and has at most a slice and a half before it, however fast it is.
func TestCrowdIsPaced(t *testing.T) {
	for _, cost := range []time.Duration{time.Microsecond, 5 * time.Microsecond} {
		synctest.Test(t, func(t *testing.T) {
			h := newHall(t, cost)
			var took time.Duration
			for range 3 { // the first rounds measure
				h.say(1)
				took = h.reached(t)
				h.wait(roundMax)
			}
			if want := cost * time.Duration(len(h.viewers)); took < want*3/4 || took > want*5/4 {
				t.Errorf("at %v for a write a round takes %v, want about %v", cost, took, want)
			}
			if h.queued > hallSlice*3/2 {
				t.Errorf("%d viewers waited for the writer at once, want at most %d", h.queued, hallSlice*3/2)
			}
		})
	}
}

func TestStalledViewersDoNotHoldUpARound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHall(t, 5*time.Microsecond)
		for range 3 * len(h.viewers) {
			h.hub.Open("c", true, func() {})
		}
		h.say(1)
		if took := h.reached(t); took > roundMax+10*time.Millisecond {
			t.Errorf("the round took %v", took)
		}
	})
}

// TestBurstAfterAQuietHour: nothing runs while nothing is said, and nothing has to be fetched again afterwards.
// The hour earns no more than the usual burst.
func TestBurstAfterAQuietHour(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHall(t, 5*time.Microsecond)
		for _, tt := range []struct{ burst, least, most int }{{livePerSec, livePerSec, livePerSec}, {1000, livePerSec, livePerSec + 1}} {
			before := *h.viewers[0]
			h.wait(time.Hour)
			if calls := h.viewers[0].calls - before.calls; calls > 0 || h.hub.topic("c").planned {
				t.Errorf("during the quiet hour a viewer was called %d times, or a round is planned", calls)
			}
			for _, s := range h.viewers {
				s.calls, s.delivered = 0, 0
			}
			clear(h.frames)
			h.say(tt.burst)
			h.reached(t)
			h.wait(roundMax)
			for _, s := range h.viewers {
				if s.delivered < tt.least || s.delivered > tt.most || s.calls > 2 {
					t.Fatalf("of %d entries a viewer got %d in %d writes, want %d to %d in 2", tt.burst, s.delivered, s.calls, tt.least, tt.most)
				}
			}
			if len(h.frames) > 2 || h.reads.Load() > 0 {
				t.Errorf("%d entries took %d different frames and %d reads, want 2 and none", tt.burst, len(h.frames), h.reads.Load())
			}
		}
	})
}

// TestDeletionInACrowd: a message is deleted while a round is under way, and no viewer has to ask the log or loses an entry.
func TestDeletionInACrowd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHall(t, 5*time.Microsecond)
		h.say(1)
		h.reached(t)
		h.wait(roundMax)
		h.say(3)
		h.seq++
		h.hub.Deliver(&chat.Entry{Seq: h.seq, Type: chat.Redact, Conv: "c", Target: 1})
		h.reached(t)
		if s := h.viewers[0]; h.reads.Load() > 0 || s.delivered != int(h.seq) {
			t.Errorf("%d reads; a viewer got %d of %d entries", h.reads.Load(), s.delivered, h.seq)
		}
	})
}

// TestCrowdIsNotWokenForOthers: neither who writes nor a member's mark calls a large audience.
func TestCrowdIsNotWokenForOthers(t *testing.T) {
	h := NewHub(t.Context(), DefaultConfig(), Deps{Leaders: lonely{}, Feeds: func(shard.NodeID) Feed { return nil }, Log: lonely{}})
	defer h.Close()
	crowd, member := 0, 0
	for range typingWatchersMax + 1 {
		h.Open("c", true, func() { crowd++ }).HearTyping(func(chat.UserID) { crowd++ })
	}
	w := h.Open("c", false, func() { member++ })
	w.HearTyping(func(chat.UserID) { member++ })
	w.Marks(0)
	h.Typing("c", "ann")
	h.Marked("c", nil)
	if crowd != 0 || member != 2 {
		t.Errorf("the crowd was called %d times and the member %d, want 0 and 2", crowd, member)
	}
}
