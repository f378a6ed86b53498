//go:build !linux

package hugepage

// Heap does nothing here.
func Heap() error { return nil }
