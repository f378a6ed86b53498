//go:build e2e

package crash

import (
	"context"
	"testing"
	"time"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/wire"
)

// TestPresenceOutlivesProcesses: the front-end of a user and the node that knows whether he is there are
// killed at once. He goes on elsewhere, and nobody takes him for offline.
func TestPresenceOutlivesProcesses(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1})
	for range 2 {
		f := c.AddFrontend(t)
		f.Launch(t)
		f.WaitReady(t)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 4*clustertest.Patience)
	defer cancel()
	home := c.Leader(t, 1)
	stays := c.Nodes[0]
	if stays == home {
		stays = c.Nodes[1]
	}
	dial := func(user string, at ...*clustertest.Node) *client.Client {
		cfg := client.DefaultConfig()
		cfg.InOrder = true
		var urls []string
		for _, n := range at {
			urls = append(urls, n.URL())
		}
		cl, err := client.Dial(ctx, urls, client.StaticToken(c.Token(t, user)), cfg)
		if err != nil {
			t.Fatal(err)
		}
		return cl
	}
	ann, bob := dial("ann", stays), dial("bob", c.Frontends...)
	defer ann.Close()
	defer bob.Close()
	if _, err := ann.Send(ctx, client.Message{To: "bob", Text: "stay with me"}); err != nil {
		t.Fatal(err)
	}
	states := make(chan wire.PresenceState, 100)
	go func() {
		for p := range ann.WatchPresence(ctx, "", "bob") {
			for _, u := range p.Users {
				states <- u.State
			}
		}
	}()
	await := func(want wire.PresenceState, without wire.PresenceState) {
		t.Helper()
		for {
			select {
			case s := <-states:
				if s == want {
					return
				}
				if s == without {
					t.Fatalf("ann sees bob %s, want him to be %s", s, want)
				}
			case <-ctx.Done():
				t.Fatalf("ann does not see bob %s", want)
			}
		}
	}
	await(wire.StateOnline, wire.StateInvisible)
	c.Frontends[0].Kill(t)
	home.Kill(t)
	clustertest.Until(t, "bob goes on elsewhere", func() error {
		one, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		_, err := bob.Ping(one)
		return err
	})
	watch := time.After(8 * time.Second) // a new home tells who is offline after 3 s
	for over := false; !over; {
		select {
		case s := <-states:
			if s != wire.StateOnline {
				t.Errorf("ann sees bob %s", s)
			}
		case <-watch:
			over = true
		}
	}
	if err := bob.SetPresence(ctx, wire.StateIdle); err != nil {
		t.Fatal(err)
	}
	await(wire.StateIdle, wire.StateOffline)
	if err := bob.SetPresence(ctx, wire.StateOffline); err != nil {
		t.Fatal(err)
	}
	await(wire.StateOffline, wire.StateInvisible)
}
