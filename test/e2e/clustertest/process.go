package clustertest

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/fault/clock"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

// Node is one node of a cluster: its place, and the process while it runs.
type Node struct {
	ID     string
	Dir    string // data directory
	Client string // HOST:PORT
	Peer   string // HOST:PORT
	Debug  string // HOST:PORT
	Binary string // that the next start runs; "" means the one under test

	process launch.Process
	args    []string // of every start
	under   []string // words before the binary
}

// URL is the base of the node's client port.
func (n *Node) URL() string { return "http://" + n.Client }

// PID is the process id, 0 while the node is down.
func (n *Node) PID() int { return n.process.PID() }

// Launch starts the process and does not wait for it to be ready.
func (n *Node) Launch(tb testing.TB, extra ...string) {
	tb.Helper()
	bin := n.Binary
	if bin == "" {
		bin = Binary(tb)
	}
	line := slices.Concat(n.under, []string{bin}, n.args, extra)
	n.process.Path, n.process.Args = line[0], line[1:]
	if err := n.process.Start(); err != nil {
		tb.Fatal(err)
	}
}

// Setenv sets a variable for the next starts. Unlike [testing.T.Setenv], it works in parallel tests.
func (n *Node) Setenv(name, value string) { n.process.Env = append(n.process.Env, name+"="+value) }

// SetClock makes the node's wall clock wrong by offset, now and at its next starts. The offset 0 corrects it.
func (n *Node) SetClock(tb testing.TB, offset time.Duration) {
	tb.Helper()
	n.process.ClockOffset = offset
	if pid := n.PID(); pid != 0 {
		if err := clock.Jump(pid, offset); err != nil {
			tb.Fatal(err)
		}
	}
}

// Move gives the stopped node other addresses for its next start.
func (n *Node) Move(tb testing.TB, client, peer string) {
	tb.Helper()
	if n.PID() != 0 {
		tb.Fatalf("%s runs", n.ID)
	}
	n.Client, n.Peer = client, peer
	n.args = append(n.args, "--listen-client", client, "--listen-peer", peer) // the last one counts
}

// Clone copies the data directory, as a disk snapshot would. The returned node runs on the copy at new addresses, and is not started yet.
func (n *Node) Clone(tb testing.TB) *Node {
	tb.Helper()
	c := &Node{ID: n.ID, Dir: tb.TempDir(), Debug: Addr(tb), Binary: n.Binary, under: n.under}
	c.process.Name, c.process.Log, c.process.Env = "copy of "+n.ID, c.Dir+".log", n.process.Env
	c.args = slices.Concat(n.args, []string{"--data-dir", c.Dir, "--listen-debug", c.Debug})
	c.Move(tb, Addr(tb), Addr(tb))
	tb.Cleanup(c.process.Kill)
	if n.PID() != 0 {
		n.Signal(tb, syscall.SIGSTOP)
		defer n.Signal(tb, syscall.SIGCONT)
	}
	if err := errors.Join(os.RemoveAll(c.Dir), os.CopyFS(c.Dir, os.DirFS(n.Dir))); err != nil {
		tb.Fatal(err)
	}
	return c
}

// Start launches the node and waits until it is ready.
func (n *Node) Start(tb testing.TB, extra ...string) {
	tb.Helper()
	n.Launch(tb, extra...)
	n.WaitReady(tb)
}

// WaitReady waits until the node says that it can serve.
func (n *Node) WaitReady(tb testing.TB) {
	tb.Helper()
	if err := n.AwaitReady(); err != nil {
		tb.Fatalf("%v\n%s", err, n.Tail(40))
	}
}

// AwaitReady is like [Node.WaitReady] for a node that may exit instead. The error ends with the node's last lines of output.
func (n *Node) AwaitReady() error {
	ctx, cancel := context.WithTimeout(context.Background(), Patience)
	defer cancel()
	return n.process.WaitReady(ctx)
}

// Signal sends a signal to the running process. After SIGSTOP it waits for all threads to stop, because they keep serving until then.
func (n *Node) Signal(tb testing.TB, s os.Signal) {
	tb.Helper()
	if err := n.process.Signal(s); err != nil && !errors.Is(err, os.ErrProcessDone) {
		tb.Fatalf("signal %v to %s: %v", s, n.ID, err)
	}
	n.awaitSuspension(tb, s)
}

// Kill ends the process as a crash would and waits for its end.
func (n *Node) Kill(tb testing.TB) {
	tb.Helper()
	n.Signal(tb, syscall.SIGKILL)
	n.Wait(tb)
}

// Stop asks the process to stop gracefully and gives its exit code.
func (n *Node) Stop(tb testing.TB) int {
	tb.Helper()
	n.Signal(tb, syscall.SIGTERM)
	return n.Wait(tb)
}

// Wait waits for the end of the process and gives its exit code, -1 when a
// signal ended it.
func (n *Node) Wait(tb testing.TB) int {
	tb.Helper()
	Until(tb, n.ID+" ends", func() error {
		if n.process.Running() {
			return errors.New("it still runs")
		}
		return nil
	})
	return n.process.ExitCode()
}

// Log gives all that the node has written.
func (n *Node) Log() string {
	b, err := os.ReadFile(n.process.Log)
	if err != nil {
		return err.Error()
	}
	return string(b)
}

// Tail gives the last lines of the log.
func (n *Node) Tail(lines int) string { return n.process.Tail(lines) }

// Run runs a command of the binary to its end, with nothing of the machine's
// settings, and gives its output and exit code.
func Run(tb testing.TB, args ...string) (stdout, stderr string, code int) {
	tb.Helper()
	return RunBinary(tb, Binary(tb), args...)
}

// RunBinary is Run for another binary than the one under test.
func RunBinary(tb testing.TB, bin string, args ...string) (stdout, stderr string, code int) {
	tb.Helper()
	return RunWithin(tb, Patience, bin, args...)
}

// RunWithin is like [RunBinary] for a command that may take longer than [Patience].
func RunWithin(tb testing.TB, limit time.Duration, bin string, args ...string) (stdout, stderr string, code int) {
	tb.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	cmd := exec.CommandContext(ctx, bin, args...)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	cmd.Dir = tb.TempDir()
	cmd.Env = []string{"HOME=" + cmd.Dir, "PATH=" + os.Getenv("PATH"), "TMPDIR=" + tb.TempDir()}
	err := cmd.Run()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		tb.Fatalf("run %v: %v", args, err)
	}
	return out.String(), errs.String(), cmd.ProcessState.ExitCode()
}

// environ is the environment without settings of the tests themselves. Previews are off: a link that a test types must not
// make a node call a host on the internet.
func environ() []string {
	return slices.DeleteFunc(append(os.Environ(), "CHATNODE_PREVIEWS_ENABLED=false"), func(line string) bool {
		name, _, _ := strings.Cut(line, "=")
		return slices.Contains([]string{BinEnv, KeepEnv, require.Env, require.ExtendedEnv, "CHATNODE_SLOW"}, name)
	})
}
