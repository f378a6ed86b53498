package main

import (
	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/bench"
)

func (a *app) maintenanceCommand() *cobra.Command {
	w := bench.DefaultMaintenance()
	cmd := &cobra.Command{
		Use:   "maintenance",
		Short: "Measure how maintenance costs grow with the stored history",
		Long: `maintenance fills one cluster with a tenth of --messages and another with all of them. A tenth of
each history is one long conversation, and the rest is in conversations of --length messages. For each
size, it reports these values. The suffix _ratio marks the larger size's value relative to the smaller.

  search_cpu_ms      CPU time to search the long conversation for a rare word
  background_*       CPU time per second at 20 messages per second, without and with retention periods
  erasure_cpu_ms     CPU time to erase a user who wrote 100 messages in the long conversation
  catch_up_*         loopback traffic to a node that was down, per byte that it missed (--spawn 3 only)
  purge_*            time and bytes written per node to purge one message, and --deletions messages
  freed_by_*         share of state/ and search/ that is freed when all messages expire, and when their
                     conversations are then deleted

Run it on an otherwise idle Linux machine.`,
		Example: "  chatbench maintenance --spawn 3 --text",
	}
	a.workload(cmd, &w)
	fs := cmd.Flags()
	fs.StringSliceVar(&w.Steps, "steps", w.Steps, "the measurements to take")
	flag(fs, &w.Messages, "messages", "number of messages in the larger history")
	flag(fs, &w.Length, "length", "number of messages per conversation")
	flag(fs, &w.Deletions, "deletions", "number of scattered messages to delete")
	fs.Var((*size)(&w.MissedBytes), "missed", "amount of text to send while a node is down")
	flag(fs, &w.Window, "window", "duration of each measurement of background CPU time")
	flag(fs, &w.EraseWithin, "erase-within", "the nodes' storage.erase_within while purges and freed space are measured")
	flag(fs, &w.Wait, "wait", "maximum duration of each step")
	return cmd
}
