package raftgroup

import (
	"log/slog"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/wait"
)

func TestAbandonCanFinishASnapshot(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, steadyConfig())
	c.bootLed(1)
	lead := c.leader(1)
	away := c.others(lead)[0]
	away.kill()
	c.fill(1, 200, "a")
	lead.compact(t, 1)

	arrived, open := make(chan struct{}), make(chan struct{})
	release := sync.OnceFunc(func() { close(open) })
	t.Cleanup(release) // before the nodes are stopped
	c.deps = func(_ *member, d *Deps) {
		d.Logger = slog.New(heldHandler{d.Logger.Handler(), "raft: Installed remote snapshot", sync.OnceFunc(func() { close(arrived) }), open})
	}
	away.start(1)
	<-arrived
	term := lead.host.group(1).currentTerm()
	lead.host.Abandon(true)
	c.put(1, "during the snapshot")
	if now := lead.host.group(1).currentTerm(); now != term {
		t.Fatalf("the term went from %d to %d during the snapshot", term, now)
	}
	release()
	wait.True(t, "a new term", func() bool {
		lead.host.Abandon(true)
		return lead.host.group(1).currentTerm() > term
	})
}
