package simulated

import (
	"fmt"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
)

// TestIndexesFollowTheirSlots moves an administrator and a listed channel back and forth, after their indexes have been built.
func TestIndexesFollowTheirSlots(t *testing.T) {
	simulate(t, sim.Config{Nodes: 1, Groups: 2}, func(t *testing.T, c *cluster) {
		otherGroup := func(key string) shard.GroupID { return 3 - shard.Spread(2)[shard.SlotOf(key)] }
		users := "http://" + c.Nodes[0].Client() + "/v1/admin/users"
		for _, u := range []string{"ann", "bob"} {
			check(t, c.Call(c.ctx, "POST", users, object{"user": u, "ticket": true, "admin": true}, nil))
		}
		c.call(nil, "ann", "POST", "/v1/conversations", object{"conv": "tea", "kind": "channel", "listed": true}, nil)
		resign := func(u chat.UserID) string {
			own := mint(auth.Principal{User: u, Admin: true}, time.Now(), time.Hour)
			status, response, err := c.try(c.Nodes[0], own, "POST", "/v1/admin/users/admin", "", object{"user": u, "admin": false})
			check(t, err)
			return fmt.Sprintf("status %d: %s", status, response)
		}
		eve := c.dial(token("eve"), c.Nodes...)
		wantChannel := func() {
			t.Helper()
			if page := must(eve.Channels(c.ctx, client.ChannelQuery{})); len(page.Channels) != 1 {
				t.Fatalf("the directory has %+v, want one channel", page)
			}
		}
		wantChannel()
		for _, to := range []shard.GroupID{otherGroup("tea"), 3 - otherGroup("tea")} {
			c.move("tea", to)
			wantChannel()
		}

		c.move("ann", otherGroup("ann"))
		check(t, contains(resign("bob"), "status 200"))
		check(t, contains(resign("ann"), "last_owner"))
	})
}
