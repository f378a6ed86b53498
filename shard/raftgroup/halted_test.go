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
		t.Errorf("a read of %q is confirmed as linearizable", halted.rows(1))
	}
	view, err := halted.host.View(1)
	if err != nil {
		t.Fatal(err)
	}
	defer view.Close()
	if view.Covers(view.Index() + 1) {
		t.Error("the view claims to contain an entry that was not applied")
	}
}
