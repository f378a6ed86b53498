package bench

import (
	"errors"
	"fmt"
	"os"
	"strconv"

	"golang.org/x/sys/unix"
)

// yield makes this process run only when a CPU is otherwise idle. Linux sets the scheduling policy per thread, and new threads
// inherit it, so yield repeats until it finds no new thread.
func yield() error {
	done := make(map[int]bool)
	for before := -1; len(done) > before; {
		before = len(done)
		threads, err := os.ReadDir("/proc/self/task")
		if err != nil {
			return fmt.Errorf("yield: %w", err)
		}
		for _, t := range threads {
			id, err := strconv.Atoi(t.Name())
			if err == nil {
				err = unix.SchedSetAttr(id, &unix.SchedAttr{Policy: unix.SCHED_IDLE}, 0)
			}
			if err != nil && !errors.Is(err, unix.ESRCH) {
				return fmt.Errorf("yield: %w", err)
			}
			done[id] = true
		}
	}
	return nil
}
