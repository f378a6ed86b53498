package cpubudget

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

const (
	sampleEvery = 200 * time.Millisecond
	servingFor  = time.Second      // after the last request
	lateFor     = 10 * time.Second // how long [Budget.Late] remembers a job

	// Raft combines more commands in each log entry as they queue up, so a node uses all the CPU time that it can get at almost any load,
	// and keeps its throughput when it gets less. It is saturated only if no CPU time is idle and its entries are large.
	spareCoresMin = 0.2
	largeEntry    = 8 // commands; a limit of 40 doubles the latency of requests at half of peak load

	// A process is overloaded while this many goroutines per core are waiting to run, on average, and it has less than a share of its cores
	// to spare. A burst makes the queue just as long, but leaves idle time in its own sample or in the one before. On a busy
	// node, a burst such as a garbage collection queues 10 to 20 goroutines per core, and a surge hundreds.
	runQueueMax   = 32
	spareShareMin = 1.0 / 8
)

// DelayMax is the highest result of [Budget.Delay].
const DelayMax = 4 * time.Second

// Budget is the CPU budget of one process. It is safe for concurrent use. It samples the load on demand, so an idle process pays nothing.
type Budget struct {
	cpu CPU

	served            atomic.Bool  // since the last sample
	commands, entries atomic.Int64 // proposed since the last sample
	spent, lateAt     [jobCount]atomic.Int64
	load              atomic.Pointer[load]
	sampling          sync.Mutex

	mu   sync.Mutex // guards next
	next int64      // when the slices that have been booked are paid for, from mono.Now
}

// load is an immutable sample.
type load struct {
	at, servedAt int64 // from mono.Now
	usage        Usage
	spent        float64 // seconds, by all jobs

	foreground float64 // cores that the process uses for anything but jobs
	exhausted  bool    // the process had less than spareShareMin
	mostlyJobs bool    // jobs use over a quarter of the cores, and everything else less
	share      float64 // cores that the jobs share while users are served
	delay      time.Duration
}

// New returns the budget of a process that runs on cpu.
func New(cpu CPU) *Budget {
	b, usage := &Budget{cpu: cpu, next: mono.Now()}, cpu.Usage()
	b.load.Store(&load{at: mono.Now(), servedAt: mono.Now() - int64(servingFor), usage: usage, share: usage.Cores / 4})
	for j := range Jobs {
		b.lateAt[j].Store(mono.Now() - int64(lateFor))
	}
	return b
}

// Served records that the process has done something for a user.
func (b *Budget) Served() {
	if b != nil && !b.served.Load() { // most calls then leave the cache line shared
		b.served.Store(true)
	}
}

// Serving reports whether the process has recently done something for a user.
func (b *Budget) Serving() bool {
	return b != nil && (mono.Since(b.current().servedAt) < servingFor || b.served.Load())
}

// Proposed records a Raft log entry that the process has proposed.
func (b *Budget) Proposed(commands int) {
	b.commands.Add(int64(commands))
	b.entries.Add(1)
}

// Foreground returns how many cores the process has recently used for anything but jobs.
func (b *Budget) Foreground() float64 {
	if b == nil {
		return 0
	}
	return b.current().foreground
}

// Delay returns how long to postpone work that can be merged with later work, such as the update of a conversation list. It is usually 0.
// It rises while the process is overloaded and falls otherwise, so it settles where requests stop queuing.
func (b *Budget) Delay() time.Duration {
	if b == nil {
		return 0
	}
	return b.current().delay
}

// Overloaded reports whether postponing work has not been enough, so that the process should drop or reject what it may.
func (b *Budget) Overloaded() bool { return b.Delay() > DelayMax/2 }

// Saturated reports whether jobs get only their minimums.
func (b *Budget) Saturated() bool { return b != nil && b.current().share == 0 }

// Yield lets all other work of the process go first.
func (b *Budget) Yield() {
	if b != nil {
		b.cpu.Park(0)
	}
}

// Spent returns the time for which a job has worked.
func (b *Budget) Spent(j Job) time.Duration { return time.Duration(b.spent[j].Load()) }

// Late returns the names of the jobs that have recently exceeded the budget in order to meet a deadline.
func (b *Budget) Late() (names []string) {
	for j := range Jobs {
		if mono.Since(b.lateAt[j].Load()) < lateFor {
			names = append(names, j.String())
		}
	}
	return names
}

func (b *Budget) current() *load {
	if mono.Since(b.load.Load().at) >= sampleEvery && b.sampling.TryLock() {
		if last := b.load.Load(); mono.Since(last.at) >= sampleEvery {
			b.load.Store(b.sample(last))
		}
		b.sampling.Unlock()
	}
	return b.load.Load()
}

func (b *Budget) sample(last *load) *load {
	l := &load{at: mono.Now(), servedAt: last.servedAt, usage: b.cpu.Usage()}
	if b.served.Swap(false) {
		l.servedAt = l.at
	}
	late := false
	for j := range Jobs {
		l.spent += b.Spent(j).Seconds()
		late = late || b.lateAt[j].Load() >= last.at
	}
	elapsed := time.Duration(l.at - last.at)
	rate := func(seconds float64) float64 { return seconds / elapsed.Seconds() }

	cores, used, jobs := l.usage.Cores, rate(l.usage.Used-last.usage.Used), rate(l.spent-last.spent)
	l.foreground = used - 1.4*jobs // garbage collection adds to the cost of jobs
	l.mostlyJobs = jobs > cores/4 && l.foreground < cores/4

	spare := cores - used
	if l.usage.Idle > 0 {
		spare = min(spare, rate(l.usage.Idle-last.usage.Idle))
	}
	l.exhausted = spare < spareShareMin*cores

	l.delay = max(last.delay-elapsed, 0)
	longerThanBurst := l.exhausted && (last.exhausted || elapsed >= 2*sampleEvery)
	if longerThanBurst && rate(l.usage.Queued-last.usage.Queued) > runQueueMax*cores {
		l.delay = min(last.delay+2*sampleEvery, DelayMax) // in fixed steps, because one pause of the process is no overload
	}

	commands, entries := b.commands.Swap(0), b.entries.Swap(0)
	if spare > spareCoresMin || commands <= largeEntry*entries && l.delay <= DelayMax/2 && !late {
		l.share = max(cores/4, (spare+jobs)/2)
	}
	return l
}

// book returns how long a task must wait after it has worked for a time. If that would be longer than `longest`, it books nothing.
func (b *Budget) book(worked, longest time.Duration, share float64) (wait time.Duration, ok bool) {
	if share == 0 {
		return longest, false
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	now := mono.Now()
	paid := max(b.next, now-int64(worked)) + int64(float64(worked)/share)
	if wait = time.Duration(paid - now); wait > longest {
		return longest, false
	}
	b.next = paid
	return max(wait, 0), true
}
