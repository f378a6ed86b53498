package session_test

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/wire"
)

func overloadedBudget() *cpubudget.Budget {
	b := cpubudget.New(cpubudget.Virtual{Cores: 2, Used: 2, Queued: 1000})
	for b.Delay() < cpubudget.DelayMax {
		time.Sleep(time.Second)
	}
	return b
}

type secondPerRead struct{ *sessiontest.Cluster }

func (b secondPerRead) Read(ctx context.Context, req []byte) ([]byte, error) {
	time.Sleep(time.Second)
	return b.Cluster.Read(ctx, req)
}

func TestOverloadRejectsExcessReadsButNoSend(t *testing.T) {
	for _, overloaded := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c := sessiontest.New(t)
			c.Room(t, "r", "bob")
			deps, want := c.Deps(), 0
			sessiontest.UseBackend(deps, secondPerRead{c})
			const excess = 5
			if overloaded {
				deps.CPU, want = overloadedBudget(), excess
				deps.Shedder = queries.NewShedder(deps.CPU, deps.Backend)
			}
			devices := make([]*sessiontest.Device, 32*runtime.GOMAXPROCS(0)+excess)
			for i := range devices {
				devices[i] = sessiontest.Login(t, sessiontest.Config(), deps, "bob", fmt.Sprint("d", i))
			}
			for i, d := range devices {
				d.Send(`[{"type":"history","ref":1,"conv":"r"},` + sessiontest.SendFrame(2, uint64(i), "r", "x") + "]")
			}
			rejected := 0
			for _, d := range devices {
				if r := d.Answer(1); r.Code == chat.Busy && r.RetryAfterMS > 0 {
					rejected++
				}
				if r := d.Answer(2); r.Type != wire.Ack {
					t.Errorf("a send got %+v", r)
				}
			}
			if rejected != want {
				t.Errorf("%d reads were rejected, want %d", rejected, want)
			}
		})
	}
}

func TestOverloadMergesListUpdates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sessiontest.New(t)
		c.Room(t, "r", "bob")
		deps := c.Deps()
		deps.CPU = overloadedBudget()
		deps.Shedder = queries.NewShedder(deps.CPU, c)
		d := sessiontest.Login(t, sessiontest.Config(), deps, "bob", "phone")
		d.Send(`{"type":"feed","ref":1}`)
		d.Answer(1)
		const messages = 10
		for i := range uint64(messages) {
			c.Say(t, "r", i, "hello")
			time.Sleep(cpubudget.DelayMax / messages)
		}
		time.Sleep(cpubudget.DelayMax)
		updates := slices.DeleteFunc(d.Got(), func(r wire.Reply) bool { return r.Type != wire.FeedType || r.Ref != 0 })
		if n := len(updates); n == 0 || n > 2 || updates[n-1].Feed.Rows[0].Unread != messages {
			t.Errorf("the updates are %+v, want at most two that cover all messages", updates)
		}
	})
}
