//go:build !linux

package memlimit

func detect() int64 { return 0 }
