package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/bench/everyday"
)

// ejabberdFlags are the flags of chatbench everyday that do not concern chatnode.
var ejabberdFlags = []string{"ejabberd", "spawn", "users", "rates", "limit", "warmup", "duration", "out", "text", "json-out", "seed", "quiet"}

func (a *app) everydayCommand() *cobra.Command {
	w := everyday.Default()
	cmd := &cobra.Command{
		Use:   "everyday",
		Short: "Give chatnode or ejabberd the same everyday work, at rising message rates",
		Long: `everyday connects users who each have four direct conversations and three groups of five. They send
messages of 100 characters, mark them as read, and read pages of history. The clients are minimal, and
equally light for both products.

It measures each of --rates in turn, and stops after the first that does not fit. A rate fits if there
are no errors, and the p99 delivery time is below --limit. The CPU time is per message, and includes
ejabberd's database.

With --ejabberd, it needs Debian's packages ejabberd, erlang-p1-pgsql and postgresql. It starts its own
servers on loopback, with a PostgreSQL server for each node, and does not use the system's services.`,
		Example: `  chatbench everyday --spawn 3 --text --json-out everyday.jsonl
  chatbench everyday --spawn 3 --text --json-out everyday.jsonl --ejabberd
  chatbench report everyday.jsonl`,
	}
	c := a.workload(cmd, &w)
	fs := cmd.Flags()
	c.frontendsFlag(fs)
	ejabberd := fs.Bool("ejabberd", false, "measure a temporary cluster of ejabberd instead of chatnode")
	fs.BoolVar(&w.Subscribe, "subscribe", false, "subscribe to all conversations and receipts, as ejabberd's clients do, instead of following the list")
	flag(fs, &w.Users, "users", "number of connected users; a multiple of 10")
	fs.Float64SliceVar(&w.Rates, "rates", w.Rates, "messages per second of all users together; each is a separate measurement")
	flag(fs, &w.Limit, "limit", "p99 delivery time below which a rate fits")
	flag(fs, &w.Warmup, "warmup", "warm-up time before each measurement")
	flag(fs, &w.Duration, "duration", "duration of each measurement")
	runChatnode := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if !*ejabberd {
			return runChatnode(cmd, args)
		}
		err := w.Validate()
		fs.Visit(func(f *pflag.Flag) {
			if !slices.Contains(ejabberdFlags, f.Name) {
				err = fmt.Errorf("--%s applies only to chatnode; remove it, or remove --ejabberd", f.Name)
			}
		})
		if err != nil {
			return err
		}
		return c.withSink(a, func(sink bench.Sink) error {
			return w.RunEjabberd(cmd.Context(), &bench.Run{Sink: a.withCommand(sink), Progress: c.progress(a), Seed: c.chooseSeed()}, c.spawn.Nodes)
		})
	}
	return cmd
}
