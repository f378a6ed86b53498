package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/bench"
)

// permanentHelp returns the part of the help of failover that describes --permanent.
func permanentHelp() string {
	var list strings.Builder
	for _, name := range slices.Sorted(maps.Keys(bench.PermanentFaults)) {
		if help := bench.PermanentFaults[name].Help; help != "" {
			fmt.Fprintf(&list, "  %-21s %s\n", name, help)
		}
	}
	w := bench.DefaultPermanent()
	return fmt.Sprintf(`

With --permanent, the fault lasts until the measurement ends. Every node and one front-end have SDK
clients with default settings, which send, receive and read in every Raft group. The defaults change
to --repetitions %d --interval %v --calm %v. The faults are kill, pause, partition, one-way and
the following, which require root:
%s
The results for each of send, receive and read are:
  *_pause            the longest wait of any client, once per repetition
  *_before, *_after  the latency before the fault, and from 10 seconds after it
  *_p90_ratio        the p90 after, divided by the p90 before
The ratios, leader_changes (new Raft terms), disconnections and incomplete are the highest of any
repetition. If incomplete is not 0, some pauses had not ended and are longer than reported.`, w.Repetitions, w.Interval, w.Calm, list.String())
}

// permanentWorkloads returns a copy of w for each fault. It takes the flags that both modes of failover share from `shared`.
func (c *common) permanentWorkloads(fs *pflag.FlagSet, w bench.Permanent, shared bench.Failover, faults string) ([]bench.Workload, error) {
	if c.spawn.Nodes == 0 {
		return nil, bench.ErrNotSpawned
	}
	for _, name := range []string{"pause", "conversations"} {
		if fs.Changed(name) {
			return nil, fmt.Errorf("--%s cannot be used with --permanent, which runs for --observe with one conversation per Raft group", name)
		}
	}
	if fs.Changed("repetitions") {
		w.Repetitions = shared.Repetitions
	}
	if fs.Changed("interval") {
		w.Interval = shared.Interval
	}
	if fs.Changed("calm") {
		w.Calm = shared.Calm
	}
	w.Recovery = shared.Recovery
	var all []bench.Workload
	for fault := range strings.SplitSeq(faults, ",") {
		w.Fault = strings.TrimSpace(fault)
		if err := w.Validate(); err != nil {
			return nil, err
		}
		w.Require(&c.spawn)
		all = append(all, w)
	}
	return all, nil
}
