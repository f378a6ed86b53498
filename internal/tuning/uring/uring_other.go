//go:build !linux

package uring

import (
	"errors"
	"os"
)

// Ring is available only on Linux.
type Ring struct{}

// Sandboxed returns false, because only Linux has seccomp.
func Sandboxed() bool { return false }

// New returns [errors.ErrUnsupported].
func New() (*Ring, error) { return nil, errors.ErrUnsupported }

// WriteAt does nothing, and reports that.
func (*Ring) WriteAt(*os.File, []byte, int64, bool) (done bool, err error) { return false, nil }

// Close does nothing.
func (*Ring) Close() error { return nil }
