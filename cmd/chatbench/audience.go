package main

import (
	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/bench"
)

func (a *app) audienceCommand() *cobra.Command {
	w := bench.DefaultLiveAudience()
	cmd := &cobra.Command{
		Use:   "audience",
		Short: "Let a large channel comment through overload, a slot move and a leader crash",
		Long: `audience fills a channel with members. The connected ones have a live subscription and follow their
conversation list. The commenters join at the same moment, and then the run has five phases:

  quiet   nobody comments
  steady  each commenter waits for the acknowledgement, and then for --interval on average
  flood   the commenters do not pause
  move    like steady, while the channel's slot moves to another Raft group
  crash   like steady, while the channel's leader is killed (SIGKILL) and restarted

For each phase, it reports the servers' memory and the time until a message is acknowledged, both in
the channel and in a bystander conversation of the same Raft group. It also reports the delivery
time and the number of busy responses. The overall rate and CPU time are those of the steady phase.

It fails unless every comment is acknowledged and stored exactly once, and every subscriber receives
each entry or a skip that covers it.`,
		Example: "  chatbench audience --spawn 3 --text",
	}
	fs := cmd.Flags()
	a.workload(cmd, &w).frontendsFlag(fs)
	flag(fs, &w.Members, "members", "number of members of the channel")
	flag(fs, &w.Connected, "connected", "number of members who are connected")
	flag(fs, &w.Commenters, "commenters", "number of connected members who comment")
	flag(fs, &w.Interval, "interval", "mean pause between two comments of a member")
	flag(fs, &w.Duration, "duration", "minimum duration of each phase")
	return cmd
}
