package peer

import (
	"errors"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/shard"
)

// TestReasonIsSentFromWireVersion4 checks that an error keeps its reason between current nodes, and everything else if either node is older.
func TestReasonIsSentFromWireVersion4(t *testing.T) {
	t.Parallel()
	sent := chat.Error{
		Op: "forward", Code: chat.Busy, Msg: "later", RetryAfter: time.Second,
		Reason: chat.ReasonLimitReached, Args: chat.Args{Limit: 20, UntilMS: 1, User: "ann", Text: "text"},
	}
	withoutReason := *sent.WithReason("").WithArgs(chat.Args{})
	for _, tt := range []struct {
		server, client uint32
		want           chat.Error
	}{{4, 4, sent}, {4, 3, withoutReason}, {3, 4, withoutReason}} {
		server, client := identity("s", "test"), identity("c", "test")
		server.Wire, client.Wire = tt.server, tt.client
		addr, _ := serveAs(t, ServerDeps{Identity: server, Backend: &backend{fail: func(shard.GroupID, []byte) error { return &sent }}}, nil)
		p := connect(t, calm(), addr, PoolDeps{Identity: client})
		wait.True(t, "up", func() bool { return p.Up("s") })
		c := &caller{ch: make(chan outcome, 1)}
		if err := p.Propose("s", 1, []byte("x"), c, 1); err != nil {
			t.Fatal(err)
		}
		if got, ok := errors.AsType[*chat.Error]((<-c.ch).err); !ok || *got != tt.want {
			t.Errorf("from version %d to version %d: got %#v, want %#v", tt.server, tt.client, got, tt.want)
		}
	}
}
