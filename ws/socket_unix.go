//go:build unix

package ws

import (
	"errors"
	"syscall"
)

// writeSocket writes as much of p as a non-blocking socket accepts.
func writeSocket(fd uintptr, p []byte) (int, error) {
	for {
		n, err := writeOnce(fd, p)
		switch {
		case err == nil:
			return n, nil
		case errors.Is(err, syscall.EAGAIN):
			return 0, nil
		case !errors.Is(err, syscall.EINTR):
			return 0, err
		}
	}
}
