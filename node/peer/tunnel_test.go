package peer

import (
	"context"
	"errors"
	"sync"
	"syscall"
	"testing"
)

func TestRelayConnectsOnlyKnownCallersToMembers(t *testing.T) {
	t.Parallel()
	member, _ := storeNode(t)
	outsider, _ := storeNode(t)
	id := identity("r", "test")
	id.Prover = func() Prover { return shared("right") }
	port := listen(t)
	rpc, raft, files, enrol, tunnels := Split(port, DefaultConfig(), Guard{})
	server, pool := serveOn(t, rpc, ServerDeps{Identity: id}), connect(t, calm(), member, PoolDeps{Identity: id})
	ctx, cancel := context.WithCancel(t.Context())
	var serving sync.WaitGroup
	serving.Go(func() { pool.ServeTunnels(ctx, tunnels, server.Admit) })

	relay := &link{node: "r", addr: port.Addr().String()}
	for name, tc := range map[string]struct {
		caller Identity
		target string
		works  bool
	}{
		"a node":           {identity("c", "test"), member, true},
		"a front-end":      {frontend("right"), member, true},
		"a wrong secret":   {frontend("wrong"), member, false},
		"another cluster":  {identity("c", "other"), member, false},
		"a foreign target": {identity("c", "test"), outsider, false},
	} {
		p := connect(t, calm(), member, PoolDeps{Identity: tc.caller})
		c, err := p.dialTunnel(ctx, relay, tc.target)
		if (err == nil) != tc.works {
			t.Errorf("%s: the relay returned %v", name, err)
		}
		if err == nil {
			c.Close()
		}
	}

	cancel()
	server.Close()
	raft.Close()
	files.Close()
	enrol.Close()
	serving.Wait()
	if _, err := pool.dialTunnel(t.Context(), relay, member); err == nil || errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("a stopped relay causes %v, which must not look like a crash of the target", err)
	}
}
