package router

import (
	"context"
	"testing"
	"time"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// partitioned drops the reads for the nodes that are down.
type partitioned struct{ testRemote }

func (p partitioned) Read(ctx context.Context, id shard.NodeID, g shard.GroupID, req []byte) ([]byte, error) {
	if !p.Up(id) {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return p.testRemote.Read(ctx, id, g, req)
}

func TestReadReplicas(t *testing.T) { virtually(t, readReplicas) }

func readReplicas(t *testing.T) {
	t.Helper()
	c := newCluster(t, DefaultConfig(), Metrics{})
	echoEach(c)
	follower := c.nodes["b"]
	follower.r.deps.Remote = partitioned{testRemote{follower}}
	req, err := room("tea", wire.Leader).Request()
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	c.set(c.down, "a", true)
	if got := follower.r.ReadReplicas(ctx, req); len(got) != 2 || ctx.Err() != nil {
		t.Errorf("without the leader: %d responses and %v, want 2 without waiting", len(got), ctx.Err())
	}
	c.set(c.down, "c", true)
	if got := follower.r.ReadReplicas(ctx, req); len(got) != 1 {
		t.Errorf("alone: %d responses, want 1", len(got))
	}
}
