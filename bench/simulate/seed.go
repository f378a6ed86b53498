package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"math/rand"
	"os"
	"path/filepath"
	"runtime/pprof"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/test/sim"
)

// Each seed runs in a child process, so that a panic fails only that seed, and so that seeds share no random numbers or goroutines.
const (
	jobVariable     = "CHATNODE_SIMULATE_JOB"
	stoppedMax      = 20 * time.Second // of real time without progress of virtual time
	costsStoppedMax = 10 * time.Minute // the same for the large clusters of the counting mode
)

// job is what a child process is asked to do.
type job struct {
	Seed      uint64
	Faults    []string
	Skip      []string
	ListIndex bool
	Scheduled bool
	Dir       string // receives the timeline, and the history of a failed run
	Debug     bool
	Profile   bool
}

// runJob is the main function of a child process. It writes the result to out.
func runJob(encoded string, out io.Writer) error {
	var j job
	if err := json.Unmarshal([]byte(encoded), &j); err != nil {
		return fmt.Errorf("%s: %w", jobVariable, err)
	}
	only, err := findFaults(j.Faults...)
	if err != nil {
		return err
	}
	timeline, err := os.Create(filepath.Join(j.Dir, timelineFile))
	if err != nil {
		return err
	}
	defer timeline.Close()
	if j.Profile {
		profile, err := os.Create(filepath.Join(j.Dir, "cpu.pprof"))
		if err != nil {
			return err
		}
		defer profile.Close()
		if err := pprof.StartCPUProfile(profile); err != nil {
			return err
		}
		defer pprof.StopCPUProfile()
	}
	level := slog.LevelInfo
	if j.Debug {
		level = slog.LevelDebug
	}
	var r *run
	p := newPlan(j.Seed, only, j.ListIndex)
	p.backupDir = filepath.Join(j.Dir, "backup")
	p.remove(func(f fault) bool { return slices.Contains(j.Skip, f.name) })
	if j.Scheduled {
		p.addScheduled()
	}
	if err := inBubble(j.Seed, stoppedMax, func(ctx context.Context) { r = simulate(ctx, p, timeline, level) }); err != nil {
		return err
	}
	res := r.judge(timeline)
	if len(res.Violations) > 0 {
		var stacks bytes.Buffer // show where a node is stuck
		err = errors.Join(pprof.Lookup("goroutine").WriteTo(&stacks, 1), os.WriteFile(filepath.Join(j.Dir, "goroutines.txt"), stacks.Bytes(), 0o644),
			os.WriteFile(filepath.Join(j.Dir, "history.jsonl"), r.history.Bytes(), 0o644))
	}
	return errors.Join(err, json.NewEncoder(out).Encode(res))
}

// inBubble runs fn in virtual time, with all random numbers seeded that can be. When fn returns, virtual time stops, and the goroutines
// that fn has left behind stay blocked. A process can call inBubble only once.
func inBubble(seed uint64, patience time.Duration, fn func(context.Context)) error {
	done, never := make(chan struct{}), make(chan struct{})
	var ticks atomic.Int64 // of virtual time; short, so that a busy machine does not look like a standstill
	bubble := func(*testing.T) {
		ctx := context.Background()
		go func() {
			for mono.Sleep(ctx, time.Until(sim.Epoch())); ; mono.Sleep(ctx, 20*time.Millisecond) {
				ticks.Add(1)
			}
		}()
		fn(ctx)
		close(done)
		<-never // a channel from outside the bubble keeps its clock from advancing
	}
	// Only a test can start a bubble.
	if err := flag.CommandLine.Parse(nil); err != nil {
		return err
	}
	go testing.Main(func(_, _ string) (bool, error) { return true, nil }, []testing.InternalTest{{Name: "simulation", F: func(t *testing.T) {
		t.Helper()
		rand.Seed(int64(seed)) //nolint:staticcheck // hashicorp/raft draws its timeouts from the global source
		synctest.Test(t, bubble)
	}}}, nil, nil)
	for last := int64(-1); last != ticks.Load(); {
		last = ticks.Load()
		select {
		case <-done:
			return nil
		case <-time.After(patience):
		}
	}
	return errors.Join(errors.New("virtual time has stopped: a goroutine spins, or waits for a mutex whose holder waits for the network or the disk"),
		pprof.Lookup("goroutine").WriteTo(os.Stderr, 2))
}
