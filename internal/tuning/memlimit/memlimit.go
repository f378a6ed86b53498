// Package memlimit finds out how much memory the process may use, so that defaults fit a small machine or container.
package memlimit

import "sync"

// Ample is the amount of memory for which the default sizes of caches and buffers were chosen.
const Ample = 2 << 30

// Bytes returns the machine's memory, or the limit of the process's cgroup if that is lower. It returns 0 if neither is known.
func Bytes() int64 { return limit() }

var limit = sync.OnceValue(detect)

// Small reports whether the process is known to have less than [Ample] memory.
func Small() bool { return Bytes() > 0 && Bytes() < Ample }

// Scale reduces the default size of a cache or buffer in proportion to the memory, but not below 1 MiB.
func Scale[T int | int64 | uint64](bytes T) T {
	if !Small() {
		return bytes
	}
	return min(bytes, T(max(int64(bytes)*Bytes()/Ample, 1<<20)))
}

// Connections returns how many WebSocket connections a process with the given result of [Bytes] accepts.
func Connections(memory int64) int {
	const each = 48 << 10 // with TLS, the kernel's socket and room for the garbage collector
	if memory <= 0 {
		return 100_000
	}
	return int(memory / each)
}
