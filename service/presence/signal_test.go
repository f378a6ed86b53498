package presence

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

func look(t *testing.T, f *simTracker) wire.Presence {
	t.Helper()
	synctest.Wait()
	return f.Look(t.Context(), "u0", []chat.UserID{"u1"}, nil, false)[0]
}

func TestWithdrawingShowsAtOnce(t *testing.T) {
	for _, state := range []State{wire.StateOffline, wire.StateInvisible} {
		synctest.Test(t, func(t *testing.T) {
			_, f, end := one(t)
			defer end()
			m, reloaded := f.Join("u1", "tab"), f.Join("u1", "tab")
			reloaded.Set(wire.StateIdle)
			for range 4 { // enough changes for a hold
				time.Sleep(5 * time.Second)
				m.Set(wire.StateIdle)
				m.Set(wire.StateOnline)
			}
			reloaded.Leave(false)
			m.Set(state)
			if got := look(t, f); got.State != wire.StateOffline || got.SeenMS == 0 {
				t.Errorf("after %v: %+v, want offline and last seen", state, got)
			}
			m.Set(wire.StateOnline)
			time.Sleep(5 * time.Second)
			if got := look(t, f); got.State != wire.StateOnline {
				t.Errorf("back from %v: %+v, want online", state, got)
			}
		})
	}
}

func TestInvisibleVisitLeavesNoLastSeen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, f, end := one(t)
		defer end()
		m := f.Join("u1", "tab")
		look(t, f)
		m.Set(wire.StateInvisible)
		time.Sleep(5 * time.Second)
		if got := look(t, f); got.State != wire.StateOffline || got.SeenMS != 0 {
			t.Errorf("got %+v, want offline and never seen", got)
		}
	})
}

func TestPollerSignsOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, f, end := one(t)
		defer end()
		f.Poll("u1")()
		time.Sleep(5 * time.Second)
		f.SignedOut("u1")
		if got := look(t, f); got.State != wire.StateOffline {
			t.Errorf("got %+v, want offline", got)
		}
	})
}
