// Package shortage lets a node survive a brief lack of file descriptors or kernel memory. A node stops if it cannot write to its storage,
// but opening a file is safe to repeat.
package shortage

import (
	"context"
	"errors"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

const (
	retryInterval = 50 * time.Millisecond
	waitMax       = 30 * time.Second // a longer shortage is probably a leak, which a restart cures
)

// Retry calls open until it no longer fails for lack of descriptors or memory, for at most 30 seconds.
func Retry[T any](open func() (T, error)) (T, error) {
	for start := time.Now(); ; mono.Sleep(context.Background(), retryInterval) {
		opened, err := open()
		short := errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) || errors.Is(err, syscall.ENOMEM)
		if !short || time.Since(start) >= waitMax {
			return opened, err
		}
	}
}
