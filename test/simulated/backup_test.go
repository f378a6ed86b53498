package simulated

import (
	"net/http"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

// A leader relays a backup's log request to a follower. If that hangs before it responds, the other follower must take over.
func TestBackupLeavesAHungReplica(t *testing.T) {
	simulate(t, sim.Config{Nodes: 3, Groups: 1}, func(t *testing.T, c *cluster) {
		c.create("tea", "ann")
		before, leader := must(c.report(c.Nodes[0])).Groups[1], c.leader(1)
		follower := c.Nodes[slices.IndexFunc(c.Nodes, func(m *sim.Machine) bool { return m != leader })]
		c.Net.Impair(simnet.Rule{Match: func(_, to netip.Addr) bool { return to == follower.Host }, BytesPerSecond: 100_000})
		for range 10 { // the follower accepts the request, but needs three seconds for these entries
			c.send(leader, "tea", "ann", noise(24_000))
		}
		time.AfterFunc(time.Second, func() { c.cutLinks(follower) })

		began, ask := time.Now(), tail.Ask{Group: 1, After: before.Last, Term: before.Term, Bytes: tail.AskBytesMax}
		operator := mint(auth.Principal{User: "root", Admin: true}, began, time.Hour)
		status, body, err := c.try(leader, operator, "GET", admin.BackupLogURL(c.ID(), ask), "", nil)
		if took := time.Since(began); status != http.StatusOK || took < time.Second || took > 15*time.Second {
			t.Errorf("the request returned %d after %v: %v %.200s", status, took, err, body)
		}
	})
}
