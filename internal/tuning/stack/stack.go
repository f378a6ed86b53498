// Package stack grows the stack of a new goroutine in one step.
package stack

// frameBytes makes the runtime allocate a stack of 16 KiB, which is enough for most reads of the store.
const frameBytes = 10 << 10

// Grow is called at the start of a short-lived goroutine that will make deep calls. The runtime would otherwise double the stack several
// times, and adjust every frame each time. Growing a nearly empty stack is much cheaper.
func Grow() { reserve(0) }

// reserve has a large frame, but does not clear it if i is 0.
//
//go:noinline
func reserve(i int) byte {
	if i == 0 {
		return 0
	}
	var frame [frameBytes]byte
	frame[i/2] = 1
	return frame[i]
}
