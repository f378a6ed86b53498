// Package bench implements the benchmark workloads of chatbench. The workloads use the client SDK, as any application
// would, and report their results as JSON lines.
//
// Invariants:
//
//	B1  Each result includes the configuration, versions, machine and seed that are needed to reproduce it.
//	B2  Open-loop workloads measure latency from the scheduled send time, so a stall counts against every request
//	    that it delays.
//	B3  Only responses within the measurement window are counted. CPU and disk counters are read at the start and end
//	    of the window.
//	B4  A workload stops cleanly when its context is canceled.
package bench
