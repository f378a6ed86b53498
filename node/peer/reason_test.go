package peer

import (
	"errors"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/shard"
)

// TestReasonIsSent checks that an error keeps its reason and its arguments between nodes.
func TestReasonIsSent(t *testing.T) {
	t.Parallel()
	sent := chat.Error{
		Op: "forward", Code: chat.Busy, Msg: "later", RetryAfter: time.Second,
		Reason: chat.ReasonLimitReached, Args: chat.Args{Limit: 20, UntilMS: 1, User: "ann", Text: "text"},
	}
	server, client := identity("s", "test"), identity("c", "test")
	addr, _ := serveAs(t, ServerDeps{Identity: server, Backend: &backend{fail: func(shard.GroupID, []byte) error { return &sent }}}, nil)
	p := connect(t, calm(), addr, PoolDeps{Identity: client})
	wait.True(t, "up", func() bool { return p.Up("s") })
	c := &caller{ch: make(chan outcome, 1)}
	if err := p.Propose("s", 1, []byte("x"), c, 1); err != nil {
		t.Fatal(err)
	}
	if got, ok := errors.AsType[*chat.Error]((<-c.ch).err); !ok || *got != sent {
		t.Errorf("got %#v, want %#v", got, sent)
	}
}
