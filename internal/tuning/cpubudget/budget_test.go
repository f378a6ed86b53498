package cpubudget

import (
	"math"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// oversleeping is a CPU on which every wait takes longer than requested, as in a busy process.
type oversleeping struct {
	Virtual
	by time.Duration
}

func (c oversleeping) Park(d time.Duration) { time.Sleep(d + c.by) }

func TestShares(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // the race detector can crash if two threads fire timers of a bubble at once (golang/go#78156)
	saturated := Virtual{Cores: 2, Used: 2}
	for name, tt := range map[string]struct {
		cpu            CPU
		commands       int // per log entry; 0 if there are no users, and -1 on a follower
		minimums, want []float64
		late           []string
	}{
		"no users":            {cpu: saturated, minimums: []float64{.01, .01, Late}, want: []float64{1, 1, 1}},
		"many idle cores":     {cpu: Virtual{Cores: 16, Used: 4}, commands: 1, minimums: []float64{.01, .01, Late}, want: []float64{1, 1, 1}},
		"small entries":       {cpu: saturated, commands: 2, minimums: []float64{.01, .01}, want: []float64{.25, .25}},
		"a follower":          {cpu: saturated, commands: -1, minimums: []float64{.01}, want: []float64{.5}},
		"requests are queued": {cpu: saturated, commands: 50, minimums: []float64{.01, .25, Blocking}, want: []float64{.01, .25, 1}},
		"a deadline":          {cpu: saturated, commands: 2, minimums: []float64{Late, .01}, want: []float64{1, .01}, late: []string{"backup"}},
		"late tasks wait for each other": {
			cpu: oversleeping{Virtual{Cores: 2, Used: 1.5}, time.Millisecond}, commands: 1,
			minimums: []float64{Late, Late}, want: []float64{.5, .5}, late: []string{"backup", "compaction"},
		},
		"slow wake-ups": {
			cpu: oversleeping{saturated, 10 * time.Millisecond}, commands: 50,
			minimums: []float64{Late, .25}, want: []float64{Late, .25}, late: []string{"backup"},
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			const seconds = 20
			b, end := New(tt.cpu), time.Now().Add(seconds*time.Second)
			var tasks sync.WaitGroup
			for i, minimum := range tt.minimums {
				tasks.Go(func() {
					for task := b.Task(Job(i), func() float64 { return minimum }); time.Now().Before(end); task.Pace() {
						time.Sleep(time.Millisecond) // the work
						if tt.commands != 0 {
							b.Served()
						}
						if tt.commands > 0 {
							b.Proposed(tt.commands)
						}
					}
				})
			}
			tasks.Wait()
			for i, want := range tt.want {
				if got := b.Spent(Job(i)).Seconds() / seconds; math.Abs(got-want) > 0.01+want/20 || got < want*0.95 {
					t.Errorf("%s: task %d got %.3f cores, want %.2f", name, i, got, want)
				}
			}
			if !slices.Equal(b.Late(), tt.late) {
				t.Errorf("%s: the late jobs are %v, want %v", name, b.Late(), tt.late)
			}
			time.Sleep(lateFor + waitMax)
			if b.Late() != nil {
				t.Errorf("%s: %v stay late", name, b.Late())
			}
		})
	}
}

// scripted is a CPU whose readings the test advances.
type scripted struct {
	Virtual
	usage Usage
}

func (c *scripted) Usage() Usage { return c.usage }

// A long run queue is an overload only while no CPU time is left, whether this process or another one uses it.
func TestDelayFollowsTheRunQueue(t *testing.T) {
	type sample struct{ goroutines, used, idle float64 }
	busy, quiet, surge := sample{runQueueMax, 2, 0}, sample{1, 0.1, 1.9}, sample{100, 2, 0}
	for name, tt := range map[string]struct {
		pattern []sample // is repeated
		each    time.Duration
		repeats int
		want    time.Duration
	}{
		"a busy process":                  {[]sample{busy}, sampleEvery, 50, 0},
		"one long pause":                  {[]sample{busy, {1000, 0, 0}}, time.Minute, 1, 2 * sampleEvery},
		"a burst in every sample":         {[]sample{{100, 1.2, 0.6}}, sampleEvery, 50, 0},
		"bursts that fill a whole sample": {[]sample{{100, 1, 1}, surge, {100, 1, 1}, quiet}, sampleEvery, 50, 0},
		"a collection on a busy node":     {[]sample{{32, 2, 0}}, sampleEvery, 10, 0},
		"a surge":                         {[]sample{surge}, sampleEvery, 50, DelayMax},
		"a surge on a shared machine":     {[]sample{{100, 0.5, 0}}, sampleEvery, 50, DelayMax},
		"a surge on a large machine":      {[]sample{{100, 2, 30}}, sampleEvery, 50, DelayMax},
		"the end of a surge":              {append(slices.Repeat([]sample{surge}, 50), quiet), DelayMax, 1, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			cpu := &scripted{usage: Usage{Cores: 2, Idle: 1}}
			b := New(cpu)
			for _, s := range slices.Repeat(tt.pattern, tt.repeats) {
				time.Sleep(tt.each)
				cpu.usage.Queued += s.goroutines * tt.each.Seconds()
				cpu.usage.Used += s.used * tt.each.Seconds()
				cpu.usage.Idle += s.idle * tt.each.Seconds()
				if b.Delay() > tt.want && tt.pattern[0] != surge {
					t.Errorf("%s: the delay rose to %v", name, b.Delay())
				}
			}
			if b.Delay() != tt.want || b.Overloaded() != (tt.want == DelayMax) {
				t.Errorf("%s: the delay is %v, and overloaded is %v", name, b.Delay(), b.Overloaded())
			}
		})
	}
}

// With one processor, all goroutines but one are waiting at any time, however slow the machine is.
func TestQueuedTime(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const goroutines = 200
	var all sync.WaitGroup
	var waited atomic.Int64
	before := OS{}.Usage()
	for range goroutines {
		all.Go(func() {
			began := time.Now()
			for range 400 {
				runtime.Gosched()
			}
			waited.Add(int64(time.Since(began)))
		})
	}
	all.Wait()
	if ratio := (OS{}.Usage().Queued - before.Queued) / time.Duration(waited.Load()).Seconds(); ratio < 0.3 || ratio > 3 {
		t.Errorf("the estimate is %.2f times the real wait: the runtime may sample at another rate", ratio)
	}
}

func TestParkLetsOtherWorkGoFirst(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux has timer descriptors; elsewhere, Park sleeps and gives no priority")
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const rounds = 100
	first := 0
	for range rounds {
		var finished atomic.Bool
		var other sync.WaitGroup
		other.Go(func() {
			for range 50 {
				runtime.Gosched()
			}
			finished.Store(true)
		})
		if !parkInPoller(0) {
			t.Fatal("no timer descriptor is available")
		}
		if finished.Load() {
			first++
		}
		other.Wait()
	}
	if first < rounds/2 { // the runtime's monitor also polls now and then
		t.Errorf("the other work went first in %d of %d rounds", first, rounds)
	}
}
