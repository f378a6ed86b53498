package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/internal/ops/units"
)

// Exit codes.
const (
	exitOK      = 0
	exitFailure = 1
	exitUsage   = 2
)

// app is one invocation: what the process was given.
type app struct {
	stdout, stderr io.Writer
	environ        []string
	command        string // the command line, as results record it
}

// notify prints a line that the operator must see.
func (a *app) notify(format string, args ...any) { fmt.Fprintf(a.stderr, format+"\n", args...) }

// exitError carries the exit code of a command that has said all it had to
// say.
type exitError int

func (e exitError) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// codedError is an error with an exit code of its own.
type codedError struct {
	error
	code int
}

func (e codedError) Unwrap() error { return e.error }

// run executes one command line and gives the exit code.
func (a *app) run(ctx context.Context, args []string) int {
	a.command = commandLine(args)
	root := a.root()
	started := false
	root.PersistentPreRun = func(*cobra.Command, []string) { started = true }
	root.SetArgs(args)
	root.SetOut(a.stdout)
	root.SetErr(a.stderr)
	err := root.ExecuteContext(ctx)
	failure := exitFailure
	if coded, ok := errors.AsType[codedError](err); ok {
		failure = coded.code
	}
	var code exitError
	switch {
	case err == nil:
		return exitOK
	case errors.As(err, &code):
		return int(code)
	case ctx.Err() != nil:
		fmt.Fprintln(a.stderr, "chatbench: interrupted")
		return failure
	}
	fmt.Fprintln(a.stderr, "chatbench: "+strings.ReplaceAll(err.Error(), "\n", "\nchatbench: "))
	if !started { // the command line itself was refused
		fmt.Fprintln(a.stderr, "Run 'chatbench --help' or 'chatbench COMMAND --help' for usage.")
		return exitUsage
	}
	return failure
}

func (a *app) root() *cobra.Command {
	root := &cobra.Command{
		Use:   "chatbench",
		Short: "Benchmark and chaos-test a chatnode cluster",
		Long: `Start with chatbench measure, which measures latency and failover and writes an HTML report.

Most other commands run one workload. Use --spawn N to start a temporary cluster of N processes, or
--target URL,… to use a running cluster, in which the workload's conversations then remain.

A workload writes one JSON line per measurement to standard output, or to the file given by --out.
chatbench report turns those lines into a page. --text prints readable output instead; add
--json-out results.jsonl to get both.`,
		Example:       "  chatbench measure\n  chatbench throughput --spawn 3 --text --json-out results.jsonl",
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	root.AddCommand(
		a.throughputCommand(), a.turnsCommand(), a.latencyCommand(), a.fanoutCommand(), a.connectionsCommand(), a.failoverCommand(),
		a.syncCommand(), a.searchCommand(), a.historyCommand(), a.maintenanceCommand(),
		a.stormCommand(), a.clientsCommand(), a.presenceCommand(), a.growCommand(),
		a.changesCommand(), a.importCommand(), a.mixedCommand(), a.everydayCommand(), a.audienceCommand(), a.regionsCommand(),
		a.datasetCommand(), a.scaleCommand(), a.conformanceCommand(), a.callsCommand(),
		a.filesCommand(), a.measureCommand(), a.reportCommand(), chaosCommand(a.stdout, a.stderr), a.planCommand(), a.calibrateCommand(), a.compareCommand(),
	)
	for _, cmd := range append(root.Commands(), root) {
		cmd.InitDefaultHelpFlag()
		units.ExtendFlags(cmd.Flags())
	}
	return root
}
