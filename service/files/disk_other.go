//go:build !linux

package files

import (
	"errors"
	"os"
)

func openDirect(string) (*os.File, error) { return nil, errors.ErrUnsupported }

func allocate(*os.File, int64, int64) error { return nil }

func syncData(f *os.File) error { return f.Sync() }
