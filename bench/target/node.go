package target

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// Node is one node of a target.
type Node struct {
	ID    string
	URL   string // of the client port
	Debug string // HOST:PORT of the port for profiles, "" for none
	Data  string

	process *launch.Process // nil when the node is not ours to start
	pid     int             // of one that is not, 0 when it is unknown
	place   int             // its position in a spawned cluster
	client  string          // HOST:PORT for clients
	peer    string          // HOST:PORT for the other nodes

	// These are nil without [Config.SlowDisks].
	delaySyncs func(time.Duration)
	unmount    func() error
}

// DelaySyncs adds d to every later sync of the node's files.
func (n *Node) DelaySyncs(d time.Duration) error {
	if n.delaySyncs == nil {
		return fmt.Errorf("%s was not started on a disk that can be slowed", n.ID)
	}
	n.delaySyncs(d)
	return nil
}

// Start launches a spawned node and waits until it serves.
func (n *Node) Start(ctx context.Context) error {
	if n.process == nil {
		return fmt.Errorf("%s was not spawned by this run", n.ID)
	}
	if err := n.process.Start(); err != nil {
		return err
	}
	return n.process.WaitReady(ctx)
}

// PID is the process of the node, 0 when it is down or unknown.
func (n *Node) PID() int {
	if n.process == nil {
		return n.pid
	}
	return n.process.PID()
}

// alive returns an error if a spawned node has exited unexpectedly, or if the known process of an external node no longer
// exists.
func (n *Node) alive() error {
	switch {
	case n.process != nil && !n.process.Running():
		return fmt.Errorf("%s is not running; the last lines of its log are:\n%s", n.ID, n.process.Tail(5))
	case n.pid != 0 && errors.Is(syscall.Kill(n.pid, 0), syscall.ESRCH):
		return fmt.Errorf("%s: there is no process %d", n.ID, n.pid)
	}
	return nil
}

// Signal sends a signal to the process of a spawned node.
func (n *Node) Signal(s os.Signal) error { return n.process.Signal(s) }

// stopMax limits the duration of a graceful stop. Without it, a node that hangs during shutdown would hang the run, even after
// an interrupt.
const stopMax = time.Minute

// Kill kills the process of a spawned node and waits for it to exit.
func (n *Node) Kill() error { n.process.Kill(); return nil }

// Stop stops a spawned node gracefully and waits for it to exit. It ignores the exit status, which is non-zero for a node that
// was removed from the cluster.
func (n *Node) Stop() error {
	err := n.process.Stop(stopMax)
	if _, ended := errors.AsType[*exec.ExitError](err); ended {
		return nil
	}
	return err
}
