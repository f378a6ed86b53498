package main

import (
	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/bench/compare"
)

func (a *app) turnsCommand() *cobra.Command {
	w := compare.DefaultTurns()
	cmd := &cobra.Command{
		Use:   "turns",
		Short: "Compare append rates with another build or with JetStream, on a machine whose speed varies",
		Long: `turns starts one cluster per system, and keeps a fixed number of appends in flight on each. The
clusters take turns of at most 100 ms and are suspended in between, so they all meet the same machine.

A second cluster of --binary is the control. The last result of each measurement has the ratios of
--binary to the others, and the control's error. A difference within that error means nothing.

Timers keep running during a suspension, so background work such as search indexing weighs more than
usual, and latency is not measured.`,
		Example: "  chatbench turns --spawn 3 --against old/chatnode --text",
	}
	a.workload(cmd, &w)
	fs := cmd.Flags()
	fs.StringVar(&w.Against, "against", "", "path of another chatnode binary")
	fs.StringVar(&w.JetStream, "jetstream", "", "path of the nats-server binary, which runs with and without syncing each message")
	fs.StringVar(&w.PeerBench, "peerbench", w.PeerBench, "path of the peerbench binary, which drives JetStream")
	fs.IntSliceVar(&w.Outstanding, "outstanding", w.Outstanding, "numbers of appends in flight, each on its own connection; each number is a separate measurement")
	fs.BoolVar(&w.Pipelined, "pipelined", false, "send the appends over a few connections, as a backend would")
	flag(fs, &w.Conversations, "conversations", "number of conversations to write to")
	fs.Var((*size)(&w.Bytes), "payload", "message size, such as 256 or 8KiB")
	flag(fs, &w.Warmup, "warmup", "time for which each cluster runs before each measurement")
	flag(fs, &w.Duration, "duration", "time for which each cluster runs in each measurement")
	return cmd
}
