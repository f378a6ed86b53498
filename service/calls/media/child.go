package media

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

const (
	// A child's silence is counted in ticks of ReportInterval instead of measured, so that a pause of the whole machine does not count.
	silentTicksMax      = 5
	silentStartTicksMax = 30
	// exitTimeout is how long a child may take to close its connections before it is killed.
	exitTimeout = time.Second
	// requestsMax has room to create and close every peer. A child that is further behind is hung.
	requestsMax     = 4 * PeersMax
	stderrBytesMax  = 8 << 10
	pendingPeersMax = 2 * PeersMax // a replaced peer counts until the child has closed it
)

var errHung = errors.New("it stopped responding")

// child is one run of the media process.
type child struct {
	cmd      *exec.Cmd
	local    netip.AddrPort // set before startChild returns
	stop     context.CancelCauseFunc
	requests chan Request
	// ticksLeft counts down to the moment at which the child is considered hung. Each report resets it.
	ticksLeft atomic.Int32
	stderr    prefixWriter
	workers   sync.WaitGroup
	exitErr   error // valid once the workers have ended

	mu     sync.Mutex
	lastID uint64
	peers  map[uint64]*Peer // nil once the child has exited
}

// startChild returns a child that listens. The child runs until ctx ends, unless it fails.
func startChild(ctx context.Context, listen string, report func(Usage)) (*child, error) {
	ctx, stop := context.WithCancelCause(ctx)
	c := &child{stop: stop, requests: make(chan Request, requestsMax), peers: make(map[uint64]*Peer)}
	stdin, stdout, err := c.spawn(ctx, listen)
	if err != nil {
		stop(nil)
		return nil, fmt.Errorf("cannot start the media process for calls: %w", err)
	}
	c.ticksLeft.Store(silentStartTicksMax)
	first := make(chan Event, 1)
	c.workers.Go(func() { c.write(ctx, stdin) })
	c.workers.Go(func() { c.watch(ctx) })
	c.workers.Go(func() { c.read(ctx, stdout, first, report) })

	event := <-first
	if event.Kind == Listening {
		c.local, err = netip.ParseAddrPort(event.Text)
		if err == nil {
			return c, nil
		}
	}
	stop(err)
	err = c.wait()
	if event.Kind == ListenFailed {
		return nil, errors.New(event.Text)
	}
	return nil, fmt.Errorf("the media process for calls did not start: %w", err)
}

func (c *child) spawn(ctx context.Context, listen string) (stdin io.Writer, stdout io.Reader, err error) {
	program := "/proc/self/exe" // still the running version after an upgrade has replaced the file
	if runtime.GOOS != "linux" {
		if program, err = os.Executable(); err != nil {
			return nil, nil, err
		}
	}
	// The flag comes first so that a test binary without the command rejects it, instead of running its tests again.
	c.cmd = exec.CommandContext(ctx, program, "--listen="+listen, Command)
	c.cmd.Args[0] = os.Args[0]
	c.cmd.Env, c.cmd.Dir, c.cmd.Stderr = []string{}, "/", &c.stderr
	input, err := c.cmd.StdinPipe()
	if err != nil {
		return nil, nil, err
	}
	c.cmd.Cancel, c.cmd.WaitDelay = input.Close, exitTimeout
	if stdout, err = c.cmd.StdoutPipe(); err != nil {
		return nil, nil, err
	}
	return input, stdout, c.cmd.Start()
}

// wait returns why the child exited.
func (c *child) wait() error {
	c.workers.Wait()
	return c.exitErr
}

func (c *child) write(ctx context.Context, stdin io.Writer) {
	lines := json.NewEncoder(stdin)
	for {
		select {
		case <-ctx.Done():
			return
		case request := <-c.requests:
			if err := lines.Encode(request); err != nil {
				c.stop(err)
			}
		}
	}
}

// send never blocks. If the request does not fit, it ends the child, because a request to close a peer must not be lost.
func (c *child) send(request Request) {
	select {
	case c.requests <- request:
	default:
		c.stop(errHung)
	}
}

func (c *child) watch(ctx context.Context) {
	for range mono.Ticks(ctx, ReportInterval) {
		if c.ticksLeft.Add(-1) < 0 {
			c.stop(errHung)
		}
	}
}

// read handles the child's events until it exits. It sends the first event to first, or closes that channel if there is none.
func (c *child) read(ctx context.Context, stdout io.Reader, first chan<- Event, report func(Usage)) {
	defer close(first)
	started := false
	err := ReadLines(stdout, func(event Event) {
		switch {
		case !started:
			started = true
			c.ticksLeft.Store(silentTicksMax)
			first <- event
		case event.Kind == Report:
			c.ticksLeft.Store(silentTicksMax)
			report(event.Usage)
		default:
			c.update(event)
		}
	})
	c.stop(err)
	_ = c.cmd.Wait() // ProcessState has the result, whereas the error may only repeat the context's
	c.exitErr = errors.New(strings.TrimSpace(fmt.Sprintf("%v\n%s", c.cmd.ProcessState, c.stderr.text)))
	if cause := context.Cause(ctx); !errors.Is(cause, context.Canceled) {
		c.exitErr = fmt.Errorf("%w: %w", cause, c.exitErr)
	}
	c.endPeers()
}

// prefixWriter keeps the beginning of its input, which for a panic is the message and the stack that caused it.
type prefixWriter struct{ text []byte }

func (w *prefixWriter) Write(b []byte) (int, error) {
	w.text = append(w.text, b[:min(len(b), stderrBytesMax-len(w.text))]...)
	return len(b), nil
}
