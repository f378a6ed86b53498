package simulated

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
)

// TestGroupsAreAddedAndReserved follows an operator through the routes. Few slots move, because the plan has its own tests.
func TestGroupsAreAddedAndReserved(t *testing.T) {
	simulate(t, sim.Config{Nodes: 3, Groups: 1}, func(t *testing.T, c *cluster) {
		for _, tt := range []struct {
			verb string
			body object
			want string
		}{
			{"add", object{}, "at least 1"},
			{"add", object{"count": 1024}, "the maximum is 1024"},
			{"isolate", object{"slot": 4096}, "between 0 and 4095"},
			{"isolate", object{"conv": "mistyped"}, "no such conversation"},
			{"release", object{"slot": 1}, "no Raft group is reserved"},
			{"move", object{"slot": 1, "to": 2}, "between 1 and 1"},
			{"move", object{"slot": 4095, "count": 2, "to": 1}, "a move must include"},
		} {
			_, err := c.Groups(c.ctx, tt.verb, tt.body)
			check(t, contains(fmt.Sprint(err), tt.want))
		}
		// settle calls a route, and returns the status once no slots move.
		settle := func(verb string, body object) admin.ClusterReport {
			check(t, c.AwaitRest(c.ctx, must(c.Groups(c.ctx, verb, body)).Epoch))
			c.awaitHealthy()
			return must(c.report(c.Nodes[0]))
		}

		// A rebalance that is canceled while it is paused leaves an empty group, which the isolation uses.
		must(c.Groups(c.ctx, "pause", nil))
		must(c.Groups(c.ctx, "add", object{"count": 1}))
		c.until("the status shows the paused rebalance", func() error {
			r, err := c.report(c.Nodes[0])
			if err == nil && (!r.Slots.Paused || !r.Slots.Balancing || r.Slots.Left != 2048) {
				err = fmt.Errorf("the slots are %+v", r.Slots)
			}
			return err
		})
		if r := settle("cancel", nil); !r.Slots.Uneven || r.Slots.Paused || r.Groups[2].Slots != 0 || len(r.Groups[2].Replicas) != 3 {
			t.Fatalf("after cancel: %+v, %+v", r.Slots, r.Groups[2])
		}
		r := settle("isolate", object{"slot": 7})
		if g := r.Groups[2]; len(r.Groups) != 3 || g.Slots != 1 || g.ReservedFor == nil || *g.ReservedFor != 7 {
			t.Fatalf("after isolate: %+v", r.Groups)
		}
		if from := must(c.Groups(c.ctx, "release", object{"slot": 7})).From; from != 2 {
			t.Errorf("slot 7 was in group %d", from)
		}
		var audit admin.AuditPage
		check(t, c.Call(c.ctx, "GET", "http://"+c.Nodes[0].Client()+"/v1/admin/audit", nil, &audit))
		var actions []string
		for _, record := range audit.Records {
			actions = append(actions, record.Action+" "+record.Target)
		}
		if !slices.Contains(actions, "groups/add count=1") || !slices.Contains(actions, "groups/isolate slot=7") {
			t.Errorf("the audit log has %q", actions)
		}
	})
}

func TestMoveWaitsForABriefObstacle(t *testing.T) {
	simulate(t, sim.Config{Nodes: 3, Groups: 2}, func(t *testing.T, c *cluster) {
		move := func() error {
			body := object{"slot": 0, "to": 3 - shard.Spread(2)[0]}
			return c.Call(c.ctx, "POST", "http://"+c.Nodes[0].Client()+admin.GroupsPath+"move", body, nil)
		}
		c.stop(c.Nodes[2])
		check(t, contains(fmt.Sprint(move()), "cannot start a slot move while node n3 is unreachable"))
		c.background(func() {
			mono.Sleep(c.ctx, time.Second)
			c.start(c.Nodes[2])
		})
		check(t, move())
	})
}
