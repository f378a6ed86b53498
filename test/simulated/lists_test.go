package simulated

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/test/sim"
)

// rowsRead returns a node's metric chatnode_state_rows_read_total. A request for the metrics would read rows too.
func (c *cluster) rowsRead(m *sim.Machine) (rows float64) {
	m.Process().Inspect(func(n *node.Node) { rows = float64(n.Stores().State.RowsRead()) })
	return rows
}

// Background jobs read rows too, so this test only bounds the cheapest of several lists. Package feedcache tests the exact numbers. The
// lists use HTTP, because a socket would follow the list and read each change at once.
func TestIncrementalListIgnoresUnchangedConversations(t *testing.T) {
	const conversations, changed = 500, 3
	simulate(t, sim.Config{Nodes: 1, Groups: 8}, func(t *testing.T, c *cluster) {
		only := c.Nodes[0]
		for i := range conversations {
			c.create(fmt.Sprint("room", i), fmt.Sprint("host", i), "ann")
		}
		var list struct {
			Token  string
			Rows   []object
			Unread int `json:"total_unread"`
		}
		c.call(only, "ann", "GET", "/v1/feed", nil, &list)
		least, sent := math.Inf(1), 0
		for range 10 {
			for range changed {
				c.send(only, fmt.Sprint("room", sent), fmt.Sprint("host", sent), "hello")
				sent++
			}
			mono.Sleep(c.ctx, 130*time.Millisecond)
			before := c.rowsRead(only)
			c.call(only, "ann", "GET", "/v1/feed?token="+list.Token, nil, &list)
			least = min(least, c.rowsRead(only)-before)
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

// TestRowsOfDormantConversations counts the rows that lists read with 50 and with 500 dormant conversations, a fifth of them unread. The
// rows depend on the number of Raft groups, not of nodes.
func TestRowsOfDormantConversations(t *testing.T) {
	t.Run("128 groups", func(t *testing.T) { countDormantRows(t, 128) })
	t.Run("1024 groups", func(t *testing.T) {
		require.Extended(t)
		countDormantRows(t, 1024)
	})
}

func countDormantRows(t *testing.T, groups int) {
	t.Helper()
	const active, page = 8, 50
	index := node.ListIndex{Nodes: 1, Quiet: quiet}
	simulate(t, sim.Config{Nodes: 1, Groups: groups, Configure: func(_ *sim.Machine, cfg *node.Config) { cfg.ListIndex = index }}, func(t *testing.T, c *cluster) {
		only, users := c.Nodes[0], map[string]int{"few": 50, "many": 500}
		var started time.Time
		restart := func() {
			c.stop(only)
			c.start(only)
			started = time.Now()
			mono.Sleep(c.ctx, 5*time.Second)
		}
		// The conversations of a user have owners of their own, because of the rate limit.
		talk := func(user, kind string, count, every int) {
			for i := range count {
				conv := fmt.Sprint(user, kind, i)
				c.create(conv, conv, user)
				if i%every == 0 {
					c.send(only, conv, conv, "hello")
				}
			}
		}
		count := func(user, query string, rows int) (float64, string) {
			// Background jobs read rows at about whole seconds after the node's start, so the list runs halfway between them.
			mono.Sleep(c.ctx, time.Second-(time.Since(started)+time.Second/2)%time.Second)
			before := c.rowsRead(only)
			got := c.list(only, user, query)
			if len(got.Rows) != rows || got.Partial || got.Unread < uint64(users[user]/5+active) {
				t.Fatalf("%s has %d rows and %d unread messages", user, len(got.Rows), got.Unread)
			}
			return c.rowsRead(only) - before, got.Token
		}
		for user, n := range users {
			talk(user, "-dormant", n, 5)
		}
		mono.Sleep(c.ctx, dormant)
		index.Quiet = time.Hour
		restart()
		for user := range users {
			talk(user, "-active", active, 1)
		}
		rows, tokens := map[string]map[string]float64{"few": {}, "many": {}}, map[string]string{}
		changes := func(user string) (n float64) {
			for i := range active {
				conv := fmt.Sprint(user, "-active", i)
				c.send(only, conv, conv, "hello")
			}
			mono.Sleep(c.ctx, 20*time.Second)
			n, tokens[user] = count(user, "token="+tokens[user], active)
			return n
		}
		for user := range users {
			rows[user]["first page, uncached"], _ = count(user, "", page)
			for range 3 { // the first reads also build the groups' user filters
				count(user, "", page)
			}
			rows[user]["first page, cached"], tokens[user] = count(user, "", page)
			rows[user]["changes, cached"] = changes(user)
		}
		restart()
		for user := range users {
			rows[user]["changes, uncached"] = changes(user)
		}
		for kind, few := range rows["few"] {
			many := rows["many"][kind]
			t.Logf("%s: %v and %v rows, ratio %.2f", kind, few, many, many/few)
			// An uncached list reads all conversations in the Raft groups that it asks.
			limit := 1.2
			if strings.HasSuffix(kind, "uncached") {
				limit += 500 / float64(groups)
			}
			if many > limit*few {
				t.Errorf("%s: the ratio exceeds %.1f", kind, limit)
			}
		}
	})
}
