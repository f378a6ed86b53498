package simulated

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/sim"
)

// rowsRead returns a node's metric chatnode_state_rows_read_total.
func (c *cluster) rowsRead(m *sim.Machine) float64 {
	_, text, err := c.try(m, "", "GET", "/metrics", "", nil)
	check(c.t, err)
	return must(strconv.ParseFloat(string(regexp.MustCompile(`\nchatnode_state_rows_read_total (\S+)`).FindSubmatch(text)[1]), 64))
}

// Background jobs read rows too, so this test only bounds the cheapest of several lists. Package feedcache tests the exact numbers. The
// lists use HTTP, because a socket would follow the list and read each change at once.
func TestIncrementalListIgnoresUnchangedConversations(t *testing.T) {
	const conversations, changed = 500, 3
	simulate(t, sim.Config{Nodes: 1, Groups: 8}, func(t *testing.T, c *cluster) {
		node := c.Nodes[0]
		for i := range conversations {
			c.create(fmt.Sprint("room", i), fmt.Sprint("host", i), "ann")
		}
		var list struct {
			Token  string
			Rows   []object
			Unread int `json:"total_unread"`
		}
		c.call(node, "ann", "GET", "/v1/feed", nil, &list)
		least, sent := math.Inf(1), 0
		for range 10 {
			for range changed {
				c.send(node, fmt.Sprint("room", sent), fmt.Sprint("host", sent), "hello")
				sent++
			}
			mono.Sleep(c.ctx, 130*time.Millisecond)
			before := c.rowsRead(node)
			c.call(node, "ann", "GET", "/v1/feed?token="+list.Token, nil, &list)
			least = min(least, c.rowsRead(node)-before)
			if len(list.Rows) != changed || list.Unread != sent {
				t.Fatalf("%d rows and %d unread messages, want %d and %d", len(list.Rows), list.Unread, changed, sent)
			}
		}
		t.Logf("%v rows read", least)
		if least < 2*changed || least > conversations/10 {
			t.Errorf("%v rows were read for %d changed conversations out of %d", least, changed, conversations)
		}
	})
}
