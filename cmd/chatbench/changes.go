package main

import (
	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/bench"
)

func (a *app) changesCommand() *cobra.Command {
	w := bench.DefaultChanges()
	cmd := &cobra.Command{
		Use:   "changes",
		Short: "Measure the delay and the cost of the change stream and cluster webhooks",
		Long: `changes makes three measurements:
  polling consumer  messages are sent at --rate, and a consumer reads them with the Go SDK
  webhook receiver  the same messages go to a cluster webhook whose receiver takes --receiver per request
  peak throughput   the closed-loop throughput with the stream disabled and enabled, without a consumer

The latency commit_to_consumer starts when the leader proposes an entry, so it includes the commit.
The value drain_ms is the time from the last acknowledgment until all messages have arrived. A
consumer keeps up if both stay small. The run fails if a message is missing.`,
		Example: "  chatbench changes --spawn 3 --text",
	}
	c := a.workload(cmd, &w)
	fs := cmd.Flags()
	c.frontendsFlag(fs)
	flag(fs, &w.Rate, "rate", "messages per second")
	flag(fs, &w.Conversations, "conversations", "number of conversations to write to")
	fs.Var((*size)(&w.Bytes), "payload", "message size, such as 256 or 8KiB")
	flag(fs, &w.Duration, "duration", "duration of each measurement")
	flag(fs, &w.Receiver, "receiver", "time that the webhook's receiver takes for each request")
	flag(fs, &w.Lanes, "lanes", "number of concurrent webhook requests")
	flag(fs, &w.MaxBatch, "max-batch", "maximum number of events per webhook request (0 = no batches)")
	flag(fs, &w.Rounds, "rounds", "number of times to measure the peak throughput with the stream disabled and enabled (0 = skip)")
	flag(fs, &w.Outstanding, "outstanding", "number of requests to keep in flight for the peak throughput")
	cmd.PreRun = func(*cobra.Command, []string) { c.spawn.Args = append(c.spawn.Args, "--push-allow=127.0.0.1") }
	return cmd
}
