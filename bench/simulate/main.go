//go:debug x509usefallbackroots=1

// Command simulate searches for bugs by running whole clusters in virtual time under random faults. Run it with make simulate.
// "simulate costs" counts the cost of operations instead. See docs/internals/simulation.md.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"slices"

	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/bench/simulate/costs"
)

// The exit statuses other than 0.
const (
	exitViolation = 1
	exitError     = 2
)

func main() { os.Exit(command(os.Args[1:], os.Stdout, os.Stderr)) }

func command(args []string, stdout, stderr io.Writer) (status int) {
	var err error
	if encoded := os.Getenv(jobVariable); encoded != "" {
		err = runJob(encoded, stdout)
	} else if len(args) > 0 && args[0] == "costs" {
		err = costs.Command(args[1:], stdout, stderr, func(fn func(context.Context)) error { return inBubble(1, costsStoppedMax, fn) })
	} else {
		err = searchCommand(args, stdout)
	}
	switch {
	case err == nil, errors.Is(err, pflag.ErrHelp):
		return 0
	case errors.Is(err, errViolation):
		return exitViolation
	}
	fmt.Fprintln(stderr, "simulate:", err)
	return exitError
}

func searchCommand(args []string, out io.Writer) error {
	var s search
	flags := pflag.NewFlagSet("simulate", pflag.ContinueOnError)
	flags.SetOutput(out)
	flags.Uint64Var(&s.seeds, "seeds", 20, "number of seeds to run")
	flags.Uint64Var(&s.first, "first", 1, "the first seed")
	flags.IntVar(&s.repeat, "repeat", 1, "how often to run each seed")
	flags.IntVar(&s.parallel, "parallel", runtime.GOMAXPROCS(0), "how many seeds run at the same time")
	flags.StringSliceVar(&s.faults, "faults", nil, "the faults to inject (default: each seed chooses some)")
	flags.StringSliceVar(&s.skip, "skip", nil, "the faults to leave out")
	flags.BoolVar(&s.listIndex, "list-index", false, "use the list index with every seed (default: with every third)")
	flags.BoolVar(&s.scheduled, "scheduled", false, "schedule messages with every seed (default: with some)")
	flags.StringVar(&s.dir, "dir", "test-results/simulate", "directory for the timelines of failed runs")
	flags.BoolVar(&s.keep, "keep", false, "also keep the timelines of runs without violations")
	flags.BoolVar(&s.failFast, "fail-fast", false, "stop at the first failed run")
	flags.BoolVar(&s.debug, "debug", false, "include the nodes' debug logs in the timelines")
	flags.BoolVar(&s.profile, "profile", false, "save a CPU profile of each run; implies --keep")
	list := flags.Bool("list", false, "list the faults")
	if err := flags.Parse(args); err != nil {
		return err
	}
	switch _, unknown := findFaults(slices.Concat(s.faults, s.skip)...); {
	case unknown != nil:
		return unknown
	case flags.NArg() > 0:
		return fmt.Errorf("unexpected argument %q: see --help", flags.Arg(0))
	case s.seeds < 1 || s.seeds > 1e6 || s.repeat < 1 || s.repeat > 1000 || s.parallel < 1:
		return errors.New("--seeds must be between 1 and 1000000, --repeat between 1 and 1000, and --parallel at least 1")
	case *list:
		for _, f := range faults() {
			fmt.Fprintf(out, "%-15s %s\n", f.name, f.about)
		}
		return nil
	}
	s.keep = s.keep || s.profile
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	sum, err := s.run(ctx, out)
	if err != nil {
		return err
	}
	sum.print(out)
	if sum.failed > 0 {
		return errViolation
	}
	return ctx.Err()
}
