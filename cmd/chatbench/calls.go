package main

import (
	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/bench"
)

func (a *app) callsCommand() *cobra.Command {
	w := bench.DefaultCalls()
	cmd := &cobra.Command{
		Use:   "calls",
		Short: "Measure the cost of a video call, and its effect on the delivery of messages",
		Long: `calls runs the latency workload with and without a call, in alternating order. Synthetic participants
join through the HTTP API, and send audio and both camera sizes at the web client's bitrates.

The last result has the medians of the rounds: the CPU time and memory of the media process, the
participants' own CPU time, and the delivery p99 with a call divided by that without one.

The participants run in a separate process that gets only idle CPU time, so that they do not delay
the nodes. The run fails unless each of them receives the audio and video of all others, so it needs
an idle machine. It requires --spawn and Linux, and turns calls on in the temporary cluster.`,
		Example: "  chatbench calls --spawn 3 --text",
	}
	c := a.workload(cmd, &w)
	fs := cmd.Flags()
	flag(fs, &w.Participants, "participants", "number of participants in the call")
	flag(fs, &w.Rounds, "rounds", "number of times to measure with and without a call")
	flag(fs, &w.Rate, "rate", "messages per second")
	flag(fs, &w.Warmup, "warmup", "warm-up time before each measurement")
	flag(fs, &w.Duration, "duration", "duration of each measurement, which must have at least 1,000 messages")
	fs.BoolVar(&w.Yield, "yield", w.Yield, "run the participants at idle CPU priority, to simulate separate machines")
	flag(fs, &w.ReceivedMin, "min-received", "fraction of its packets that each audio and video stream must deliver during a measurement (0 to 1)")
	cmd.PreRun = func(*cobra.Command, []string) {
		c.spawn.Args = append([]string{"--calls-listen=127.0.0.1:0"}, c.spawn.Args...)
	}
	return cmd
}
