package simulated

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/wire"
)

// work returns the peer requests that the nodes have served, other than pings and control calls, and the rows that they have read.
func (c *cluster) work() (requests, rows float64) {
	sample := regexp.MustCompile(`(?m)^chatnode_(peer_requests|state_rows_read)_total(?:\{kind="(\w+)"\})? (\S+)$`)
	for _, m := range c.Nodes {
		_, text, err := c.try(m, metricsToken(), "GET", "/metrics", "", nil)
		check(c.t, err)
		for _, match := range sample.FindAllStringSubmatch(string(text), -1) {
			n := must(strconv.ParseFloat(match[3], 64))
			switch match[2] {
			case "":
				rows += n
			case "ping", "control":
			default:
				requests += n
			}
		}
	}
	return requests, rows
}

// watchUnread returns the unread totals of a user's conversation list and of its updates, which the SDK does not expose.
func (c *cluster) watchUnread(at *sim.Machine, user string) <-chan uint64 {
	dialer := websocket.Dialer{NetDialContext: c.Dial, Subprotocols: []string{wire.Subprotocol}}
	conn, resp, err := dialer.DialContext(c.ctx, "ws://"+at.Client()+"/v1/ws", nil)
	check(c.t, err)
	resp.Body.Close()
	check(c.t, conn.WriteJSON([]object{{"type": "hello", "ref": 1, "token": token(user)}}))
	totals := make(chan uint64, 100)
	c.background(func() {
		defer close(totals)
		for {
			_, text, err := conn.ReadMessage()
			if err != nil {
				return
			}
			if text[0] != '[' {
				text = fmt.Appendf(nil, "[%s]", text)
			}
			var frames []struct {
				Type   string
				Unread uint64 `json:"total_unread"`
			}
			err = json.Unmarshal(text, &frames)
			for _, f := range frames {
				switch f.Type {
				case "welcome":
					err = conn.WriteJSON([]object{{"type": "feed", "ref": 2}})
				case "feed":
					totals <- f.Unread
				}
			}
			if err != nil {
				c.t.Error(err)
			}
		}
	})
	c.t.Cleanup(func() { conn.Close() })
	return totals
}

// TestSlotMoveSparesOtherUsers moves a conversation between two Raft groups that also hold the conversations and accounts of other users.
func TestSlotMoveSparesOtherUsers(t *testing.T) {
	const users = 60
	simulate(t, sim.Config{Nodes: 2, Frontends: 1, Groups: 2, Configure: oneReplica}, func(t *testing.T, c *cluster) {
		front, slots := c.Frontends[0], shard.Spread(2)
		others, rooms := []string{"bob"}, map[shard.GroupID]string{}
		for i := 0; len(others) <= users || len(rooms) < 2; i++ {
			if id := fmt.Sprint("id", i); shard.SlotOf(id) != shard.SlotOf("tea") && shard.SlotOf(id) != shard.SlotOf("cake") {
				others, rooms[slots[shard.SlotOf(id)]] = append(others, id), id
			}
		}
		for _, room := range rooms {
			c.create(room, "ann", others...)
		}
		c.create("tea", "ann", "bob")
		c.create("cake", "ann", "bob")
		c.send(nil, "tea", "ann", "oolong")

		// cost returns the work of moving a slot to the other group, without the idle work.
		cost := func(conv string) (requests, rows float64) {
			const window = 20 * time.Second
			mono.Sleep(c.ctx, window)
			requests0, rows0 := c.work()
			mono.Sleep(c.ctx, window)
			requests1, rows1 := c.work()
			end := time.Now().Add(window)
			c.move(conv, 3-slots[shard.SlotOf(conv)])
			mono.Sleep(c.ctx, time.Until(end))
			requests2, rows2 := c.work()
			return requests2 - 2*requests1 + requests0, rows2 - 2*rows1 + rows0
		}
		unread := c.watchUnread(front, "bob")
		requestsAlone, rowsAlone := cost("cake")
		for _, u := range others[1:] {
			c.watchRow(c.dial(token(u), front), "")
		}
		requests, rows := cost("tea")
		t.Logf("%v requests and %v rows with one user, %v and %v with %d more", requestsAlone, rowsAlone, requests, rows, users)
		if requests-requestsAlone > users/4 || rows-rowsAlone > users {
			t.Error("the move caused work for users who have nothing in the slot")
		}

		// The member of the moved conversation misses nothing, and its unread message is counted once.
		for len(unread) > 0 {
			if n := <-unread; n != 1 {
				t.Errorf("%d messages are unread, want 1", n)
			}
		}
		for i, conv := range []string{rooms[1], rooms[2], "tea", "cake"} {
			c.send(nil, conv, "ann", "sencha")
			if n := <-unread; n != uint64(i+2) {
				t.Errorf("%d messages are unread after one in %s, want %d", n, conv, i+2)
			}
		}
	})
}
