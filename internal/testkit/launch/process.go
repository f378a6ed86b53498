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
)

// Process is a program that runs once at a time and may be started again. Its fields
// may be changed while it does not run.
type Process struct {
	Name string // for messages
	Path string
	Args []string
	Env  []string // nil for the environment of this program
	Log  string   // file that takes stdout and stderr of all runs, one after the other
	// In, if set, runs start where the process has to live, such as a network
	// namespace. It must call start on the thread it prepared.
	In func(start func() error) error

	mu  sync.Mutex
	run *run // the last one; nil before the first start
}

// run is the time from a start to the end.
type run struct {
	cmd  *exec.Cmd
	from int64         // where its output begins in the log
	done chan struct{} // closed when it has ended
	err  error         // how; valid once done is closed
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
		return fmt.Errorf("%s runs already", p.Name)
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
	if err := in(cmd.Start); err != nil {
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

// ErrEnded says that a process has ended before it was ready.
var ErrEnded = errors.New("ended before it was ready")

// WaitReady waits until a node has printed that it serves.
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

// ready begins the line that a node prints once it serves.
const ready = "ready client="

// PID is the process id, 0 while it does not run.
func (p *Process) PID() int {
	if r := p.last(); !r.ended() {
		return r.cmd.Process.Pid
	}
	return 0
}

// Running reports whether the process was started and has not ended.
func (p *Process) Running() bool { return !p.last().ended() }

// never is of a process that was not started: it has ended.
var never = func() chan struct{} { c := make(chan struct{}); close(c); return c }()

// Done is closed when the process has ended.
func (p *Process) Done() <-chan struct{} {
	if r := p.last(); r != nil {
		return r.done
	}
	return never
}

// Err says how the last run ended; nil while it runs and after exit code 0.
func (p *Process) Err() error {
	if r := p.last(); r != nil && r.ended() {
		return r.err
	}
	return nil
}

// ExitCode is that of the last run, -1 while it runs and when a signal ended it.
func (p *Process) ExitCode() int {
	if r := p.last(); r != nil && r.ended() {
		return r.cmd.ProcessState.ExitCode()
	}
	return -1
}

// Signal sends a signal; [os.ErrProcessDone] says that nothing runs.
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
	_ = p.Signal(syscall.SIGKILL) // fails only when it is gone already
	<-done
}

// Pause stops the process (SIGSTOP) until Resume.
func (p *Process) Pause() error { return p.Signal(syscall.SIGSTOP) }

// Resume lets a paused process go on.
func (p *Process) Resume() error { return p.Signal(syscall.SIGCONT) }

// Stop asks the process to end (SIGTERM), kills it after the grace, and gives how it
// ended; nil when nothing runs.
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

// Output is what the last run has printed.
func (p *Process) Output() []byte {
	r := p.last()
	f, err := os.Open(p.Log)
	if err != nil || r == nil {
		return nil
	}
	defer f.Close()
	b, _ := io.ReadAll(io.NewSectionReader(f, r.from, math.MaxInt64-r.from)) // what can be read
	return b
}

// Tail gives the last lines of all that was printed.
func (p *Process) Tail(lines int) string {
	b, err := os.ReadFile(p.Log)
	if err != nil {
		return err.Error()
	}
	all := strings.Split(strings.TrimSpace(string(b)), "\n")
	return strings.Join(all[max(0, len(all)-lines):], "\n")
}
