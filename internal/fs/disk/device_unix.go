//go:build unix

package disk

import (
	"io/fs"
	"syscall"
)

// SameDevice reports whether two files are known to be on one file system.
func SameDevice(a, b fs.FileInfo) bool {
	one, okA := a.Sys().(*syscall.Stat_t)
	other, okB := b.Sys().(*syscall.Stat_t)
	return okA && okB && one.Dev == other.Dev
}
