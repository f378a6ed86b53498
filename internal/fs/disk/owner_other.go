//go:build !linux

package disk

import "io/fs"

// InheritOwner does nothing on this operating system.
func InheritOwner(string, uintptr) {}

func inheritDirOwner(string) {}

func actsForOthers() bool { return false }

func noteTenant(string) (forget func()) { return func() {} }

// Owner returns the ID of the user who owns a file, if the operating system has such IDs.
func Owner(fs.FileInfo) (user int, ok bool) { return 0, false }
