// Package clock shifts the wall clock of one running process.
//
// Go programs read the time through the vDSO, so a preloaded library has no effect on them. This package replaces
// __vdso_clock_gettime in the process's private copy of the vDSO with code that makes the real call and adds an offset
// to the wall clock. The monotonic clock is unchanged.
//
//	V1  Only the given process is modified, and all its threads are stopped during the change.
//	V2  Jump(pid, 0) restores the correct time.
package clock
