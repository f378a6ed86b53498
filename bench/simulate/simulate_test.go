package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/require"
)

func TestMain(m *testing.M) {
	if os.Getenv(jobVariable) != "" {
		os.Exit(command(nil, os.Stdout, os.Stderr))
	}
	os.Exit(m.Run())
}

func TestFixedSeeds(t *testing.T) {
	for _, seed := range []uint64{4, 5, 17, 19} {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			var out bytes.Buffer
			sum, err := (&search{first: seed, seeds: 1, repeat: 1, parallel: 1, dir: dir, keep: true}).run(t.Context(), &out)
			timeline, _ := os.ReadFile(filepath.Join(dir, fmt.Sprint(seed), timelineFile))
			crash, _ := os.ReadFile(filepath.Join(dir, fmt.Sprint(seed), "crash.txt"))
			if err != nil || sum.failed > 0 {
				t.Fatalf("%v\n%s%s%s", err, &out, timeline, crash)
			}
			if !bytes.Contains(timeline, []byte("FAULT")) || !bytes.Contains(timeline, []byte("leading")) || sum.faults() < 3 {
				t.Errorf("the timeline lacks faults or elections:\n%s", timeline)
			}
			p := newPlan(seed, nil, false)
			if !p.beyondModel && (sum.faults() < 30 || sum.Acknowledged < 50 || sum.Decided == 0 || p.nodes > 1 && sum.Compared == 0) {
				t.Errorf("the run shows too little: %+v", sum)
			}
		})
	}
}

func TestInterruptedCopies(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var out bytes.Buffer
	sum, err := (&search{first: 2, seeds: 1, repeat: 1, parallel: 1, dir: dir, keep: true, faults: []string{"copy", "move"}}).run(t.Context(), &out)
	if c := sum.Copies; err != nil || sum.failed > 0 || c.Installed < 2 || c.Resumed == 0 || c.Completed == 0 {
		timeline, _ := os.ReadFile(filepath.Join(dir, "2", timelineFile))
		t.Fatalf("%v, copies %+v\n%s%s", err, c, &out, timeline)
	}
}

func TestSeedDeterminesTheSchedule(t *testing.T) {
	times := func(seed uint64) (all []string) {
		p := newPlan(seed, nil, false)
		for _, s := range p.schedule() {
			all = append(all, fmt.Sprint(s.at, s.fault, s.seed))
		}
		return all
	}
	if !reflect.DeepEqual(times(7), times(7)) || reflect.DeepEqual(times(7), times(8)) {
		t.Error("a seed must have one schedule, and another seed another")
	}
}

func TestSeedsCoverEveryFault(t *testing.T) {
	scheduled := map[string]bool{}
	for seed := range uint64(100) {
		p := newPlan(seed, nil, false)
		if p.beyondModel {
			scheduled["restore-image"] = true
			continue
		}
		for _, s := range p.schedule() {
			scheduled[s.fault.name] = true
		}
		for _, f := range p.lasting {
			scheduled[f.name] = true
		}
	}
	for _, f := range faults() {
		if !scheduled[f.name] {
			t.Errorf("no seed injects %s", f)
		}
	}
}

func TestCrashIsReportedWithItsSeed(t *testing.T) {
	dir := t.TempDir()
	var out bytes.Buffer
	sum, err := (&search{first: 9, seeds: 1, repeat: 1, parallel: 1, dir: dir, faults: []string{"unknown"}}).run(t.Context(), &out)
	crash, _ := os.ReadFile(filepath.Join(dir, "9", "crash.txt"))
	if err != nil || sum.failed != 1 || !strings.Contains(out.String(), "make simulate SEEDS=1 FIRST=9 FAULTS=unknown") || len(crash) == 0 {
		t.Errorf("%v, %d failed runs, crash file %q:\n%s", err, sum.failed, crash, &out)
	}
}

func TestBadArguments(t *testing.T) {
	errors := map[string]string{"--seeds 0": "--seeds must be", "--faults kil": `no fault "kil"`, "--first x": "--first", "5": "unexpected argument"}
	for args, want := range errors {
		var out bytes.Buffer
		if status := command(strings.Fields(args), &out, &out); status != exitError || !strings.Contains(out.String(), want) {
			t.Errorf("simulate %s exits with %d and prints %q", args, status, &out)
		}
	}
}

func TestNegativeControls(t *testing.T) {
	require.Extended(t)
	if out, err := exec.CommandContext(t.Context(), require.Program(t, "bash"), "../../scripts/simulate-controls.sh").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
