package raftgroup

import (
	"context"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// A transfer to a voter that does not take the entries that it lacks ends in vain, and
// the group goes on without it.
func TestTransferInVain(t *testing.T) {
	t.Parallel()
	for name, fail := range map[string]func(m *member, disk *heldLog){
		"to one whose process ended": func(m *member, _ *heldLog) { m.kill() },
		"to one whose disk hangs":    func(_ *member, disk *heldLog) { disk.hold() },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c, disks := heldCluster(t, 3)
			c.cfg.Heartbeat, c.cfg.StuckWrite = 5*time.Second, time.Hour // the leader's lease is as long as a transfer
			c.bootLed(1)
			c.put(1, "before")
			c.same(1, 1)
			lead := c.leader(1)
			to := c.others(lead)[0]
			fail(to, disks[to.id])
			defer disks[to.id].release()
			c.put(1, "meanwhile")
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			for range 2 {
				if err := lead.host.TransferLeadership(ctx, 1, to.id); chat.CodeOf(err) != chat.Unavailable {
					t.Fatalf("transfer: %v, want unavailable", err)
				}
			}
			c.put(1, "after")
			if c.leader(1) != lead {
				t.Error("somebody else leads")
			}
		})
	}
}

// Of two nodes one votes. It must not give its leadership to the other, which cannot lead:
// the group would only stand still until it has elected the same leader again.
func TestTransferToWhoDoesNotVote(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, testConfig())
	c.bootWith(1, []Server{{ID: "n1", Voter: true}})
	c.put(1, "a")
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	h := c.nodes[0].host
	if err := h.AddNonvoter(ctx, 1, "n2"); err != nil {
		t.Fatal(err)
	}
	c.same(1, 1)
	before := h.group(1).raft.Load().CurrentTerm()
	for to, want := range map[shard.NodeID]chat.Code{"n2": chat.NotMember, "n3": chat.NotMember, "n1": chat.OK} {
		if err := h.TransferLeadership(ctx, 1, to); chat.CodeOf(err) != want {
			t.Errorf("transfer to %s: %v, want %q", to, err, want)
		}
	}
	if now := h.group(1).raft.Load().CurrentTerm(); now != before || !h.IsLeader(1) {
		t.Errorf("term %d after term %d, leads %v", now, before, h.IsLeader(1))
	}
}
