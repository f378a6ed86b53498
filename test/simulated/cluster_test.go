package simulated

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/sim"
)

const patience = 2 * time.Minute // of virtual time

// cluster is a simulated cluster whose methods fail the test instead of returning errors.
type cluster struct {
	*sim.Cluster
	t        *testing.T
	ctx      context.Context
	timeline timeline
	turn     int // of the nodes that receive requests
}

// simulate runs a test on a healthy cluster. The test fails if a goroutine outlives the cluster.
func simulate(t *testing.T, cfg sim.Config, test func(*testing.T, *cluster)) {
	t.Helper()
	// A channel belongs to its bubble, and libraries keep channels in pools. So tests run one at a time, and two collections empty the pools.
	runtime.GC()
	runtime.GC()
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{t: t}
		cfg.Timeline = &c.timeline
		c.Cluster = sim.New(cfg)
		var cancel context.CancelFunc
		c.ctx, cancel = context.WithTimeout(t.Context(), 5*patience)
		defer cancel()
		t.Cleanup(func() {
			c.Close()
			if t.Failed() {
				t.Logf("timeline:\n%s", c.timeline.of(""))
			}
		})
		check(t, c.Start(c.ctx))
		c.awaitHealthy()
		test(t, c)
	})
}

// timeline collects the logs of all processes.
type timeline struct {
	mu    sync.Mutex
	lines []string
}

func (l *timeline) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lines = append(l.lines, string(line))
	return len(line), nil
}

// reset forgets the lines so far.
func (l *timeline) reset() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lines = nil
}

// of returns the log of a node, or all logs if the ID is empty.
func (l *timeline) of(id string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	var log strings.Builder
	for _, line := range l.lines {
		if id == "" || strings.Fields(line)[1] == id {
			log.WriteString(line)
		}
	}
	return log.String()
}

func (c *cluster) log(m *sim.Machine) string { return c.timeline.of(m.ID()) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// contains returns an error unless s has all of the texts.
func contains(s string, texts ...string) error {
	for _, text := range texts {
		if !strings.Contains(s, text) {
			return fmt.Errorf("%q is missing from: %s", text, s)
		}
	}
	return nil
}

func (c *cluster) until(what string, ok func() error) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.ctx, patience)
	defer cancel()
	check(c.t, launch.Until(ctx, what, ok))
}

// background runs fn in a goroutine. It must return when c.ctx is canceled.
func (c *cluster) background(fn func()) {
	var running sync.WaitGroup
	running.Go(fn)
	c.t.Cleanup(running.Wait)
}

// add adds a node that is not started yet.
func (c *cluster) add() *sim.Machine {
	c.Nodes = append(c.Nodes, c.AddMachine())
	return c.Nodes[len(c.Nodes)-1]
}

func (c *cluster) start(m *sim.Machine) {
	c.t.Helper()
	check(c.t, m.Start().AwaitReady(c.ctx))
}

func (c *cluster) stop(machines ...*sim.Machine) {
	c.t.Helper()
	for _, m := range machines {
		check(c.t, m.Process().Stop())
	}
}

// wantFailure starts a node, which must exit with an error that a restart would not fix.
func (c *cluster) wantFailure(m *sim.Machine, texts ...string) {
	c.t.Helper()
	p := m.Start()
	select {
	case <-p.Exited():
	case <-c.ctx.Done():
		c.t.Fatalf("%s keeps running", m.ID())
	}
	if err := p.Wait(); !permanent.Is(err) || contains(err.Error(), texts...) != nil {
		c.t.Fatalf("%s exited with %v, want a permanent error with %q", m.ID(), err, texts)
	}
}

func (c *cluster) report(from *sim.Machine) (r admin.ClusterReport, err error) {
	err = c.Call(c.ctx, "GET", "http://"+from.Client()+"/v1/admin/status", nil, &r)
	return r, err
}

// awaitHealthy waits until every running node reports a healthy cluster of all nodes.
func (c *cluster) awaitHealthy() {
	c.t.Helper()
	for _, m := range c.Nodes {
		if m.Process() != nil {
			c.until(m.ID()+" reports a healthy cluster", func() error {
				r, err := c.report(m)
				if err == nil && (r.Health != admin.Healthy || len(r.Nodes) != len(c.Nodes)) {
					err = fmt.Errorf("it is %s with %d nodes: %q", r.Health, len(r.Nodes), r.Reasons)
				}
				return err
			})
		}
	}
}

// awaitDegraded waits until a node reports a degraded cluster, for a reason that has the text.
func (c *cluster) awaitDegraded(from *sim.Machine, text string) {
	c.t.Helper()
	c.until("a degraded cluster", func() error {
		r, err := c.report(from)
		if err == nil && r.Health != admin.Degraded {
			err = fmt.Errorf("it is %s: %q", r.Health, r.Reasons)
		}
		return errors.Join(err, contains(strings.Join(r.Reasons, "\n"), text))
	})
}

// leader returns the running node that leads a Raft group.
func (c *cluster) leader(g shard.GroupID) (leader *sim.Machine) {
	c.t.Helper()
	c.until(fmt.Sprint("a leader of group ", g), func() error {
		id := c.Leader(c.ctx, int(g))
		for _, leader = range c.Nodes {
			if leader.ID() == id && leader.Serving() {
				return nil
			}
		}
		return fmt.Errorf("the status names %q", id)
	})
	return leader
}

// move moves the slot of a conversation or a user, and waits for the end of the move.
func (c *cluster) move(key string, to shard.GroupID) {
	c.t.Helper()
	var begun launch.GroupsAnswer
	c.until("the move of "+key, func() (err error) {
		begun, err = c.Groups(c.ctx, "move", map[string]any{"slot": shard.SlotOf(key), "to": to})
		return err
	})
	check(c.t, c.AwaitRest(c.ctx, begun.Epoch))
}
