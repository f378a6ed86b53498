//go:build !linux || !amd64

package clock

import (
	"errors"
	"os/exec"
	"time"
)

// Supported says whether this build can move a clock.
const Supported = false

// Jump is not possible here.
func Jump(int, time.Duration) error {
	return errors.New("moving a process's clock needs linux on amd64")
}

// Start is not possible here.
func Start(_ *exec.Cmd, offset time.Duration) error { return Jump(0, offset) }
