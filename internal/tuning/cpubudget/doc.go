// Package cpubudget decides how much CPU time a process gives to work for which no user is waiting (ADR 0133).
//
// Go has no priorities. While every processor runs a background job, the network is polled only every 10 ms, and a message needs several
// such wake-ups. Jobs therefore work in short slices, and wait between them for their turn in one shared [Budget].
//
// Invariants:
//
//	B1  Jobs never wait while the process serves no users.
//	B2  Otherwise they share half of the CPU time that requests leave, and at least a quarter of the cores. On a saturated machine, they
//	    share nothing while requests are queuing or a job is late.
//	B3  A task gets the minimum that it asks for, however many requests there are. While mostly jobs run, late tasks take turns.
//	B4  A nil Budget or Task imposes no limit.
package cpubudget
