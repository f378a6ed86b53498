//go:build !linux

package files

import (
	"errors"

	"github.com/chatnode/chatnode/internal/fs/disk"
)

func openDirect(disk.File) (disk.File, error) { return nil, errors.ErrUnsupported }

func allocate(disk.File, int64, int64) error { return nil }

func syncData(f disk.File) error { return f.Sync() }
