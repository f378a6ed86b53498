package peer

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/shard"
)

// largestMap has the most nodes with the longest addresses, and exceeds the size of a frame.
func largestMap(t *testing.T, epoch uint64) *shard.Map {
	t.Helper()
	m := shard.Map{Cluster: "test", Epoch: epoch, Level: 6, Groups: []shard.Group{{}, {ID: 1, Epoch: epoch}}}
	for i := range shard.NodesMax {
		addr := fmt.Sprintf("%0*d", shard.AddrBytesMax, i)
		m.Nodes = append(m.Nodes, shard.Node{ID: shard.NodeID(addr[len(addr)-shard.NodeIDBytesMax:]), Client: addr, Peer: addr, State: shard.Active})
	}
	made, err := shard.New(m, shard.Spread(1))
	if err != nil {
		t.Fatal(err)
	}
	return made
}

type mapBackend struct {
	backend
	m *shard.Map
}

func (b *mapBackend) Map(context.Context) (*shard.Map, error) { return b.m, nil }

func (b *mapBackend) ServeRead(_ context.Context, _ shard.GroupID, _, dst []byte) ([]byte, error) {
	return b.m.Append(dst), nil
}

type meteredConn struct {
	net.Conn
	written *atomic.Int64
}

func (c meteredConn) Write(b []byte) (int, error) {
	c.written.Add(int64(len(b)))
	return c.Conn.Write(b)
}

func TestLargestMapIsFetchedAsDelta(t *testing.T) {
	t.Parallel()
	var written atomic.Int64
	b := &mapBackend{m: largestMap(t, 9)}
	want := b.m.Append(nil)
	deps := ServerDeps{Identity: identity("s", "test"), Backend: b, Control: b}
	addr, s := serveAs(t, deps, func(c net.Conn) net.Conn { return meteredConn{c, &written} })
	p := connect(t, calm(), addr, PoolDeps{})
	fetch := func(have *shard.Map) (sent int) {
		t.Helper()
		before := written.Load()
		if m, err := p.Map(t.Context(), "s", have); err != nil || !bytes.Equal(m.Append(nil), want) {
			t.Fatalf("the fetched map differs: %v", err)
		}
		return int(written.Load() - before)
	}
	if sent := fetch(nil); sent < frameBytesMax {
		t.Errorf("the whole map took only %d bytes", sent)
	}
	if sent := fetch(largestMap(t, 2)); sent > 10<<10 {
		t.Errorf("the delta took %d bytes", sent)
	}

	// A checksum collision makes the server name a chunk that the client does not have.
	have := largestMap(t, 2)
	colliding := shard.Chunk(have.Append(nil))
	colliding.Encoded()[len(want)/2] ^= 1
	s.served.mu.Lock()
	s.served.chunks = colliding
	s.served.mu.Unlock()
	fetch(have)

	if got, err := p.Read(t.Context(), "s", shard.Meta, []byte("map")); err != nil || !bytes.Equal(got, want) {
		t.Errorf("reading the map from the meta group returned %d of %d bytes: %v", len(got), len(want), err)
	}
}
