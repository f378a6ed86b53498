package chaos

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/fault/disk"
	"github.com/chatnode/chatnode/internal/testkit/fault/faultfs"
	"github.com/chatnode/chatnode/internal/testkit/fault/netlab"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// startMax bounds the time from the start of a process to its ready line.
const startMax = 90 * time.Second

// Nodes purge deleted text from their files within eraseWithin, which is a day in production. In a chaos run, purging overlaps
// with node failures.
const eraseWithin = 6 * time.Second

// node is one place for a process: its host, its disk, and at most one process
// at a time. A place keeps its number for the run; the id within the cluster
// changes when the data was lost for good.
type node struct {
	place  int // 1, 2, …
	c      *cluster
	host   *netlab.Host // nil on loopback
	disk   *disk.Disk   // nil without power cuts
	files  *faultfs.FS  // nil without file faults
	base   string       // holds the data directory
	log    string
	client string
	peer   string
	cgroup string // empty without a memory limit

	old atomic.Bool // the next start uses the old binary

	frontend    bool
	clockOffset time.Duration // of the next start; belongs to the fault that has reserved the node

	mu     sync.Mutex
	id     string
	proc   *launch.Process // nil before the first start and while it is down on purpose
	excuse string          // why the process may end by itself
	crash  string          // how a process ended by itself that a fault then found gone; "" when reported
}

func (n *node) data() string { return filepath.Join(n.base, n.ID()) }

// ID is the node id that the place has now.
func (n *node) ID() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.id
}

// process gives the running process, or nil.
func (n *node) process() *launch.Process {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.proc == nil || !n.proc.Running() {
		return nil
	}
	return n.proc
}

// in runs fn on the node's host.
func (n *node) in(fn func() error) error {
	if n.host == nil {
		return fn()
	}
	return n.host.Do(fn)
}

// args are the arguments of a start. join is the peer address of a member, ""
// for a node that has data or makes the cluster.
func (n *node) args(bootstrap bool, join string) []string {
	a := []string{"start"}
	if join != "" {
		a = []string{"join", "--peer", join}
	}
	if n.frontend {
		a = n.frontendArgs()
	} else {
		a = append(a, n.c.keys.Flags(n.ID(), n.data(), n.client, n.peer)...)
		if n.c.cfg.needs().zones {
			a = append(a, "--zone", n.zone())
		}
	}
	if n.host != nil {
		a = append(a, "--insecure")
	}
	if bootstrap {
		a = append(a, "--bootstrap", "--groups", fmt.Sprint(n.c.cfg.Groups), "--replicas", fmt.Sprint(min(3, n.c.cfg.Nodes|1)))
	}
	return a
}

// start runs the process and waits until it serves.
func (n *node) start(ctx context.Context, bootstrap bool, join string) error {
	p := &launch.Process{
		Name: n.ID(), Path: n.c.cfg.Binary, Args: n.args(bootstrap, join), Log: n.log, In: n.in, ClockOffset: n.clockOffset,
		Env: slices.Concat(os.Environ(), []string{
			"CHATNODE_STORAGE_RESERVE_BYTES=8388608", "CHATNODE_AUTH_REGISTRATION=open", "CHATNODE_STORAGE_ERASE_WITHIN=" + eraseWithin.String(),
		}, n.c.cfg.NodeEnv),
	}
	if n.old.Load() {
		p.Path = n.c.cfg.OldBinary
	}
	n.limit(p)
	if n.c.cfg.needs().scrub {
		p.Env = append(p.Env, "CHATNODE_STORAGE_SCRUB_EVERY="+scrubEvery.String())
	}
	if err := p.Start(); err != nil {
		return err
	}
	n.mu.Lock()
	n.proc = p
	n.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, startMax)
	defer cancel()
	err := p.WaitReady(ctx)
	if errors.Is(err, launch.ErrEnded) {
		n.forget() // nobody else needs to report it
	}
	return err
}

// takeDown gives the process that is down on purpose from now on. One that ended by
// itself before is remembered: the fault that came for it does not explain it.
func (n *node) takeDown() *launch.Process {
	n.mu.Lock()
	defer n.mu.Unlock()
	p := n.proc
	n.proc = nil
	if p != nil && !p.Running() && n.excuse == "" {
		n.crash = n.howEnded(p)
	}
	return p
}

// howEnded says how a process ended.
func (n *node) howEnded(p *launch.Process) string {
	return fmt.Sprintf("%s: %v: %s", n.id, p.Err(), p.Tail(3))
}

// kill ends the process at once; it is down on purpose from then on.
func (n *node) kill() {
	if p := n.takeDown(); p != nil {
		p.Kill()
	}
}

// forget drops a process whose end the caller reports.
func (n *node) forget() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.proc = nil
}

// stop ends the process in an orderly way.
func (n *node) stop() error {
	p := n.takeDown()
	if p == nil {
		return nil
	}
	return p.Stop(stopGrace)
}

// mayEnd says that the process may end by itself from now on; "" takes it back.
func (n *node) mayEnd(why string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.excuse = why
}

// crashed reports a process that ended without being asked to and without an
// excuse. It is then down on purpose, so it is reported once.
func (n *node) crashed() (how string, yes bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.crash == "" && n.proc != nil && !n.proc.Running() && n.excuse == "" {
		n.crash, n.proc = n.howEnded(n.proc), nil
	}
	how, n.crash = n.crash, ""
	return how, how != ""
}

// command runs the binary's command line on the node's host.
func (n *node) command(ctx context.Context, args ...string) ([]byte, error) {
	var out, errout bytes.Buffer
	cmd := exec.CommandContext(ctx, n.c.cfg.Binary, args...)
	cmd.Stdout, cmd.Stderr = &out, &errout
	if err := n.in(cmd.Start); err != nil {
		return nil, err
	}
	if err := cmd.Wait(); err != nil {
		return nil, fmt.Errorf("%s: %w: %.2000s", args[0], err, bytes.TrimSpace(append(errout.Bytes(), out.Bytes()...)))
	}
	return out.Bytes(), nil
}

// dial connects from where the clients are.
func (c *cluster) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	dial := new(net.Dialer).DialContext
	if c.outside != nil {
		dial = c.outside.Dial
	}
	conn, err := dial(ctx, network, addr)
	if err != nil {
		return nil, err
	}
	return c.lines.add(conn, addr)
}
