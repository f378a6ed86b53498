//go:build e2e

package compat

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestRejectionsDuringUpgrade rejects messages in a cluster of two versions, with a leader of each version. Every node reports the
// rejections, and no replica stores their reasons before the upgrade is finalized.
func TestRejectionsDuringUpgrade(t *testing.T) {
	t.Parallel()
	extendedReleases(t, func(t *testing.T, old release) {
		t.Helper()
		if old.level >= fsm.Level4 {
			return // it stores the reasons itself
		}
		c := clustertest.New(t, clustertest.Config{Groups: 1})
		for range 3 {
			n := c.Add(t)
			n.Binary = old.binary
			n.Start(t)
		}
		c.WaitHealthy(t)
		upgraded := c.Nodes[0]
		upgraded.Stop(t)
		upgraded.Binary = now
		upgraded.Start(t)
		c.WaitHealthy(t)
		_, err := dial(t, c, owner, upgraded.URL()).Create(t.Context(),
			client.Conversation{Conv: conversation, Members: []chat.Change{{User: silent, Role: chat.Reader}}})
		noError(t, err)

		readers := make(map[*clustertest.Node]*client.Client)
		for _, n := range c.Nodes {
			readers[n] = dial(t, c, silent, n.URL())
		}
		rejected := func(n *clustertest.Node, id chat.ClientID) chat.Reason {
			t.Helper()
			_, err := readers[n].Send(t.Context(), client.Message{Conv: conversation, Text: "hello", ID: id})
			if chat.CodeOf(err) != chat.Forbidden {
				t.Fatalf("a reader's message on %s: got %v, want forbidden", n.ID, err)
			}
			reason, _ := chat.ReasonOf(err)
			return reason
		}
		for leader, want := range map[*clustertest.Node]chat.Reason{upgraded: chat.ReasonReadOnly, c.Nodes[1]: ""} {
			clustertest.Until(t, "rejections with the leader "+leader.ID, func() error { // the cluster may move the leadership again
				if out, errs, code := clustertest.Run(t, "transfer", "1", leader.ID, "--addr", upgraded.URL(), "--token", c.AdminToken(t)); code != 0 {
					return fmt.Errorf("transfer exited with %d: %s%s", code, out, errs)
				}
				for _, n := range c.Nodes {
					id := client.NewID()
					if got := rejected(n, id); n == upgraded && got != want {
						return fmt.Errorf("got the reason %q, want %q", got, want)
					}
					if got := rejected(upgraded, id); got != "" {
						t.Fatalf("a retry has the reason %q, which feature level %d does not store", got, old.level)
					}
				}
				return nil
			})
		}
		equalReplicas(t, c)
	})
}
