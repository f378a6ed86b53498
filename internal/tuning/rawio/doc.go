// Package rawio reads and writes sockets without notifying the Go scheduler.
//
// The scheduler assumes that a system call may block. In a process that is often idle, each call therefore wakes the runtime's monitor
// thread, which costs more than transferring a small message. Go's sockets never block, so that is not needed for them.
package rawio
