package calls

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/session/sessiontest"
)

// A server with two calls drains over an hour. It hands one over at once. The other stays when the drain is canceled, until the next one.
func TestDrainHandsCallsOverOneByOne(t *testing.T) {
	c := sessiontest.New(t)
	deps := c.Deps()
	s, err := New(Config{Listen: "127.0.0.1:0"}, Deps{
		Backend: c, Sender: deps.Sender, Subscriptions: deps.Subscriptions, Logger: deps.Logger, Self: rows.CallHost{Node: "n1", URL: "http://127.0.0.1:1"},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close(t.Context()) }()
	for _, id := range []chat.ConvID{"r", "s"} {
		c.Room(t, id, "bob")
		joinCall(t, s, "ann", Join{Conv: id, ID: sessiontest.ID(1)})
	}
	wait.True(t, "two calls", func() bool { return s.Stats().Calls == 2 })

	ctx, cancel := context.WithCancel(t.Context())
	var draining sync.WaitGroup
	draining.Go(func() { s.Drain(ctx, time.Hour) })
	wait.True(t, "a call is handed over", func() bool { return s.Stats().Calls < 2 })
	cancel()
	draining.Wait()
	if calls := s.Stats().Calls; calls != 1 {
		t.Errorf("%d calls remain, want 1", calls)
	}
	s.Drain(t.Context(), 0)
	wait.True(t, "the other call is handed over", func() bool { return s.Stats().Calls == 0 })
}
