package transport

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/shard"
)

func TestMemoDoesNotWaitForRareHeartbeats(t *testing.T) {
	t.Parallel()
	all := &ends{at: make(map[shard.NodeID]string)}
	a := open(t, all, "a", func(c *Config) { c.BeatEvery = time.Hour })
	b := open(t, all, "b", nil)
	sender, err := a.hub.Group(2, Options{})
	if err != nil {
		t.Fatal(err)
	}
	var heard atomic.Bool
	if _, err := b.hub.Group(2, Options{Hear: func(_ shard.NodeID, text []byte) { heard.Store(string(text) == "digests") }}); err != nil {
		t.Fatal(err)
	}
	a.connect(t, "b")
	sender.Tell("b", []byte("digests"))
	wait.True(t, "the memo arrives", heard.Load)
}
