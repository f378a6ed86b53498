//go:build !unix

package disk

import "os"

func lockExclusive(*os.File) error { return ErrNoLocks }

func unlock(*os.File) error { return nil }
