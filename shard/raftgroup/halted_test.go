package raftgroup

import (
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/wait"
)

// A replica that a corrupt table has halted keeps running until it is repaired, and can win an election.
func TestHaltedLeaderConfirmsNoReads(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, steadyConfig())
	first := c.bootLed(1)
	c.put(1, "applied")
	c.same(1, 1)
	halted := c.others(first)[0]
	halted.bad.Store(true)
	c.put(1, "missed")
	<-halted.fatal
	wait.True(t, "the transfer", func() bool {
		return halted.host.IsLeader(1) || first.host.TransferLeadership(t.Context(), 1, halted.id) == nil
	})
	wait.True(t, "the new leader", func() bool { return halted.host.IsLeader(1) })

	if err := halted.host.ReadIndex(t.Context(), 1); err == nil {
		t.Error("a read is confirmed as linearizable")
	}
	view, err := halted.host.View(1)
	if err == nil {
		defer view.Close()
		t.Error("the leader serves reads from a state that lacks an acknowledged entry")
	}
}
