package launch

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/fault/clock"
)

// Process is a program that can be restarted, with at most one instance running. Its fields may be changed while it is not
// running.
type Process struct {
	Name string // name of the process in error messages
	Path string
	Args []string
	Env  []string // nil for the environment of this program
	Log  string   // file to which stdout and stderr are appended, across restarts
	// In, if set, calls the function `start` in the environment that the process needs, such as a network namespace. It
	// must make that call on the thread that it prepared.
	In func(start func() error) error
	// ClockOffset is how wrong the wall clock of the process is when it starts. [clock.Jump] changes it afterwards.
	ClockOffset time.Duration

	mu  sync.Mutex
	run *run // the latest execution; nil before the first start
}

// run is one execution of the program, from its start to its exit.
type run struct {
	cmd  *exec.Cmd
	from int64         // offset in the log file at which the output of this execution begins
	done chan struct{} // closed when the process has exited
	err  error         // the exit error; valid once done is closed
}

func (r *run) ended() bool {
	if r == nil {
		return true
	}
	select {
	case <-r.done:
		return true
	default:
		return false
	}
}

func (p *Process) last() *run {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.run
}

// Start runs the program and does not wait for it.
func (p *Process) Start() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.run.ended() {
		return fmt.Errorf("%s is already running", p.Name)
	}
	log, err := os.OpenFile(p.Log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return fmt.Errorf("start %s: %w", p.Name, err)
	}
	defer log.Close() // the child has its own descriptor
	info, err := log.Stat()
	if err != nil {
		return fmt.Errorf("start %s: %w", p.Name, err)
	}
	cmd := exec.Command(p.Path, p.Args...)
	cmd.Env, cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = p.Env, log, log, attributes()
	in := p.In
	if in == nil {
		in = func(start func() error) error { return start() }
	}
	start := cmd.Start
	if p.ClockOffset != 0 {
		start = func() error { return clock.Start(cmd, p.ClockOffset) }
	}
	if err := in(start); err != nil {
		return fmt.Errorf("start %s: %w", p.Name, err)
	}
	r := &run{cmd: cmd, from: info.Size(), done: make(chan struct{})}
	p.run = r
	go func() {
		r.err = cmd.Wait()
		close(r.done)
	}()
	return nil
}

// ErrEnded is returned if a process exits before it was ready.
var ErrEnded = errors.New("ended before it was ready")

// WaitReady waits until a node has printed its ready line.
func (p *Process) WaitReady(ctx context.Context) error {
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for {
		if out := p.Output(); bytes.HasPrefix(out, []byte(ready)) || bytes.Contains(out, []byte("\n"+ready)) {
			return nil
		}
		select {
		case <-p.Done():
			return fmt.Errorf("%s %w (%w): %s", p.Name, ErrEnded, p.Err(), p.Tail(4))
		case <-ctx.Done():
			return fmt.Errorf("%s is not ready: %w: %s", p.Name, ctx.Err(), p.Tail(4))
		case <-tick.C:
		}
	}
}

// ready is the prefix of the line that a node prints when it starts serving requests.
const ready = "ready client="

// PID returns the process ID, or 0 if the process is not running.
func (p *Process) PID() int {
	if r := p.last(); !r.ended() {
		return r.cmd.Process.Pid
	}
	return 0
}

// Running reports whether the process was started and has not ended.
func (p *Process) Running() bool { return !p.last().ended() }

// never stands in for the exit of a process that was never started, which counts as already exited.
var never = func() chan struct{} { c := make(chan struct{}); close(c); return c }()

// Done returns a channel that is closed when the process has exited.
func (p *Process) Done() <-chan struct{} {
	if r := p.last(); r != nil {
		return r.done
	}
	return never
}

// Err returns the result of the last run. It is nil while the process is running, and after exit status 0.
func (p *Process) Err() error {
	if r := p.last(); r != nil && r.ended() {
		return r.err
	}
	return nil
}

// ExitCode returns the exit status of the last run, or -1 if the process is running or was killed by a signal.
func (p *Process) ExitCode() int {
	if r := p.last(); r != nil && r.ended() {
		return r.cmd.ProcessState.ExitCode()
	}
	return -1
}

// Signal sends a signal to the process. It returns [os.ErrProcessDone] if the process is not running.
func (p *Process) Signal(s os.Signal) error {
	r := p.last()
	if r.ended() {
		return fmt.Errorf("%s: %w", p.Name, os.ErrProcessDone)
	}
	return r.cmd.Process.Signal(s)
}

// Kill ends the process as a crash would and waits until it is gone.
func (p *Process) Kill() {
	done := p.Done()
	_ = p.Signal(syscall.SIGKILL) // fails only if the process has already exited
	<-done
}

// Pause stops the process (SIGSTOP) until Resume.
func (p *Process) Pause() error { return p.Signal(syscall.SIGSTOP) }

// Resume continues a paused process.
func (p *Process) Resume() error { return p.Signal(syscall.SIGCONT) }

// Stop sends SIGTERM, kills the process after the grace period, and returns its exit error. It returns nil if the process is
// not running.
func (p *Process) Stop(grace time.Duration) error {
	if p.Signal(syscall.SIGTERM) != nil {
		return p.Err()
	}
	select {
	case <-p.Done():
		return p.Err()
	case <-time.After(grace):
		p.Kill()
		return fmt.Errorf("%s did not stop within %v", p.Name, grace)
	}
}

// Output returns everything that the process has printed since it was last started.
func (p *Process) Output() []byte {
	r := p.last()
	f, err := os.Open(p.Log)
	if err != nil || r == nil {
		return nil
	}
	defer f.Close()
	b, _ := io.ReadAll(io.NewSectionReader(f, r.from, math.MaxInt64-r.from)) // after an error, return the part that was read
	return b
}

// Tail returns the last lines of the process's output.
func (p *Process) Tail(lines int) string {
	b, err := os.ReadFile(p.Log)
	if err != nil {
		return err.Error()
	}
	all := strings.Split(strings.TrimSpace(string(b)), "\n")
	return strings.Join(all[max(0, len(all)-lines):], "\n")
}
