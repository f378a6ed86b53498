package conformance

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/chatnode/chatnode/bench/target"
)

// DefaultPatience leaves room for a client's 15 seconds of silence, its backoff and a busy machine.
const DefaultPatience = time.Minute

// Config describes a run.
type Config struct {
	Binary   string        // of chatnode; "" looks next to this program and in PATH
	Adapters []string      // shell commands
	Patience time.Duration // how long a client may take for one answer, or to show the right state
	Report   func(Result)  // called for each finished step, never concurrently
}

// Result is the outcome of one step for one adapter.
type Result struct {
	Adapter int // the index in [Config.Adapters]
	Step    string
	Took    time.Duration
	Skipped bool
	Err     error
}

type step struct {
	name string
	run  func(*trial)
}

// steps run in this order, and each builds on the state that the earlier ones leave.
var steps = []step{
	{"messages", (*trial).messages},
	{"edits and reactions", (*trial).editsAndReactions},
	{"threads", (*trial).threads},
	{"polls and buttons", (*trial).pollsAndButtons},
	{"read positions", (*trial).readPositions},
	{"typing and presence", (*trial).typingAndPresence},
	{"attachments", (*trial).attachments},
	{"rejected message", (*trial).rejectedMessage},

	{"later server", (*trial).laterServer},
	{"lost responses", (*trial).lostResponses},
	{"lost request", (*trial).lostRequest},
	{"incomplete event", (*trial).incompleteEvent},
	{"offline", (*trial).offline},
	{"rate limit", (*trial).rateLimit},
	{"failover", (*trial).failover},
	{"silent connections", (*trial).silentConnections},
	{"expired token", (*trial).expiredToken},

	{"long absence", (*trial).longAbsence},
	{"late page", (*trial).latePage},
	{"retention", (*trial).retention},
	{"removal", (*trial).removal},

	{"killed with unsent messages", (*trial).killedWithUnsentMessages},
	{"another user", (*trial).anotherUser},
	{"push registration", (*trial).pushRegistration},
	{"background", (*trial).background},
	{"offline start", (*trial).offlineStart},
	{"password session", (*trial).passwordSession},

	{"killed node", (*trial).killedNode},
	{"restore", (*trial).restore},
}

// Steps returns the names of the steps in their order.
func Steps() []string {
	names := make([]string, len(steps))
	for i, s := range steps {
		names[i] = s.name
	}
	return names
}

// Run starts a cluster, and takes each adapter through the steps until one fails. A failed step is a [Result], not an error of Run.
func Run(ctx context.Context, cfg Config) (err error) {
	cluster, err := target.Spawn(ctx, target.Config{
		Binary: cfg.Binary, Nodes: nodeCount, Groups: 2, Push: true,
		// The interval of retention is a quarter of storage.erase_within.
		Args: []string{"--auth-registration", "open", "--storage-erase-within", "8s", "--previews-enabled=false"},
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cluster.Close()) }()

	var reporting sync.Mutex
	var trials sync.WaitGroup
	all := newBarrier(len(cfg.Adapters))
	for i, command := range cfg.Adapters {
		t := &trial{ctx: ctx, patience: cfg.Patience, cluster: cluster, all: all, command: command, name: fmt.Sprintf("c%d", i+1)}
		trials.Go(func() {
			defer all.leave()
			defer t.close()
			for _, s := range steps {
				result := t.attempt(s)
				if ctx.Err() != nil {
					return
				}
				result.Adapter = i
				reporting.Lock()
				cfg.Report(result)
				reporting.Unlock()
				if result.Err != nil {
					return
				}
			}
		})
	}
	trials.Wait()
	return ctx.Err()
}

// barrier lets the trials that are still running do something to the cluster together.
type barrier struct {
	mu      sync.Mutex
	running int
	round   *round // nil while no trial waits
}

type round struct {
	arrived int
	act     func() error
	done    chan struct{}
	err     error // valid once done is closed
}

func newBarrier(trials int) *barrier { return &barrier{running: trials} }

// together waits until all running trials have called it, runs act once, and returns its error to each.
func (b *barrier) together(act func() error) error {
	b.mu.Lock()
	if b.round == nil {
		b.round = &round{act: act, done: make(chan struct{})}
	}
	r := b.round
	r.arrived++
	b.finishRound()
	b.mu.Unlock()
	<-r.done
	return r.err
}

// leave is called by a trial that has ended, so that the others do not wait for it.
func (b *barrier) leave() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.running--
	b.finishRound()
}

func (b *barrier) finishRound() {
	if r := b.round; r != nil && r.arrived == b.running {
		b.round, r.err = nil, r.act()
		close(r.done)
	}
}
