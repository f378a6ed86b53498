package clustertest

// test/compat adds this file to the package of each release, so it may use only what all of them have.

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"syscall"
	"testing"
)

var runnable = regexp.MustCompile(`(?m)^State:\s+[RSD]`)

// awaitSuspension waits until no thread of the process can run, if the signal was SIGSTOP. It knows that only on Linux.
func (n *Node) awaitSuspension(tb testing.TB, sent os.Signal) {
	tb.Helper()
	if sent != syscall.SIGSTOP {
		return
	}
	Until(tb, n.ID+" is suspended", func() error {
		threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", n.PID()))
		for _, thread := range threads {
			if status, err := os.ReadFile(thread); err == nil && runnable.Match(status) { // an error means that the thread has exited
				return fmt.Errorf("%s is not stopped", thread)
			}
		}
		return err
	})
}
