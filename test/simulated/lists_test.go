package simulated

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/sim"
	"github.com/chatnode/chatnode/wire"
)

// rowsRead returns a node's metric chatnode_state_rows_read_total.
func (c *cluster) rowsRead(m *sim.Machine) float64 {
	_, text, err := c.try(m, "", "GET", "/metrics", "", nil)
	check(c.t, err)
	return must(strconv.ParseFloat(string(regexp.MustCompile(`\nchatnode_state_rows_read_total (\S+)`).FindSubmatch(text)[1]), 64))
}

// listCost returns the rows that an incremental list reads, with three changed conversations and with none. Background jobs also read
// rows, so each result is the least of several lists.
func (c *cluster) listCost(user string, conversations int) (cost [2]float64) {
	node := c.Nodes[0]
	for i := range conversations {
		c.create(fmt.Sprint(user, i), fmt.Sprint("host", i), user)
	}
	sdk, unread := c.dial(token(user), node), uint64(0)
	f := must(sdk.Feed(c.ctx, client.FeedQuery{Limit: wire.FeedRowsMax}))
	for kind, changed := range []int{3, 0} {
		cost[kind] = math.Inf(1)
		for range 8 {
			for range changed {
				c.send(node, fmt.Sprint(user, unread), fmt.Sprint("host", unread), "hello")
				unread++
			}
			time.Sleep(130 * time.Millisecond)
			before := c.rowsRead(node)
			f = must(sdk.Feed(c.ctx, client.FeedQuery{Token: f.Token}))
			cost[kind] = min(cost[kind], c.rowsRead(node)-before)
			if f.Partial || len(f.Rows) != changed || f.TotalUnread != unread {
				c.t.Fatalf("%d rows and %d unread messages, want %d and %d (partial: %t)", len(f.Rows), f.TotalUnread, changed, unread, f.Partial)
			}
		}
	}
	return cost
}

func TestIncrementalListIgnoresUnchangedConversations(t *testing.T) {
	for _, groups := range []int{8, 200} {
		t.Run(fmt.Sprint("groups=", groups), func(t *testing.T) {
			if groups > 8 {
				require.Extended(t)
			}
			simulate(t, sim.Config{Nodes: 1, Groups: groups}, func(t *testing.T, c *cluster) {
				few, many := c.listCost("ann", 50), c.listCost("bob", 500)
				t.Logf("rows read with 50 conversations: %v, with 500: %v", few, many)
				for i := range few {
					if many[i] > 1.5*few[i] {
						t.Errorf("%v rows were read with 500 conversations, and %v with 50", many[i], few[i])
					}
				}
			})
		})
	}
}
