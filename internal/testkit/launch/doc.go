// Package launch manages real processes, mainly chatnode nodes, for benchmarks, chaos runs and tests. It starts them,
// waits until they are ready, signals them and restarts them. It also provides free ports, secrets, tokens and calls to
// the admin API.
//
//	L1  Signals are sent only to the process that Start created, and never after that process has been reaped.
//	L2  On Linux, a process does not outlive the program that started it.
//	L3  A process's output is written to a file, so that a failed run can be investigated.
package launch
