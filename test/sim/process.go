package sim

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

// ErrKilled is the exit error of a process that was killed.
var ErrKilled = errors.New("killed")

// The time limits with which the chatnode command stops a process.
const (
	stopAfterFailure = 3 * time.Second
	stopGrace        = 2 * time.Second
)

// Process is one run of a node or front-end.
//
// Goroutines cannot be killed. An exited process therefore loses its network, and its machine continues with a copy of the disk. The
// process then shuts down without any effect on the cluster.
type Process struct {
	Net   *simnet.Process
	Began time.Time

	machine   *Machine
	interrupt context.CancelFunc // SIGTERM
	started   chan struct{}      // closed after server is set
	server    server
	exited    chan struct{} // closed after err is set
	err       error

	inspecting wake.Mutex // keeps the stores open
	stopping   bool
}

// server is a [node.Node] or a [node.Frontend].
type server interface {
	Serving() <-chan struct{}
	Failed() <-chan error
	Stop(ctx context.Context) error
}

// Start starts a process unless one is running, and returns the running one. It does not wait.
func (m *Machine) Start() *Process {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.process != nil {
		return m.process
	}
	ctx, interrupt := context.WithCancel(context.Background())
	p := &Process{
		Net: m.c.Net.Process(m.Host), Began: time.Now(), machine: m, interrupt: interrupt, started: make(chan struct{}), exited: make(chan struct{}),
	}
	m.process, m.disk.Hook = p, p.intercept
	m.disk.TableReadHook = func() { p.awaitDisk(&m.readTime) }
	cfg, how := m.settings()
	cpu := cpubudget.Virtual{Cores: 2}
	if m.c.cfg.Overloaded {
		cpu.Used, cpu.Queued = cpu.Cores, 1000
	}
	how.Machine = node.Machine{Network: p.Net, Disk: m.disk.Store(), WallClock: m.wallClock, Uptime: m.uptime, CPU: cpu}
	how.Machine.Disk.Sizes = m.c.cfg.Sizes
	m.c.running.Go(func() { p.exit(p.run(ctx, cfg, how)) })
	return p
}

// run does what the commands start and frontend do.
func (p *Process) run(ctx context.Context, cfg node.Config, how node.Options) (err error) {
	log := p.logger(cfg.NodeID)
	if p.machine.Frontend {
		p.server, err = node.NewFrontend(ctx, cfg, how, log)
	} else {
		p.server, err = node.New(ctx, cfg, how, log)
	}
	if errors.Is(err, context.Canceled) && ctx.Err() != nil {
		return nil
	} else if err != nil {
		return err
	}
	close(p.started)
	limit := cfg.StopAfter
	select {
	case <-ctx.Done():
	case err = <-p.server.Failed():
		limit = stopAfterFailure
	}
	if p.hasExited() {
		limit = 0
	}
	p.inspecting.Lock()
	p.stopping = true
	p.inspecting.Unlock()
	overdue := time.AfterFunc(limit+stopGrace, func() { p.exit(errors.Join(err, fmt.Errorf("the process did not stop within %v", limit+stopGrace))) })
	defer overdue.Stop()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), limit)
	defer cancel()
	failed := p.server.Stop(ctx)
	if err == nil {
		return failed
	}
	return err
}

// exit separates the process from its machine. It returns false if that has happened before.
func (p *Process) exit(err error) bool {
	m := p.machine
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.process != p {
		return false
	}
	p.Net.Kill()
	m.process, m.disk, p.err = nil, m.disk.Clone(), err
	close(p.exited)
	p.interrupt()
	if err != nil && !errors.Is(err, ErrKilled) {
		m.c.Note(m.id, "exited: %v", err)
	}
	return true
}

// Stop sends SIGTERM, and waits for the exit.
func (p *Process) Stop() error {
	p.interrupt()
	return p.Wait()
}

// Wait returns the error with which the process exits.
func (p *Process) Wait() error {
	<-p.exited
	return p.err
}

// Exited returns a channel that is closed when the process has exited.
func (p *Process) Exited() <-chan struct{} { return p.exited }

// AwaitReady waits until the process would print its ready line.
func (p *Process) AwaitReady(ctx context.Context) error {
	await := func(event <-chan struct{}) error {
		select {
		case <-event:
			return nil
		case <-p.exited:
			return errors.Join(errors.New("the process exited before it was ready"), p.err)
		case <-ctx.Done():
			return fmt.Errorf("the process is not ready: %w", ctx.Err())
		}
	}
	if err := await(p.started); err != nil {
		return err
	}
	return await(p.server.Serving())
}

// Inspect calls fn with the node, and keeps it from stopping meanwhile. It does nothing while the node starts or stops, or for a front-end.
// fn must not wait for virtual time.
func (p *Process) Inspect(fn func(*node.Node)) {
	p.inspecting.Lock()
	defer p.inspecting.Unlock()
	if p.hasStarted() && !p.stopping && !p.hasExited() && !p.machine.Frontend {
		fn(p.server.(*node.Node))
	}
}

// InTransition reports whether the process is starting or stopping. Its replicas may be active, but [Process.Inspect] does not show them.
func (p *Process) InTransition() bool {
	p.inspecting.Lock()
	defer p.inspecting.Unlock()
	return !p.hasExited() && (p.stopping || !p.hasStarted())
}

func (p *Process) hasStarted() bool { return isClosed(p.started) }
func (p *Process) hasExited() bool  { return isClosed(p.exited) }

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// logger returns a logger that writes to the timeline until the process exits.
func (p *Process) logger(id string) *slog.Logger {
	if p.machine.c.cfg.Timeline == nil {
		return slog.New(slog.DiscardHandler)
	}
	return slog.New(slog.NewTextHandler(logWriter{p, id}, &slog.HandlerOptions{Level: p.machine.c.cfg.LogLevel}))
}

type logWriter struct {
	p  *Process
	id string
}

func (w logWriter) Write(line []byte) (int, error) {
	if _, rest, ok := bytes.Cut(line, []byte(" level=")); ok && !w.p.hasExited() { // the timeline has its own timestamps
		w.p.machine.c.Note(w.id, "%s", bytes.Replace(bytes.TrimSpace(rest), []byte("msg="), nil, 1))
	}
	return len(line), nil
}
