package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/bench/chaos"
)

func TestAllFaultsCanRunTogether(t *testing.T) {
	if all := chaosFaults("all"); !slices.Contains(all, "power") || slices.Contains(all, "fsync") || slices.Contains(all, "upgrade") {
		t.Errorf("a run can have disk faults or file faults, but all is %q", all)
	}
}

// TestReplayIsWhole: the schedule depends on more than the seed, and a command that
// leaves out what was given does another run.
func TestReplayIsWhole(t *testing.T) {
	for _, given := range []string{
		"--binary /a/chatnode --seed 7 --faults kill,pause --load 42s --calm 750ms --liveness 33s" +
			" --clients 5 --guests 2 --conversations 3 --nodes 5 --groups 4 --rate 12.5 --frontends 3 --pairs --node-env A=b" +
			" --old-binary /b/chatnode --memory-mib 256 --descriptors 512",
		"--binary bin/chatnode --faults none",
	} {
		set := func(line string) map[string]string {
			cmd := chaosCommand(&bytes.Buffer{}, &bytes.Buffer{})
			if err := cmd.Flags().Parse(strings.Fields(line)); err != nil {
				t.Fatalf("%s: %v", line, err)
			}
			all := map[string]string{}
			for name := range strings.FieldsSeq("binary seed faults load calm liveness clients guests conversations nodes groups rate frontends pairs node-env" +
				" old-binary memory-mib descriptors") {
				all[name] = cmd.Flags().Lookup(name).Value.String()
			}
			return all
		}
		want := set(given)
		cfg := chaos.DefaultConfig()
		cfg.Binary, cfg.Faults = want["binary"], chaosFaults(want["faults"])
		if strings.Contains(given, "--pairs") {
			cfg.Seed, cfg.Load, cfg.Calm, cfg.Liveness = 7, 42*time.Second, 750*time.Millisecond, 33*time.Second
			cfg.Clients, cfg.Guests, cfg.Conversations, cfg.Nodes, cfg.Groups, cfg.Rate = 5, 2, 3, 5, 4, 12.5
			cfg.Frontends, cfg.Pairs, cfg.NodeEnv = 3, true, []string{"A=b"}
			cfg.OldBinary, cfg.MemoryMiB, cfg.Descriptors = "/b/chatnode", 256, 512
		}
		res, err := chaos.Run(t.Context(), cfg) // refused: it names no directory
		if err == nil || res.Unfinished == "" {
			t.Fatalf("Run without a directory: %v, %+v", err, res)
		}
		line, ok := strings.CutPrefix(res.Replay, "chatbench chaos ")
		if !ok {
			t.Fatalf("the replay is %q", res.Replay)
		}
		if d := cmp.Diff(want, set(line)); d != "" {
			t.Errorf("%s: the replay %q differs (-want +got):\n%s", given, line, d)
		}
	}
}

// TestChaosRefuses: what cannot be run is no broken guarantee, and is known before a
// run, not after it.
func TestChaosRefuses(t *testing.T) {
	for _, tt := range []struct{ args, want string }{
		{"--clients 100", "clients: 100"},
		{"--faults earthquake", `"earthquake" is not one of`},
		{"--faults wipe --nodes 1", "wipe destroys a node's data"},
		{"--faults release", "pass the older one as --old-binary"},
		{"--faults clock-restart --descriptors 512", "cannot be combined with memory or descriptor limits"},
		{"--memory-mib -1", "memory_mib: -1"},
		{"--runs 0", "--runs: 0"},
		{"--results no/such/file", "--results: open no/such/file"},
	} {
		var out bytes.Buffer
		cmd := chaosCommand(&out, &out)
		cmd.SilenceErrors, cmd.SilenceUsage = true, true
		cmd.SetArgs(strings.Fields("--binary no/such/binary " + tt.args))
		err := cmd.ExecuteContext(t.Context())
		if err == nil || !strings.Contains(err.Error(), tt.want) || errors.Is(err, errBroken) || out.Len() > 0 {
			t.Errorf("%s: %v, %q; want an error with %q and no verdict", tt.args, err, out.String(), tt.want)
		}
	}
	var out bytes.Buffer
	cmd := chaosCommand(&out, &out)
	cmd.SilenceErrors, cmd.SilenceUsage = true, true
	cmd.SetArgs(strings.Fields("--binary no/such/binary --dir /proc/none"))
	var code exitError
	if err := cmd.ExecuteContext(t.Context()); !errors.As(err, &code) || code != exitUnjudged || !strings.Contains(out.String(), "NOT JUDGED: mkdir /proc/none") {
		t.Errorf("a directory that cannot be made: %v, %q", err, out.String())
	}
}

// TestRunsDoNotShare: the second of two runs in one directory is refused, and leaves
// what is there.
func TestRunsDoNotShare(t *testing.T) {
	cfg := chaos.DefaultConfig()
	cfg.Binary, cfg.Dir = "no/such/binary", t.TempDir()
	history := filepath.Join(cfg.Dir, "history.jsonl")
	if err := os.WriteFile(history, []byte("of another run"), 0o600); err != nil {
		t.Fatal(err)
	}
	res, err := chaos.Run(t.Context(), cfg)
	if !errors.Is(err, fs.ErrExist) || res.Kept != "" {
		t.Errorf("Run = %+v, %v; want %v", res, err, fs.ErrExist)
	}
	if b, err := os.ReadFile(history); string(b) != "of another run" {
		t.Errorf("the other run's history is %q, %v", b, err)
	}
}

func TestFailedRunSavesItsVerdict(t *testing.T) {
	cfg := chaos.DefaultConfig()
	cfg.Binary, cfg.Dir = "no/such/binary", t.TempDir()+"/run"
	res, failed := chaos.Run(t.Context(), cfg)
	b, err := os.ReadFile(filepath.Join(cfg.Dir, "verdict.json"))
	var saved chaos.Result
	if err := errors.Join(err, json.Unmarshal(b, &saved)); err != nil || failed == nil || saved.OK || saved.Unfinished != res.Unfinished || saved.Replay == "" {
		t.Errorf("the saved verdict is %s, %v; want that of %+v", b, err, res)
	}
}

// TestInterruptedRunLeavesNothing: what was interrupted has nothing to show.
func TestInterruptedRunLeavesNothing(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	cfg := chaos.DefaultConfig()
	cfg.Binary, cfg.Dir = "no/such/binary", t.TempDir()+"/run"
	res, err := chaos.Run(ctx, cfg)
	if err == nil || res.OK || res.Kept != "" {
		t.Errorf("Run = %+v, %v; want an error and nothing kept", res, err)
	}
	if _, err := os.Stat(cfg.Dir); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("%s is still there: %v", cfg.Dir, err)
	}
}

// TestExitCodeOfChaos: 1 says that a guarantee was broken, and nothing else does.
func TestExitCodeOfChaos(t *testing.T) {
	ended, end := context.WithCancel(t.Context())
	end()
	for _, tt := range []struct {
		ctx  context.Context
		args string
		want string
	}{
		{t.Context(), "--clients 100", "clients: 100"},
		{t.Context(), "--faults earthquake", `"earthquake" is not one of`},
		{t.Context(), "--results no/such/file", "--results: open no/such/file"},
		{t.Context(), "--faults disk,file", "cannot be combined"},
		{ended, "--dir " + t.TempDir(), "interrupted"},
	} {
		var out bytes.Buffer
		a := &app{stdout: &out, stderr: &out}
		code := a.run(tt.ctx, strings.Fields("chaos --binary no/such/binary "+tt.args))
		if code != exitUnjudged || !strings.Contains(out.String(), tt.want) {
			t.Errorf("%s: exit code %d, %q; want %d and %q", tt.args, code, out.String(), exitUnjudged, tt.want)
		}
	}
}

// TestVerdict: what is told of a run and what it counts as are the same.
func TestVerdict(t *testing.T) {
	for _, tt := range []struct {
		res  chaos.Result
		want string
	}{
		{chaos.Result{OK: true}, "seed 0: held;"},
		{chaos.Result{Unfinished: "no port"}, "seed 0: NOT JUDGED: no port;"},
		{chaos.Result{Failures: []string{"liveness"}}, "seed 0: BROKEN;"},
		{chaos.Result{Failures: []string{"liveness"}, Unfinished: "no final reads"}, "seed 0: BROKEN, and not judged further: no final reads;"},
	} {
		var out bytes.Buffer
		if err := tellRun(&out, tt.res); err != nil || !strings.HasPrefix(out.String(), tt.want) {
			t.Errorf("told %q, %v; want %q", out.String(), err, tt.want)
		}
	}
}
