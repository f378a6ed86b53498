package node

import (
	"context"
	"testing"
	"time"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/wire"
)

// TestLastSeenSurvives: who comes back after a restart of all nodes sees when others were there.
func TestLastSeenSurvives(t *testing.T) {
	require.Long(t)
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 2, 1
	n := startsReady(t, c, Options{Bootstrap: true})
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	here := c
	here.Listen.Client = n.Addresses().Client
	bob, err := dialUntil(ctx, here, "bob")
	if err != nil {
		t.Fatal(err)
	}
	before := time.Now().Truncate(time.Minute)
	if _, err := bob.Send(ctx, client.Message{To: "ann", Text: "good night"}); err != nil {
		t.Fatal(err)
	}
	if err := bob.SetPresence(ctx, wire.StateOffline); err != nil {
		t.Fatal(err)
	}
	_ = bob.Close()
	wait.True(t, "the minute in the log", func() bool {
		g, err := n.router.GroupOf("bob")
		if err != nil {
			return false
		}
		f, err := presence.Storage{View: n.leaderJobs().View}.Facts(g, "bob")
		return err == nil && f.Seen > 0
	})
	if err := n.Stop(ctx); err != nil {
		t.Fatal(err)
	}
	after := time.Now() // the home may have heard of it in the next minute
	here.Listen.Client = startsReady(t, c, Options{}).Addresses().Client
	ann, err := dialUntil(ctx, here, "ann")
	if err != nil {
		t.Fatal(err)
	}
	defer ann.Close()
	for p, err := range ann.WatchPresence(ctx, "", "bob") {
		if err != nil || len(p.Users) != 1 {
			t.Fatalf("watch = %+v, %v", p, err)
		}
		if u := p.Users[0]; u.State == wire.StateOffline {
			if at := time.UnixMilli(u.SeenMS); at.Before(before) || at.After(after) {
				t.Errorf("bob was seen at %v, want a minute from %v to %v", at, before, after)
			}
			return
		}
	}
	t.Error("nothing is told of bob")
}
