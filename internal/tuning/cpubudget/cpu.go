package cpubudget

import (
	"context"
	"runtime"
	"runtime/metrics"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/tuning/cputime"
)

// CPU is the processors on which a process runs.
type CPU interface {
	Usage() Usage
	// Time returns the CPU time that the process has used. It is much cheaper than Usage.
	Time() time.Duration
	// Park waits for at least d, and preferably until the process has nothing else to do.
	Park(d time.Duration)
}

// Usage is a reading of a [CPU]. Its times are totals in seconds.
type Usage struct {
	Cores  float64 // that the process may use
	Used   float64 // by the process
	Idle   float64 // of the machine; 0 if it is unknown
	Queued float64 // the sum of the times for which goroutines were ready but did not run
}

// OS is the real machine.
type OS struct{}

// Usage implements [CPU].
func (OS) Usage() Usage {
	const sampledOneIn = 8 // by the runtime; see TestQueuedTime
	sample := []metrics.Sample{{Name: "/sched/latencies:seconds"}}
	metrics.Read(sample)
	waits, seconds := sample[0].Value.Float64Histogram(), 0.0
	for i, n := range waits.Counts {
		seconds += sampledOneIn * float64(n) * max(waits.Buckets[i], 0)
	}
	cores := min(float64(runtime.GOMAXPROCS(0)), cputime.Quota())
	return Usage{Cores: cores, Used: cputime.Used().Seconds(), Idle: cputime.Idle().Seconds(), Queued: seconds}
}

// Time implements [CPU].
func (OS) Time() time.Duration { return cputime.Used() }

// Park implements [CPU].
func (OS) Park(d time.Duration) {
	if !parkInPoller(d) {
		mono.Sleep(context.Background(), d)
		runtime.Gosched()
	}
}

// Virtual is a [CPU] with a constant load, for code that runs in virtual time. Its fields are the rates at which those of [Usage] grow.
type Virtual struct{ Cores, Used, Queued float64 }

// Usage implements [CPU].
func (v Virtual) Usage() Usage {
	now := time.Duration(mono.Now()).Seconds()
	return Usage{Cores: v.Cores, Used: v.Used * now, Queued: v.Queued * now}
}

// Time implements [CPU].
func (v Virtual) Time() time.Duration { return time.Duration(v.Used * float64(mono.Now())) }

// Park implements [CPU].
func (Virtual) Park(d time.Duration) { mono.Sleep(context.Background(), d) }
