// Package launch runs real processes, above all nodes of chatnode, for measurements,
// for chaos and for tests: it starts them, waits until they serve, signals them and
// starts them again. It also has what they need from outside: free ports, secrets,
// tokens, and calls of the routes for operators.
//
//	L1  Signals go to the process that Start made, never to a name or a pid from
//	    elsewhere, and never after its end was collected.
//	L2  A process does not outlive the program that started it (on Linux).
//	L3  What it prints goes to a file, so that a failed run can be read.
package launch
