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
	peer    string          // HOST:PORT for the other nodes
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

// alive tells of a spawned node that ended by itself, and of one of a cluster that
// runs already whose process is known and not there.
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

// stopMax is how long a graceful stop may take. A node that hangs in it would
// otherwise hang the run, too, and an interrupt could not end it.
const stopMax = time.Minute

// Kill ends the process of a spawned node as a crash would, and waits for its end.
func (n *Node) Kill() error { n.process.Kill(); return nil }

// Stop asks the process of a spawned node to stop, and waits for its end. How it
// ended is of no interest: one that was removed meanwhile says so by its exit code.
func (n *Node) Stop() error {
	err := n.process.Stop(stopMax)
	if _, ended := errors.AsType[*exec.ExitError](err); ended {
		return nil
	}
	return err
}
