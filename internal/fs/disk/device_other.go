//go:build !unix

package disk

import "io/fs"

// SameDevice reports whether two files are known to be on one file system.
func SameDevice(_, _ fs.FileInfo) bool { return false }
