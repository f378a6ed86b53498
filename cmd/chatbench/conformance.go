package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/bench/conformance"
)

func (a *app) conformanceCommand() *cobra.Command {
	cfg := conformance.Config{Patience: conformance.DefaultPatience}
	cmd := &cobra.Command{
		Use:   "conformance 'ADAPTER COMMAND'...",
		Short: "Test a chat client in any language against faults",
		Long: `conformance starts three nodes, and takes a client of the live views through lost responses, restarts, a
restore and other faults. Each argument is the shell command of an adapter: a program that wraps the client,
and takes commands on standard input. docs/reference/conformance.md describes it.

The run takes about two minutes. The exit status is 1 if a step has failed.`,
		Example: "  chatbench conformance 'python3 my_adapter.py'",
		Args: func(_ *cobra.Command, adapters []string) error {
			if len(adapters) == 0 || slices.Contains(adapters, "") {
				return errors.New("specify the adapter's command in quotes, such as 'python3 my_adapter.py'")
			}
			return nil
		},
	}
	cmd.RunE = func(cmd *cobra.Command, adapters []string) error {
		failed := 0
		cfg.Adapters = adapters
		cfg.Report = func(r conformance.Result) {
			outcome, details := "ok", ""
			switch {
			case r.Err != nil:
				failed++
				outcome, details = "FAILED", "\n    "+strings.ReplaceAll(r.Err.Error(), "\n", "\n    ")
			case r.Skipped:
				outcome = "skipped"
			}
			fmt.Fprintf(a.stdout, "%-7s %-27s %5.1f s  %s%s\n", outcome, r.Step, r.Took.Seconds(), adapters[r.Adapter], details)
		}
		if err := conformance.Run(cmd.Context(), cfg); err != nil {
			return err
		}
		if failed > 0 {
			return fmt.Errorf("%d of %d adapters failed; each argument is one adapter's whole command", failed, len(adapters))
		}
		fmt.Fprintln(a.stdout, "No step has failed.")
		return nil
	}
	cmd.Flags().StringVar(&cfg.Binary, "binary", "", "path of the chatnode binary (default: next to chatbench, or in PATH)")
	flag(cmd.Flags(), &cfg.Patience, "patience", "how long a client may take for one answer, or to show the right state")
	return cmd
}
