package main

import (
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/bench"
)

func (a *app) regionsCommand() *cobra.Command {
	latency, loss := bench.RegionLatency{Requests: 300}, bench.RegionLoss{Fault: "cut", Flaps: 1, Observe: 10 * time.Second}
	cmd := &cobra.Command{
		Use:   "regions",
		Short: "Measure latency across three regions, or the pauses when one of them fails",
		Long: `regions spreads a temporary cluster over three regions, in network namespaces. It requires root.
The round trips are 15 ms between frankfurt and london, 70 ms between london and virginia, and 80 ms
between frankfurt and virginia. The leaders are in frankfurt, and each client is next to its node.

It measures sends and reads through each region. --lan does the same without the distances.

With --fail, it instead lets a region fail, return, and fail again --flaps times. It reports the
longest pauses of the other regions' clients, and exits with an error if they cannot read a message
or an attachment that the region had acknowledged.`,
		Example: "  chatbench regions --spawn 6 --text\n  chatbench regions --spawn 6 --fail frankfurt --fault power --text",
	}
	c := a.workload(cmd, &latency)
	fs := cmd.Flags()
	lan := fs.Bool("lan", false, "put all nodes in one region, for comparison")
	flag(fs, &latency.Requests, "requests", "number of sends and of reads through each region")
	fs.StringVar(&loss.Region, "fail", "", "the region that fails: frankfurt, london or virginia")
	fs.StringVar(&loss.Fault, "fault", loss.Fault, "with --fail: cut drops the region's packets, and power also kills its processes")
	flag(fs, &loss.Flaps, "flaps", "with --fail: number of further failures")
	flag(fs, &loss.Observe, "observe", "with --fail: how long the region is down, and how long it is up between failures")
	cmd.MarkFlagsMutuallyExclusive("lan", "fail")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if c.spawn.Nodes < 3 {
			return errors.New("regions needs a temporary cluster with a node in each region: use --spawn 3 or --spawn 6")
		}
		c.spawn.Regions = !*lan
		var w bench.Workload = latency
		if fs.Changed("fail") || fs.Changed("fault") {
			w = loss
		}
		if err := w.Validate(); err != nil {
			return err
		}
		return c.with(cmd.Context(), a, w)
	}
	return cmd
}
