package chaos

import (
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// limited reports whether the nodes have a memory or descriptor limit.
func (c Config) limited() bool { return c.MemoryMiB > 0 || c.Descriptors > 0 }

// limit makes a shell apply the node's limits and then execute the program, which reads them at startup.
func (n *node) limit(p *launch.Process) {
	if !n.c.cfg.limited() {
		return
	}
	script := `exec "$@"`
	if n.cgroup != "" {
		script = `echo $$ > "$0/cgroup.procs" && ` + script
	}
	if limit := n.c.cfg.Descriptors; limit > 0 {
		script = fmt.Sprintf("ulimit -n %d && %s", limit, script)
	}
	p.Path, p.Args = "sh", append([]string{"-c", script, n.cgroup, p.Path}, p.Args...)
}

// lackDescriptors lowers a node's limit on open files below the number that it has open. The node must survive.
func lackDescriptors(x *env, n *node) error {
	p := n.process()
	if p == nil {
		return errIdle
	}
	pid := p.PID()
	open, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", pid))
	if err != nil || len(open) == 0 {
		return fmt.Errorf("%s has exited: %s", n.ID(), p.Tail(3))
	}
	var usual unix.Rlimit
	if err := unix.Prlimit(pid, unix.RLIMIT_NOFILE, nil, &usual); err != nil {
		return err
	}
	low := unix.Rlimit{Cur: x.rnd.Uint64N(uint64(len(open))), Max: usual.Max}
	x.note("%s has %d open files and a limit of %d", n.ID(), len(open), low.Cur)
	if err := unix.Prlimit(pid, unix.RLIMIT_NOFILE, &low, nil); err != nil {
		return err
	}
	x.hold(time.Second, 5*time.Second)
	if !p.Running() {
		return fmt.Errorf("%s has exited for lack of descriptors: %s", n.ID(), p.Tail(3))
	}
	x.note("%s has its usual limit again", n.ID())
	return unix.Prlimit(pid, unix.RLIMIT_NOFILE, &usual, nil)
}
