package simulated

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/wire"
)

// watcher is ann's view of the presence of others.
type watcher struct {
	*cluster
	updates chan client.Presence
}

// watchPresence lets ann send a message to bob, which permits her to see his presence, and then watches some users.
func (c *cluster) watchPresence(ann *client.Client, users ...chat.UserID) watcher {
	must(ann.Send(c.ctx, client.Message{To: "bob", Text: "are you there?"}))
	w := watcher{c, make(chan client.Presence, 100)}
	c.background(func() {
		defer close(w.updates)
		for p, err := range ann.WatchPresence(c.ctx, "", users...) {
			if err != nil && c.ctx.Err() == nil {
				c.t.Errorf("watch: %v", err)
			}
			w.updates <- p
		}
	})
	return w
}

// await waits until ann sees bob in a state. She must not see him in a forbidden state before, nor see anyone else.
func (w watcher) await(want wire.PresenceState, forbidden ...wire.PresenceState) {
	w.t.Helper()
	for p := range w.updates {
		for _, u := range p.Users {
			if u.User != "bob" || slices.Contains(forbidden, u.State) {
				w.t.Fatalf("ann sees %s %s, want bob %s", u.User, u.State, want)
			} else if u.State == want {
				return
			}
		}
	}
	w.t.Fatalf("ann does not see bob %s", want)
}

// TestPeopleSeeEachOther has a user on one node see a user on another node arrive, type and leave.
func TestPeopleSeeEachOther(t *testing.T) {
	simulate(t, sim.Config{Nodes: 2, Groups: 2, Configure: oneReplica}, func(t *testing.T, c *cluster) {
		ann := c.dial(token("ann"), c.Nodes[0])
		w := c.watchPresence(ann, "bob", "eve")
		w.await(wire.StateOffline)
		bob := c.dial(token("bob"), c.Nodes[1])
		w.await(wire.StateOnline)
		must(ann.Subscribe("d~ann~bob", 1))
		c.until("ann sees bob type", func() error {
			bob.Typing("d~ann~bob") // the subscription may not exist yet
			for len(w.updates) > 0 {
				if slices.Contains((<-w.updates).Typing, "bob") {
					return nil
				}
			}
			return errors.New("there is no such update")
		})
		for _, state := range []wire.PresenceState{wire.StateIdle, wire.StateOffline} {
			check(t, bob.SetPresence(c.ctx, state))
			w.await(state)
		}
	})
}

// TestPresenceOutlivesProcesses kills a user's front-end together with the node that tracks his presence. He reconnects elsewhere, and
// must never appear offline.
func TestPresenceOutlivesProcesses(t *testing.T) {
	simulate(t, sim.Config{Nodes: 3, Frontends: 2, Groups: 1}, func(t *testing.T, c *cluster) {
		home := c.leader(1)
		ann, bob := c.dial(token("ann"), c.Nodes[(home.Index+1)%3]), c.dial(token("bob"), c.Frontends...)
		w := c.watchPresence(ann, "bob")
		w.await(wire.StateOnline, wire.StateInvisible)
		c.Frontends[0].Kill()
		home.Kill()
		c.until("bob reconnects", func() error {
			_, err := bob.Ping(c.ctx)
			return err
		})
		mono.Sleep(c.ctx, 20*time.Second) // a new leader reports who is offline after 3 seconds
		for len(w.updates) > 0 {
			for _, u := range (<-w.updates).Users {
				if u.State != wire.StateOnline {
					t.Errorf("ann sees bob %s", u.State)
				}
			}
		}
		check(t, bob.SetPresence(c.ctx, wire.StateIdle))
		w.await(wire.StateIdle, wire.StateOffline)
		check(t, bob.SetPresence(c.ctx, wire.StateOffline))
		w.await(wire.StateOffline, wire.StateInvisible)
	})
}
