package cpubudget

import (
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// Job is a kind of background work.
type Job int

// The jobs that use the budget.
const (
	Backup Job = iota
	Compaction
	Copy
	Flush
	Index
	Move
	Notify
	Purge
	jobCount
)

// Jobs yields all jobs.
func Jobs(yield func(Job) bool) {
	for j := range jobCount {
		if !yield(j) {
			return
		}
	}
}

// String returns the job's name in metrics and in the status.
func (j Job) String() string {
	return [jobCount]string{
		Backup: "backup", Compaction: "compaction", Copy: "copy", Flush: "flush", Index: "index", Move: "move", Notify: "notify", Purge: "purge",
	}[j]
}

// Minimums of a task, as fractions of one core.
const (
	Late     = 0.75 // a deadline is at risk; the task also takes all idle time, but lets requests pass between its slices
	Blocking = 1.0  // users are waiting for the task, or soon will be, so it never waits
)

const (
	slice        = 500 * time.Microsecond
	stepMax      = 50 * time.Millisecond  // a task that takes longer between two calls is assumed to have been blocked
	waitMax      = 250 * time.Millisecond // so short that a wait need not be interrupted when the minimum rises or the process stops
	rowsPerCheck = 32
)

// Task accounts for the work of one goroutine. It holds no resources, so it may be abandoned at any time.
type Task struct {
	budget  *Budget
	job     Job
	minimum func() float64

	since int64         // the start of the work that has not been counted yet, from mono.Now
	owed  time.Duration // work for which the task has not waited yet; negative if it has waited too long
	rows  uint
}

// Task starts a task. The function minimum returns the fraction of one core that it currently needs, which must be positive.
func (b *Budget) Task(job Job, minimum func() float64) *Task {
	if b == nil {
		return nil
	}
	return &Task{budget: b, job: job, minimum: minimum, since: mono.Now()}
}

// Resume records that the task has not worked since its last call.
func (t *Task) Resume() {
	if t != nil {
		t.since = mono.Now()
	}
}

// Row is a cheaper [Task.Pace] for loops over rows.
func (t *Task) Row() {
	if t != nil {
		if t.rows++; t.rows%rowsPerCheck == 0 {
			t.Pace()
		}
	}
}

// Pace counts the time since the last call as work, and waits if the task's slice has ended. The caller must hold no lock that a request needs.
func (t *Task) Pace() {
	if t == nil {
		return
	}
	b, now := t.budget, mono.Now()
	worked := min(time.Duration(now-t.since), stepMax)
	b.spent[t.job].Add(int64(worked))
	t.since, t.owed = now, t.owed+worked
	if t.owed < slice {
		return
	}
	minimum := t.minimum()
	if minimum >= Blocking || !b.Serving() {
		t.owed = 0
		return
	}
	workPerWait := minimum / (1 - minimum)
	wait, booked := b.book(t.owed, min(time.Duration(float64(t.owed)/workPerWait), waitMax), b.current().share)
	if !booked && minimum >= Late {
		b.lateAt[t.job].Store(now)
		wait = 0
	}
	b.cpu.Park(wait)
	t.since = mono.Now()
	if b.current().mostlyJobs { // tasks that made up for waiting for each other would leave requests no gaps
		t.owed = 0
		return
	}
	earned := time.Duration(float64(t.since-now) * workPerWait) // on a busy process, the wait is much longer than requested
	t.owed = max(min(t.owed-earned, 0), -time.Second)
}
