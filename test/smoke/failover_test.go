//go:build unix

package smoke

import (
	"context"
	"fmt"
	"testing"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	_ "github.com/chatnode/chatnode/node" // so that a change to the server invalidates the cached test result
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// TestClusterSurvivesLosingItsLeader kills the leader while messages are in flight. Every message must be
// acknowledged, and every node, including the restarted one, must return each message once and in order.
func TestClusterSurvivesLosingItsLeader(t *testing.T) {
	const conv, messages = "room", 200
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1})
	ctx, cancel := context.WithTimeout(t.Context(), 2*clustertest.Patience)
	defer cancel()
	dial := func(user string, addrs ...string) *client.Client {
		cfg := client.DefaultConfig()
		cfg.SendTimeout = clustertest.Patience
		conn, err := client.Dial(ctx, addrs, client.StaticToken(c.Token(t, user)), cfg)
		if err != nil {
			t.Fatalf("connect as %s: %v", user, err)
		}
		t.Cleanup(func() { _ = conn.Close() })
		return conn
	}
	ann := dial("ann", c.Addrs()...)
	if _, err := ann.Create(ctx, client.Conversation{Conv: conv, Members: []chat.Change{{User: "bob", Role: chat.Writer}}}); err != nil {
		t.Fatal(err)
	}

	results := make(chan error, messages)
	send := func(from, to int) {
		for i := from; i < to; i++ {
			if err := ann.SendAsync(ctx, client.Message{Conv: conv, Text: fmt.Sprint(i)}, func(_ chat.Ack, err error) { results <- err }); err != nil {
				t.Fatal(err)
			}
		}
	}
	acknowledged := func(count int) {
		for range count {
			if err := <-results; err != nil {
				t.Fatalf("a message was not acknowledged: %v", err)
			}
		}
	}
	send(0, 50)
	acknowledged(50)
	leader := c.Leader(t, 1)
	send(50, 150)
	leader.Kill(t)
	send(150, messages)
	acknowledged(messages - 50)

	leader.Start(t)
	for _, n := range c.Nodes {
		sub, err := dial("bob", n.URL()).Subscribe(conv, 2) // entry 1 is the creation of the conversation
		if err != nil {
			t.Fatal(err)
		}
		next := 0
		for e, err := range sub.All(ctx) {
			if err != nil || e.Body.Text != fmt.Sprint(next) {
				t.Fatalf("%s returned %+v, %v; want message %d", n.ID, e, err, next)
			}
			next++
			if next == messages {
				break
			}
		}
		if next != messages {
			t.Errorf("%s returned %d messages, want %d", n.ID, next, messages)
		}
	}
}
