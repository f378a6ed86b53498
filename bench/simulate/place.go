package main

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/test/sim"
)

// restartPause is the delay after which the supervisor restarts a process that has failed.
const restartPause = time.Second

// place is a machine with a supervisor, which restarts its process as systemd would.
type place struct {
	*sim.Machine
	changed wake.Signal

	mu       sync.Mutex
	downs    int          // the number of faults that keep the process from being restarted
	reserved bool         // one fault controls the process, and others must leave it alone
	mayFail  bool         // the node's data is damaged, or it is joining or leaving
	fillers  int          // the number of faults that have filled the disk
	harmed   *sim.Process // the latest process to which the disk has returned an error
	harmedAt time.Time
	memory   *memory // what the current disk is known to contain
	image    *image  // only beyond the fault model
	refusal  error   // the permanent error with which the process has exited; it is not restarted until this is cleared
}

// change runs fn with the place locked, and lets the supervisor react.
func (p *place) change(fn func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	fn()
	p.changed.Notify()
}

// available reports whether a fault can act on the place.
func (p *place) available() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return !p.reserved && p.Process() != nil
}

// keepDown prevents restarts until release is called.
func (p *place) keepDown() (release func()) {
	p.change(func() { p.downs++ })
	return func() { p.change(func() { p.downs-- }) }
}

// reserve keeps new faults away from the place, and prevents restarts, until release is called.
func (p *place) reserve() (release func()) {
	p.change(func() { p.downs, p.reserved = p.downs+1, true })
	return func() { p.change(func() { p.downs, p.reserved = p.downs-1, false }) }
}

func (p *place) allowFailure(allowed bool) { p.change(func() { p.mayFail = allowed }) }

func (p *place) refused() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.refusal
}

// supervise keeps a process running until ctx is canceled, and reports exits that no fault explains.
func (r *run) supervise(ctx context.Context, p *place) {
	for {
		p.mu.Lock()
		process := p.Process()
		if process == nil && p.downs == 0 && p.refusal == nil && ctx.Err() == nil {
			r.cluster.Note(p.ID(), "starting")
			process = p.Start()
		}
		p.mu.Unlock()
		var exited <-chan struct{}
		if process != nil {
			exited = process.Exited()
		}
		select {
		case <-ctx.Done():
			return
		case <-exited:
			if err := process.Wait(); err != nil && !errors.Is(err, sim.ErrKilled) {
				r.judgeExit(p, process, err)
				mono.Sleep(ctx, restartPause)
			}
		case <-p.changed:
		}
	}
}

func (r *run) judgeExit(p *place, process *sim.Process, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.harmed == process && time.Since(p.harmedAt) <= failStopMax, p.fillers > 0, p.reserved:
	case p.mayFail && permanent.Is(err):
		p.refusal = err
	case p.mayFail, p.Frontend && !permanent.Is(err): // a front-end exits if it cannot reach the cluster
	default:
		p.refusal = err
		r.violate(ruleExit, "%s exited: %v", p.ID(), err)
	}
}
