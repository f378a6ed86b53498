package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/internal/testkit/check"
)

const timelineFile = "timeline.txt"

// search describes which seeds to run.
type search struct {
	first, seeds uint64
	repeat       int // runs of each seed
	parallel     int
	faults       []string // empty lets each seed choose
	skip         []string // faults to leave out
	dir          string   // keeps a subdirectory for each failed run
	keep         bool     // also for the others
	listIndex    bool     // every seed uses it
	scheduled    bool     // every seed schedules messages
	failFast     bool
	debug        bool
	profile      bool
}

// totals sums the results of a search.
type totals struct {
	result
	runs, failed int
	cpu          time.Duration
}

var errViolation = errors.New("a violation was found")

// run runs the seeds, and writes a line for each to out. If ctx is canceled, it returns the totals of those that have finished.
func (s *search) run(ctx context.Context, out io.Writer) (totals, error) {
	sum := totals{result: result{Injected: map[string]int{}}}
	var mu sync.Mutex // guards sum and out
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(s.parallel)
	all := int(s.seeds) * s.repeat
	for i := 0; i < all && ctx.Err() == nil; i++ {
		j := job{Seed: s.first + uint64(i/s.repeat), Faults: s.faults, ListIndex: s.listIndex, Scheduled: s.scheduled, Debug: s.debug, Profile: s.profile}
		j.Dir, j.Skip = filepath.Join(s.dir, fmt.Sprint(j.Seed)), s.skip
		if s.repeat > 1 {
			j.Dir += fmt.Sprint("-", i%s.repeat+1)
		}
		group.Go(func() error {
			res, cpu, err := runChild(ctx, j)
			if err != nil || len(res.Violations) == 0 && !s.keep {
				err = errors.Join(err, os.RemoveAll(j.Dir))
			}
			if err != nil {
				return err
			}
			mu.Lock()
			defer mu.Unlock()
			sum.add(res, cpu)
			fmt.Fprintf(out, "[%d/%d] seed %d: %d faults in %.0f simulated seconds, %.1f s of CPU time\n",
				sum.runs, all, j.Seed, res.faults(), res.Simulated.Seconds(), cpu.Seconds())
			s.printViolations(out, j, res)
			if len(res.Violations) > 0 && s.failFast {
				return errViolation
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil && !errors.Is(err, errViolation) && !errors.Is(err, context.Canceled) {
		return sum, err
	}
	return sum, nil
}

func runChild(ctx context.Context, j job) (res result, cpu time.Duration, err error) {
	self, errSelf := os.Executable()
	encoded, errJob := json.Marshal(j)
	if err := errors.Join(errSelf, errJob, os.RemoveAll(j.Dir), os.MkdirAll(j.Dir, 0o755)); err != nil {
		return res, 0, err
	}
	var stdout, stderr bytes.Buffer
	child := exec.CommandContext(ctx, self)
	child.Stdout, child.Stderr = &stdout, &stderr

	// The caller's variables come later, and take precedence.
	child.Env = append([]string{"GOGC=400", "GOTRACEBACK=all", "GORACE=halt_on_error=1"}, os.Environ()...)
	// One processor without preemption by signals keeps the order of goroutines as repeatable as the runtime allows.
	// The post-quantum key exchange would only cost CPU time.
	child.Env = append(child.Env, jobVariable+"="+string(encoded), "GOMAXPROCS=1", "GODEBUG=asyncpreemptoff=1,gcshrinkstackoff=1,randseednop=0,tlsmlkem=0")
	err = child.Run()
	switch {
	case ctx.Err() != nil:
		return res, 0, ctx.Err()
	case child.ProcessState == nil:
		return res, 0, err
	case err != nil:
		file := filepath.Join(j.Dir, "crash.txt")
		res.Violations = []check.Violation{{Rule: ruleCrash, Text: fmt.Sprintf("%v; see %s", err, file)}}
		err = os.WriteFile(file, append(stderr.Bytes(), stdout.Bytes()...), 0o644)
	default:
		err = json.Unmarshal(stdout.Bytes(), &res)
	}
	return res, child.ProcessState.UserTime() + child.ProcessState.SystemTime(), err
}

func (s *search) printViolations(out io.Writer, j job, res result) {
	if len(res.Violations) == 0 {
		return
	}
	fmt.Fprintf(out, "seed %d FAILED\n", j.Seed)
	for _, v := range res.Violations[:min(3, len(res.Violations))] {
		fmt.Fprintf(out, "  %.400s\n", describe(v))
	}
	repeat := fmt.Sprintf("make simulate SEEDS=1 FIRST=%d", j.Seed)
	if len(j.Faults) > 0 {
		repeat += " FAULTS=" + strings.Join(j.Faults, ",")
	}
	if len(j.Skip) > 0 {
		repeat += " SKIP=" + strings.Join(j.Skip, ",")
	}
	if j.ListIndex {
		repeat += " LIST_INDEX=1"
	}
	if j.Scheduled {
		repeat += " SCHEDULED=1"
	}
	fmt.Fprintf(out, "  timeline: %s\n  repeat:   %s\n", filepath.Join(j.Dir, timelineFile), repeat)
}

func (r *result) faults() (count int) {
	for _, n := range r.Injected {
		count += n
	}
	return count
}

func (t *totals) add(r result, cpu time.Duration) {
	t.runs++
	if len(r.Violations) > 0 {
		t.failed++
	}
	for name, n := range r.Injected {
		t.Injected[name] += n
	}
	t.Violations, t.Simulated, t.cpu = append(t.Violations, r.Violations...), t.Simulated+r.Simulated, t.cpu+cpu
	t.Operations, t.Acknowledged = t.Operations+r.Operations, t.Acknowledged+r.Acknowledged
	t.Compared, t.Decided, t.Undecided = t.Compared+r.Compared, t.Decided+r.Decided, t.Undecided+r.Undecided
	t.Copies.add(r.Copies)
	t.Rebuilds.add(r.Rebuilds)
}

func (t *totals) print(out io.Writer) {
	var kinds []string
	for _, f := range faults() {
		kinds = append(kinds, fmt.Sprintf("%s %d", f.name, t.Injected[f.name]))
	}
	fmt.Fprintf(out, "\nFaults by kind: %s\n", strings.Join(kinds, ", "))
	fmt.Fprintf(out, "Operations: %d, of which %d are acknowledged writes. Porcupine left %d of %d conversations undecided.\n",
		t.Operations, t.Acknowledged, t.Undecided, t.Decided+t.Undecided)
	fmt.Fprintf(out, "Snapshots installed from table files: %d, of which %d were resumed after a restart, and %d completed after a crash during the commit.\n",
		t.Copies.Installed, t.Copies.Resumed, t.Copies.Completed)
	fmt.Fprintln(out, &t.Rebuilds)
	fmt.Fprintf(out, "Simulated %v in %v of CPU time, with %.0f faults per CPU minute.\n",
		t.Simulated.Round(time.Second), t.cpu.Round(time.Second), float64(t.faults())/max(t.cpu, time.Millisecond).Minutes())
	fmt.Fprintf(out, "Runs: %d, failed: %d. Faults injected: %d, of %d kinds. Violations: %d.\n",
		t.runs, t.failed, t.faults(), len(t.Injected), len(t.Violations))
}
