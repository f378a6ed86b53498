package fanout

import (
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// viewer takes entries as a session does: when it was called, and then all that there are.
type viewer struct {
	t        *testing.T
	w        *Watch
	name     string
	live     bool
	called   atomic.Bool
	cursor   chat.Seq
	frames   int
	shared   int
	missed   int // entries skipped
	messages int
}

// take takes one frame.
func (v *viewer) take() {
	v.called.Store(false)
	if v.live {
		if to, ok := v.w.Skip(v.cursor, 0, ""); !ok {
			v.t.Errorf("%s asks the log", v.name)
		} else if to == v.cursor && v.w.Head() == to {
			return
		}
	}
	text, last, more := v.w.Frame(v.cursor, 0, "", 2<<10)
	if text != nil {
		v.shared++
	} else {
		text, last, more = v.own()
	}
	if text == nil {
		return
	}
	v.frames++
	before := v.cursor
	for d := wire.NewDecoder(string(text)); d.Next(); {
		var r wire.Reply
		if err := d.Reply(&r); err != nil {
			v.t.Fatalf("%s got %q: %v", v.name, text, err)
		}
		if r.Type == wire.Skip {
			if r.From != v.cursor+1 || r.To < r.From || !v.live {
				v.t.Errorf("%s is behind %d, and %d to %d are skipped", v.name, v.cursor, r.From, r.To)
			}
			v.missed += int(r.To - v.cursor)
			v.cursor = r.To
		}
		for _, e := range r.Entries {
			if e.Seq != v.cursor+1 {
				v.t.Errorf("%s is behind %d and got %d", v.name, v.cursor, e.Seq)
			}
			v.cursor = e.Seq
			if e.Type == chat.Message {
				v.messages++
			}
		}
	}
	if v.cursor != last {
		v.t.Errorf("%s: the frame behind %d goes to %d, not %d", v.name, before, v.cursor, last)
	}
	if more {
		v.called.Store(true)
	}
}

// own makes a frame for this viewer alone.
func (v *viewer) own() (text []byte, last chat.Seq, more bool) {
	var out wire.Frames
	from, _ := v.w.Skip(v.cursor, 0, "")
	if from > v.cursor {
		out.Commit(wire.AppendReply(out.Begin(), &wire.Reply{Type: wire.Skip, Conv: "c", From: v.cursor + 1, To: from}))
	}
	head := v.w.Head()
	buf, last, _, ok := v.w.Append(wire.OpenEntries(out.Begin(), "c", head), from, 0, "", 2<<10)
	if !ok {
		v.t.Errorf("%s: the tail does not reach back to %d", v.name, from)
	}
	if last > from {
		out.Commit(wire.CloseEntries(buf))
	}
	return out.Bytes(), last, last < head
}

// TestRounds lets entries come in bursts to few and to many, who take them sooner or later.
// Whoever takes what he is called for has everything in the end, or is told what he misses.
func TestRounds(t *testing.T) {
	for _, watchers := range []int{3, roundsFrom + 10, 500} {
		seed := rand.Uint64()
		t.Run(fmt.Sprintf("watchers=%d/seed=%d", watchers, seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { testRounds(t, watchers, rand.New(rand.NewPCG(seed, 1))) })
		})
	}
}

func testRounds(t *testing.T, watchers int, rnd *rand.Rand) {
	t.Helper()
	h := NewHub(t.Context(), DefaultConfig(), Deps{Leaders: lonely{}, Feeds: func(shard.NodeID) Feed { return nil }, Log: lonely{}})
	defer h.Close()
	all := make([]*viewer, 2*watchers)
	for i := range all {
		v := &viewer{t: t, name: fmt.Sprint("viewer ", i), live: i%2 == 1}
		v.w = h.Open("c", v.live, func() { v.called.Store(true) })
		all[i] = v
	}
	seq := chat.Seq(0)
	for range 200 {
		for range rnd.IntN(8) {
			seq++
			typ := []chat.EntryType{chat.Message, chat.MemberAdded, chat.MemberAdded}[rnd.IntN(3)]
			h.Deliver(&chat.Entry{Seq: seq, Type: typ, Conv: "c", Body: chat.Body{Text: fmt.Sprint(seq)}})
		}
		for range rnd.IntN(2 * len(all)) {
			if v := all[rnd.IntN(len(all))]; v.called.Load() {
				v.take()
			}
		}
		time.Sleep(time.Duration(rnd.IntN(60)) * time.Millisecond)
		synctest.Wait()
	}
	time.Sleep(2 * roundMax)
	synctest.Wait()
	frames, shared, missed := 0, 0, 0
	for _, v := range all {
		for v.called.Load() {
			v.take()
		}
		if v.cursor != seq {
			t.Errorf("%s (live %v) has the entries up to %d, want %d", v.name, v.live, v.cursor, seq)
		}
		frames, shared, missed = frames+v.frames, shared+v.shared, missed+v.missed
		v.w.Close()
	}
	if many := watchers >= roundsFrom; many != (shared > frames/2) || many && missed == 0 {
		t.Errorf("of %d frames %d are shared, and %d entries are skipped", frames, shared, missed)
	}
}
