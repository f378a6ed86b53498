package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/bench/chaos"
	"github.com/chatnode/chatnode/bench/target"
)

// chaosFlags are the flags of chaos that are no field of its configuration.
type chaosFlags struct {
	runs    int
	results string
	verbose bool
	list    bool
	faults  string
	dir     string
}

// chaosCommand tries to break a cluster of real processes.
func chaosCommand(stdout, stderr io.Writer) *cobra.Command {
	cfg, f := chaos.DefaultConfig(), chaosFlags{}
	cmd := &cobra.Command{
		Use:   "chaos",
		Short: "Inject process, network and disk faults under load, and check the guarantees",
		Long: `chaos starts a cluster, and runs clients that write, read, subscribe, disconnect and reconnect. It
injects faults on a schedule that is derived from --seed. It then removes all faults and checks the
recorded operations against the final logs of all replicas.

The exit status is 1 if a guarantee was violated. Otherwise, it is 2 if a run was inconclusive, was
interrupted or could not start. For a failed or inconclusive run, chaos keeps the history, logs and
data, and prints the command that replays the run.

--faults accepts a comma-separated list of fault names (see --list) and fault groups. The groups are
process, network, delay, front, disk, file, data, zone, slots, clock, release and all. The group all
omits the group file, which cannot be combined with disk faults, and the group release, which needs
--old-binary. Network and disk faults and --memory-mib require root.`,
		Example: "  chatbench chaos --faults kill-leader,pause --runs 3",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.list {
				return listFaults(stdout)
			}
			cfg.Faults = chaosFaults(f.faults)
			level := slog.LevelWarn
			if f.verbose {
				level = slog.LevelInfo
			}
			cfg.Logger = slog.New(slog.NewTextHandler(stderr, &slog.HandlerOptions{Level: level}))
			if cfg.Binary == "" {
				found, err := target.FindBinary("")
				if err != nil {
					return codedError{err, exitUnjudged}
				}
				cfg.Binary = found
			}
			err := chaosRuns(cmd, cfg, f, stdout, stderr)
			if err != nil && !errors.Is(err, errBroken) {
				err = codedError{err, exitUnjudged}
			}
			return err
		},
	}
	fl := cmd.Flags()
	fl.StringVar(&cfg.Binary, "binary", "", "path of the chatnode binary (default: next to chatbench, or in PATH)")
	fl.StringVar(&cfg.OldBinary, "old-binary", "", "path of an older chatnode release to start the cluster with, for the fault group release")
	flag(fl, &cfg.MemoryMiB, "memory-mib", "memory limit of each node and front-end in MiB, enforced by a cgroup (default: none)")
	flag(fl, &cfg.Descriptors, "descriptors", "limit on the open files of each node and front-end (default: inherited)")
	fl.StringVar(&f.dir, "dir", "", "directory for the data of the runs (default: a temporary directory)")
	fl.Uint64Var(&cfg.Seed, "seed", 1, "random seed of the first run; each later run adds 1")
	fl.IntVar(&f.runs, "runs", 1, "number of runs")
	flag(fl, &cfg.Nodes, "nodes", "number of nodes in the cluster")
	flag(fl, &cfg.Groups, "groups", "number of Raft groups for conversations")
	flag(fl, &cfg.Frontends, "frontends", "number of front-ends that clients connect to (default: 2 if a fault needs front-ends, otherwise 0)")
	fl.StringVar(&f.faults, "faults", "process", "comma-separated faults or fault groups to inject")
	fl.BoolVar(&cfg.Pairs, "pairs", false, "inject two faults at a time")
	flag(fl, &cfg.Load, "load", "how long to run the load and inject faults")
	flag(fl, &cfg.Calm, "calm", "maximum pause between faults")
	flag(fl, &cfg.Liveness, "liveness", "time within which the cluster must recover after the faults are removed")
	flag(fl, &cfg.Clients, "clients", "number of clients that write messages")
	flag(fl, &cfg.Conversations, "conversations", "number of conversations")
	flag(fl, &cfg.Guests, "guests", "number of users who are repeatedly added to and removed from conversations")
	flag(fl, &cfg.Rate, "rate", "operations per second for each client")
	fl.BoolVar(&cfg.Changes, "changes", cfg.Changes, "enable the change stream, and check it with a consumer that is killed at random")
	fl.StringSliceVar(&cfg.NodeEnv, "node-env", nil, "environment variables for the nodes, as NAME=VALUE")
	fl.BoolVar(&cfg.Keep, "keep", false, "also keep the history, logs and data of successful runs")
	fl.StringVar(&f.results, "results", "", "append the result of each run to this file as a JSON line")
	fl.BoolVar(&f.verbose, "verbose", false, "log each fault to standard error")
	fl.BoolVar(&f.list, "list", false, "list the available faults and exit")
	return cmd
}

func listFaults(w io.Writer) error {
	for _, f := range chaos.Faults() {
		if _, err := fmt.Fprintf(w, "%-15s %s\n", f.Name, f.About); err != nil {
			return err
		}
	}
	return nil
}

// faultGroups are the names that stand for many.
var faultGroups = map[string][]string{
	"process": {"kill", "kill-leader", "kill-two", "kill-all", "restart", "restart-all", "pause", "pause-leader", "transfer"},
	"network": {"isolate", "isolate-leader", "split", "bridge", "one-way", "loss", "rate"},
	"delay":   {"delay", "late"},
	"front":   {"kill-front", "restart-front", "pause-front", "cut-front", "followers-front", "delay-front"},
	"disk":    {"power", "power-all", "full"},
	"file":    {"fsync", "torn", "enospc", "slow-disk", "stall-disk"},
	"zone":    {"kill-zone"},
	"data":    {"membership", "wipe", "corrupt", "rollback", "clone", "old-image"},
	"slots":   {"move", "move-kill", "move-cancel", "hot-slot", "add-groups"},
	"clock":   {"clock"},
	"release": {"upgrade", "downgrade", "finalize"},
}

func chaosFaults(list string) []string {
	var res []string
	for name := range strings.SplitSeq(list, ",") {
		switch group, ok := faultGroups[name]; {
		case name == "none" || name == "":
		case name == "all":
			omitted := slices.Concat(faultGroups["file"], faultGroups["release"])
			res = append(res, slices.DeleteFunc(chaos.Names(), func(f string) bool { return slices.Contains(omitted, f) })...)
		case ok:
			res = append(res, group...)
		default:
			res = append(res, name)
		}
	}
	slices.Sort(res)
	return slices.Compact(res)
}

// exitUnjudged says that a run could not be judged.
const exitUnjudged = 2

// errBroken says that at least one run found a broken guarantee.
var errBroken = errors.New("a guarantee was broken")

func chaosRuns(cmd *cobra.Command, cfg chaos.Config, f chaosFlags, stdout, stderr io.Writer) (err error) {
	if f.runs < 1 {
		return fmt.Errorf("--runs: %d must be at least 1", f.runs)
	}
	cfg.Dir = "." // each run gets its own
	if err := cfg.Validate(); err != nil {
		return err
	}
	results, err := appendTo(cmp.Or(f.results, os.DevNull)) // before the first run, whose result would be lost
	if err != nil {
		return fmt.Errorf("--results: %w", err)
	}
	defer func() { err = errors.Join(err, results.Close()) }()
	if f.dir == "" {
		dir, err := os.MkdirTemp("", "chaos-")
		if err != nil {
			return err
		}
		defer func() { _ = os.Remove(dir) }() // stays when a run is kept in it
		f.dir = dir
	}
	broken, open, first := 0, 0, cfg.Seed
	for i := range f.runs {
		cfg.Seed = first + uint64(i)
		cfg.Dir = filepath.Join(f.dir, fmt.Sprintf("seed-%d-%d-%d", cfg.Seed, time.Now().Unix(), os.Getpid()))
		res, err := chaos.Run(cmd.Context(), cfg)
		if errors.Is(err, chaos.ErrMeans) {
			return err
		}
		if err != nil && cmd.Context().Err() != nil {
			if broken > 0 || len(res.Failures) > 0 {
				err = errors.Join(err, errBroken)
			}
			return errors.Join(err, tellKept(stderr, res))
		}
		if err := errors.Join(tellRun(stdout, res), json.NewEncoder(results).Encode(res)); err != nil {
			return err
		}
		if !res.OK {
			if unjudged(res) {
				open++
			} else {
				broken++
			}
			if err := tellKept(stderr, res); err != nil {
				return err
			}
		}
	}
	if broken > 0 {
		return fmt.Errorf("%d of %d runs: %w", broken, f.runs, errBroken)
	}
	if open > 0 {
		return exitError(exitUnjudged)
	}
	return nil
}

// unjudged reports whether a run says nothing about the guarantees.
func unjudged(res chaos.Result) bool { return res.Unfinished != "" && len(res.Failures) == 0 }

// tellKept says where a run is kept, if it is, and how to do it again.
func tellKept(w io.Writer, res chaos.Result) error {
	kept := ""
	if res.Kept != "" {
		kept = "kept in " + res.Kept + "; "
	}
	_, err := fmt.Fprintf(w, "%sto replay: %s\n", kept, res.Replay)
	return err
}

func tellRun(w io.Writer, res chaos.Result) error {
	verdict := "held"
	switch {
	case unjudged(res):
		verdict = "NOT JUDGED: " + res.Unfinished
	case res.Unfinished != "":
		verdict = "BROKEN, and not judged further: " + res.Unfinished
	case !res.OK:
		verdict = "BROKEN"
	}
	faults := 0
	for _, n := range res.Injected {
		faults += n
	}
	_, err := fmt.Fprintf(w, "seed %d: %s; %d faults in %.0f s, settled in %.1f s, longest read %.1f s\n",
		res.Seed, verdict, faults, res.LoadS, res.SettledS, res.ReadMaxS)
	for _, text := range res.Failures {
		_, err2 := fmt.Fprintf(w, "  %s\n", text)
		err = errors.Join(err, err2)
	}
	if res.FinalLevel > res.Level {
		_, err2 := fmt.Fprintf(w, "  the feature level was raised from %d to %d\n", res.Level, res.FinalLevel)
		err = errors.Join(err, err2)
	}
	if c := res.Changes; c != nil {
		_, err2 := fmt.Fprintf(w, "  change stream: %d entries, %d Merkle roots reproduced, consumer killed %d times\n", c.Entries, c.Roots, c.Kills)
		err = errors.Join(err, err2)
	}
	if res.Check != nil {
		_, err2 := fmt.Fprintf(w, "  %s\n", res.Check)
		err = errors.Join(err, err2)
	}
	return err
}
