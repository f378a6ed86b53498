package raftgroup

import (
	"bytes"
	"testing"

	"github.com/hashicorp/raft"
)

// The library would empty the log, including the acknowledged entries after the snapshot.
func TestSnapshotOfKnownEntriesIsDiscarded(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, steadyConfig())
	c.boot(1)
	c.put(1, "in the snapshot")
	request, stream := c.nodes[0].taken(1)
	c.put(1, "after the snapshot")
	g := c.nodes[0].host.group(1)
	r, last := g.raft.Load(), g.logs.log.LastIndex()
	response, err := g.install(t.Context(), offer(request, bytes.NewReader(stream), func() (*raft.InstallSnapshotResponse, error) {
		t.Error("the snapshot reached the library")
		return nil, errStopping
	}))
	if err != nil || !response.Success {
		t.Fatalf("install = %+v, %v", response, err)
	}
	if now := g.logs.log.LastIndex(); now != last || g.raft.Load() != r {
		t.Errorf("the log ends at %d, want %d; the replica was restarted: %v", now, last, g.raft.Load() != r)
	}
}
