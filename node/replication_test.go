package node

import (
	"context"
	"log/slog"
	"net"
	"testing"

	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/shard/store"
)

// bare makes a node of a cluster that has a directory, and nothing in it.
func bare(t *testing.T, c Config) *Node {
	t.Helper()
	n := newNode(c, Options{}, slog.New(slog.DiscardHandler))
	t.Cleanup(func() {
		if err := n.stopParts(context.WithoutCancel(t.Context())); err != nil {
			t.Errorf("stop: %v", err)
		}
	})
	var err error
	if n.dir, err = store.OpenDir(store.LocalDisk(), c.DataDir); err != nil {
		t.Fatal(err)
	}
	n.run("directory", func(context.Context) error { return n.dir.Close() })
	return n
}

// stored makes one that has stores, too, and nothing that runs.
func stored(t *testing.T, c Config) *Node {
	t.Helper()
	n := bare(t, c)
	n.cluster = "c"
	if err := n.dir.Claim(n.cluster, n.self); err != nil {
		t.Fatal(err)
	}
	if err := n.openStores(); err != nil {
		t.Fatal(err)
	}
	return n
}

// opened makes one whose agent looks only when the test says so.
func opened(t *testing.T, c Config) *Node {
	t.Helper()
	n := stored(t, c)
	if _, _, err := n.openReplication(peerPort(t, n)); err != nil {
		t.Fatal(err)
	}
	return n
}

func peerPort(t *testing.T, n *Node) net.Listener {
	t.Helper()
	l, err := listen(t.Context(), network.OS, "listen.peer", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	n.addrs = Addresses{Client: "h:1", Peer: l.Addr().String()}
	return l
}
