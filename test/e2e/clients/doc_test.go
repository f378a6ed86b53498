//go:build e2e

// Package clients tests that three kinds of client receive the same messages in the same order from real nodes: a web
// page in Chromium with the browser's WebSocket, a Node.js program with the ws package, and the Go SDK. It also tests the client
// checklist of the WebSocket reference, with a client in Python.
package clients

import (
	"context"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/browsertest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(browsertest.Suite{M: m}) }

// within bounds a wait.
func within(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), clustertest.Patience)
	t.Cleanup(cancel)
	return ctx
}

// dial connects a user to the addresses in the order given.
func dial(t *testing.T, c *clustertest.Cluster, user string, addrs ...string) *client.Client {
	t.Helper()
	cfg := client.DefaultConfig()
	cfg.InOrder = true
	cfg.SendTimeout = clustertest.Patience
	cfg.BackoffMin, cfg.BackoffMax = 10*time.Millisecond, time.Second
	got, err := client.Dial(within(t), addrs, client.StaticToken(c.Token(t, user)), cfg)
	if err != nil {
		t.Fatalf("%s cannot connect: %v", user, err)
	}
	t.Cleanup(func() { _ = got.Close() })
	return got
}
