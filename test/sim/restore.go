package sim

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

const (
	restoreMax = 5 * time.Minute
	retryPause = 500 * time.Millisecond
)

// Restoration describes a run of chatnode init with --restore or --recover, during which the command and the nodes crash.
type Restoration struct {
	Spec  rebuild.Spec
	Nodes []*Machine // stopped; for a recovery, they abandon the simulated cluster
	Seed  uint64     // determines the interruptions
	Focus Stage      // if set, only this stage is interrupted, and more often

	// Degraded is a text in the only reasons for which the new cluster may stay degraded. If it is empty, the cluster must become healthy.
	Degraded string

	Configure func(*node.Config)                    // runs after [Config.Configure]; may be nil
	Verify    func(context.Context, *Machine) error // checks the content of the healthy new cluster through one of its nodes
}

// Restored is the result of a [Restoration].
type Restored struct {
	Outcome       *rebuild.Outcome          // nil if a crash kept it from the command
	Groups        map[shard.GroupID]Replica // as they were when the cluster was created
	Interruptions map[Stage]int
}

// restoring is the state of one call to [Cluster.Restore].
type restoring struct {
	Restoration
	c    *Cluster
	fail context.CancelCauseFunc

	mu            sync.Mutex // guards what follows; never acquired while the mutex of a machine is held
	rnd           *rand.Rand
	chances       map[Stage]*chance
	counts        map[Stage]int
	cancelCommand context.CancelFunc
	reconnect     map[*Machine]func() // ends the silence of a machine that has lost power
	ready         map[*Machine]bool   // has served the new cluster
	amending      map[*Machine]string // the journal that is due, because the node has just removed that group's later state
	founder       *Machine
	committed     []*simdisk.Disk // of all nodes, just before the founder's bootstrap plan appeared
}

// Restore carries out a restoration, and leaves its nodes stopped. It returns an error unless all of the following hold:
//
//   - Repeating the command is enough to complete it, and no process exits unless it is killed.
//   - No node serves before the bootstrap plan is written. By then, all replicas are equal and would survive a power cut.
//   - The new cluster becomes healthy, and passes [Restoration.Verify] and chatnode check.
func (c *Cluster) Restore(ctx context.Context, how Restoration) (done Restored, err error) {
	ctx, cancel := context.WithTimeout(ctx, restoreMax)
	defer cancel()
	r := &restoring{
		Restoration: how, c: c, rnd: rand.New(rand.NewPCG(how.Seed, 1)), counts: map[Stage]int{}, cancelCommand: func() {},
		reconnect: map[*Machine]func(){}, ready: map[*Machine]bool{}, amending: map[*Machine]string{},
	}
	r.drawChances()
	c.Note("RESTORE", "on %d nodes: %+v", len(how.Nodes), how.Spec)
	done.Outcome, err = r.run(ctx)
	done.Interruptions = r.counts
	if r.committed != nil { // an incomplete replica explains other errors, so it comes first
		var incomplete error
		done.Groups, incomplete = r.committedGroups()
		err = errors.Join(incomplete, err)
	}
	if err == nil {
		err = r.compareDirectories(ctx)
	}
	return done, err
}

func (r *restoring) run(ctx context.Context) (outcome *rebuild.Outcome, err error) {
	ctx, r.fail = context.WithCancelCause(ctx)
	var supervisors sync.WaitGroup
	for _, m := range r.Nodes {
		r.configure(m, r.Spec.Recover)
		remove := m.Intercept(func(op simdisk.Op, path string) error {
			r.beforeOperation(m, op, path)
			return nil
		})
		supervisors.Go(func() {
			defer m.Kill()
			defer remove()
			r.supervise(ctx, m)
		})
	}
	defer supervisors.Wait()
	defer r.fail(nil)
	if outcome, err = r.repeatRestore(ctx); err == nil {
		err = r.settle(ctx)
	}
	if err == nil {
		err = r.Verify(ctx, r.anyNode())
	}
	if cause := context.Cause(ctx); cause != nil && !errors.Is(cause, context.DeadlineExceeded) {
		return nil, cause
	}
	return outcome, err
}

// configure changes the settings of a machine's next processes.
func (r *restoring) configure(m *Machine, abandon bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.reconfigure = func(cfg *node.Config, how *node.Options) {
		how.Peers = nil
		for _, other := range r.Nodes {
			how.Peers = append(how.Peers, other.Peer())
		}
		cfg.Cluster.Replicas = 3
		if len(r.Nodes) < 3 {
			cfg.Cluster.Replicas = 1
		}
		if abandon {
			cfg.Cluster.Abandon = r.c.ID()
		}
		if r.Configure != nil {
			r.Configure(cfg)
		}
	}
}

// supervise keeps a process running until ctx ends.
func (r *restoring) supervise(ctx context.Context, m *Machine) {
	for ctx.Err() == nil {
		p := m.Start()
		if p.AwaitReady(ctx) == nil {
			r.noteServing(m)
		}
		select {
		case <-ctx.Done():
		case <-p.Exited():
			if err := p.Wait(); !errors.Is(err, ErrKilled) {
				r.fail(errors.Join(fmt.Errorf("%s exited without being killed", m.ID()), err))
			}
			mono.Sleep(ctx, r.downtime())
		}
		r.mu.Lock()
		if reconnect := r.reconnect[m]; reconnect != nil {
			reconnect()
			delete(r.reconnect, m)
		}
		r.mu.Unlock()
	}
}

func (r *restoring) noteServing(m *Machine) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.ready[m] = true
	if !r.founded() {
		r.fail(fmt.Errorf("%s serves before the restore is complete", m.ID()))
	}
}

func (r *restoring) anyNode() *Machine {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.Nodes[r.rnd.IntN(len(r.Nodes))]
}

// repeatRestore does what chatnode init does, and what an operator does after killing it: run it again, against any node.
func (r *restoring) repeatRestore(ctx context.Context) (*rebuild.Outcome, error) {
	var last error
	for mono.Sleep(ctx, retryPause) {
		m := r.anyNode()
		if r.c.Call(ctx, http.MethodGet, "http://"+m.Client()+"/v1/admin/status", nil, nil) == nil {
			r.noteServing(m)
			return nil, nil
		}
		final, err := r.sendSpec(ctx, m)
		switch {
		case err != nil:
			last = err
		case final.Outcome != nil:
			return final.Outcome, nil
		case final.Failure.Code == chat.Unavailable || final.Failure.Code == chat.Timeout:
			last = final.Failure.Err()
		default:
			return nil, fmt.Errorf("the command failed: %w", final.Failure.Err())
		}
		r.c.Note("RESTORE", "the request to %s ended: %v", m.ID(), last)
	}
	return nil, errors.Join(errors.New("the command was never completed"), last)
}

// sendSpec returns the event that has the outcome or the failure.
func (r *restoring) sendSpec(ctx context.Context, to *Machine) (rebuild.Event, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r.mu.Lock()
	r.cancelCommand = cancel
	r.mu.Unlock()
	return r.c.Init(ctx, to, &r.Spec)
}

// settle waits for a healthy cluster. After a recovery, one node then restarts without cluster.abandon, which must delete its old data.
func (r *restoring) settle(ctx context.Context) error {
	if err := r.awaitHealthy(ctx); err != nil || !r.Spec.Recover {
		return err
	}
	m := r.anyNode()
	r.c.Note("RESTORE", "restart %s without cluster.abandon", m.ID())
	r.configure(m, false)
	m.Kill()
	if err := r.awaitHealthy(ctx); err != nil {
		return err
	}
	if has(m, datadir.AbandonedDir) || has(m, discardedDir) {
		return fmt.Errorf("%s keeps the data of the old cluster", m.ID())
	}
	return nil
}

func (r *restoring) awaitHealthy(ctx context.Context) error {
	operator := r.c.Operator
	operator.Nodes = func() []launch.Address { return addressesOf(r.Nodes) }
	return launch.Until(ctx, "a healthy restored cluster", func() error {
		for _, m := range r.Nodes {
			p := m.Process()
			if p == nil {
				return fmt.Errorf("%s is down", m.ID())
			}
			if err := p.AwaitReady(ctx); err != nil {
				return fmt.Errorf("%s: %w", m.ID(), err)
			}
			r.noteServing(m)
		}
		s, err := operator.Status(ctx)
		isUnexpected := func(reason string) bool { return r.Degraded == "" || !strings.Contains(reason, r.Degraded) }
		isAsExpected := s.Health == "healthy" || len(s.Reasons) > 0 && !slices.ContainsFunc(s.Reasons, isUnexpected)
		hasAllNodes := len(s.Nodes) == len(r.Nodes) && len(operator.Nodes()) == len(r.Nodes)
		if err == nil && (!isAsExpected || !hasAllNodes) {
			err = fmt.Errorf("it is %s with %d nodes: %q", s.Health, len(s.Nodes), s.Reasons)
		}
		return err
	})
}

// compareDirectories runs chatnode check on copies of the stopped nodes' data directories.
func (r *restoring) compareDirectories(ctx context.Context) error {
	all := simdisk.New()
	var paths []string
	for _, m := range r.Nodes {
		paths = append(paths, "/"+m.ID())
		if err := all.Copy("/"+m.ID(), m.Disk(), DataDir); err != nil {
			return err
		}
	}
	c, err := datadir.Compare(ctx, func(string) store.Disk { return all.Store() }, paths, "")
	if err == nil && !c.Sound {
		err = fmt.Errorf("chatnode check rejects the new cluster: %+v", c)
	}
	return err
}
