package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/shard"
)

const (
	movesPoll           = 250 * time.Millisecond
	movesPollLarge      = 5 * time.Second // each status request queries every node
	movesReportInterval = 2 * time.Second
)

func (a *app) groupsCommand() *cobra.Command {
	cmd := a.listCommand("groups", "List Raft groups (shards), add groups or rebalance them", func(r view, w io.Writer) error {
		err := r.writeGroups(w)
		r.writeSlots(w)
		return err
	}, func(r admin.ClusterReport) any { return r.Groups })
	cmd.Example = "  chatnode groups"
	for _, v := range groupsVerbs() {
		cmd.AddCommand(a.groupsChange(v))
	}
	return cmd
}

// groupsVerb is a subcommand of groups.
type groupsVerb struct {
	use, short, long string
	example          string                                               // the arguments and flags of the example
	slot             bool                                                 // accepts a conversation or --slot
	lasts            bool                                                 // runs in the background, so --wait applies
	number           func(req *admin.GroupsRequest, n int)                // stores the final numeric argument; nil if there is none
	done             func(admin.GroupsRequest, admin.GroupsAnswer) string // returns the confirmation message
}

func groupsVerbs() []groupsVerb {
	say := func(text string) func(admin.GroupsRequest, admin.GroupsAnswer) string {
		return func(admin.GroupsRequest, admin.GroupsAnswer) string { return text }
	}
	return []groupsVerb{{
		use: "add N", example: "4 --wait", short: "Add Raft groups and rebalance slots onto them", lasts: true,
		long: `Create N more Raft groups on the nodes that have the fewest replicas. Slots
(hash ranges of conversation and user IDs) then move to the new groups in the
background until load and data are balanced. Writes to a slot are briefly
delayed while it switches groups, but do not fail.

Raft groups cannot be removed. A cluster can have at most 1,024.`,
		number: func(req *admin.GroupsRequest, n int) { req.Count = n },
		done: func(_ admin.GroupsRequest, r admin.GroupsAnswer) string {
			return fmt.Sprintf("the cluster now has %d Raft groups; slots are moving to the new ones", r.Groups)
		},
	}, {
		use: "balance", example: "--wait", short: "Move slots until the Raft groups are balanced", lasts: true,
		long: `Move slots from Raft groups with above-average load and data size to groups with
less, until all are balanced. You need this command only after
"chatnode groups cancel", or when "chatnode status" recommends it.`,
		done: say("rebalancing has started"),
	}, {
		use: "isolate CONV", example: "announcements --wait", short: "Move a busy conversation's slot to a dedicated Raft group", slot: true, lasts: true,
		long: `Move the slot that contains a conversation to a Raft group that is reserved for
that slot. Everything else in the slot moves with it. The command uses an empty
Raft group if there is one, and otherwise adds a group. "chatnode status" lists
the slots that are worth isolating.`,
		done: func(_ admin.GroupsRequest, r admin.GroupsAnswer) string {
			return fmt.Sprintf("Raft group %d is reserved for slot %d", r.Group, *r.Slot)
		},
	}, {
		use: "release CONV", example: "announcements", short: "Undo an isolation, so that the Raft group accepts other slots", slot: true, lasts: true,
		done: func(_ admin.GroupsRequest, r admin.GroupsAnswer) string {
			return fmt.Sprintf("Raft group %d is no longer reserved; rebalancing has started", r.Group)
		},
	}, {
		use: "move CONV GROUP", example: "tea 3 --wait", short: "Move a conversation's slot to a specific Raft group", slot: true, lasts: true,
		long: `Move a slot, or a range of slots, to a Raft group of your choice. A later
rebalance may move the slots again.`,
		number: func(req *admin.GroupsRequest, n int) { req.To = shard.GroupID(n) },
		done: func(req admin.GroupsRequest, r admin.GroupsAnswer) string {
			if req.Count > 1 {
				return fmt.Sprintf("slots %d-%d are moving to Raft group %d", *r.Slot, int(*r.Slot)+req.Count-1, r.Group)
			}
			return fmt.Sprintf("slot %d is moving to Raft group %d", *r.Slot, r.Group)
		},
	}, {
		use: "pause", short: "Pause all slot moves",
		long: `Stop copying slots, and do not start new moves. A move that is already blocking
writes to its slot completes first.`,
		done: say("slot moves are paused; run chatnode groups resume to continue"),
	}, {
		use: "resume", short: "Resume paused slot moves", lasts: true, done: say("slot moves have resumed"),
	}, {
		use: "cancel", short: "Cancel running and planned slot moves", lasts: true,
		long: `Cancel a rebalance, an incomplete isolation or a pause. Slots that have already
moved stay in their new Raft groups, and added groups remain. Run
"chatnode groups balance" to start rebalancing again.`,
		done: say("slot moves are canceled; moves that are nearly complete will still finish"),
	}}
}

func (a *app) groupsChange(v groupsVerb) *cobra.Command {
	cmd := &cobra.Command{Use: v.use, Short: v.short, Long: v.long}
	cmd.Example = strings.TrimRight("  chatnode groups "+cmd.Name()+" "+v.example, " ")
	var req admin.GroupsRequest
	var slot int
	var wait bool
	if v.slot {
		cmd.Flags().IntVar(&slot, "slot", 0, "select the slot by its number instead of by the conversation ID CONV")
	}
	if cmd.Name() == "move" {
		cmd.Flags().IntVar(&req.Count, "count", 1, fmt.Sprintf("number of consecutive slots to move (at most %d)", admin.MoveSlotsMax))
	}
	if v.lasts {
		cmd.Flags().BoolVar(&wait, "wait", false, "show progress and wait until all slot moves are complete")
	}
	cmd.Args = cli.ShowUsage(func(cmd *cobra.Command, args []string) error {
		want := len(strings.Fields(v.use)) - 1
		if cmd.Flags().Changed("slot") {
			want--
		}
		return cobra.ExactArgs(want)(cmd, args)
	})
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		switch {
		case slot < 0 || slot >= shard.Slots:
			return cli.UsageError(fmt.Sprintf("--slot must be a number from 0 to %d", shard.Slots-1))
		case cmd.Flags().Changed("slot"):
			req.Slot = new(shard.Slot(slot))
		case v.slot:
			req.Conv = chat.ConvID(args[0])
		}
		if v.number != nil {
			n, err := strconv.Atoi(args[len(args)-1])
			if err != nil || n < 1 || n > shard.GroupsMax {
				return cli.UsageError(fmt.Sprintf("%q is not a number from 1 to %d", args[len(args)-1], shard.GroupsMax))
			}
			v.number(&req, n)
		}
		return nil
	}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		var begun admin.GroupsAnswer
		if err := c.Post(ctx, admin.GroupsPath+cmd.Name(), req, &begun); err != nil {
			return err
		}
		if begun.Epoch == 0 || v.slot && begun.Slot == nil {
			return c.NotANode()
		}
		if err := a.Printf("%s\n", v.done(req, begun)); err != nil || !wait {
			return err
		}
		return a.awaitMoves(ctx, c, begun.Epoch)
	})
}

// awaitMoves prints progress to standard error until all slot moves are complete.
func (a *app) awaitMoves(ctx context.Context, c *adminclient.Client, epoch uint64) error {
	told, at := "", time.Now()
	for {
		var r admin.ClusterReport
		if err := c.Get(ctx, "/v1/admin/status", &r); err != nil {
			return fmt.Errorf("%w; the slot moves between Raft groups continue in the background: run chatnode status to see their progress", err)
		}
		if r.Epoch >= epoch && r.Slots.Done {
			return a.Printf("all slot moves are complete\n")
		}
		v, pause := newView(r, false), movesPoll
		if v.brief {
			pause = movesPollLarge
		}
		if text := v.slotsText(); text != told && time.Since(at) >= movesReportInterval {
			told, at = text, time.Now()
			fmt.Fprintln(a.Stderr, text)
		}
		if !mono.Sleep(ctx, pause) {
			return errors.New("stopped waiting, but the slot moves continue: run chatnode status to see their progress, or chatnode groups cancel to stop them")
		}
	}
}

// slotsText returns one line with the number of hash slots that must still move between Raft groups, and any reason for
// a delay.
func (r view) slotsText() string {
	s := r.Slots
	text := fmt.Sprintf("slots left to move: %d", s.Left)
	if s.Balancing {
		text = fmt.Sprintf("balancing, slots left to move: about %d", s.Left)
	}
	switch {
	case s.Paused:
		text += "; paused"
	case r.brief && len(s.Waits) > examplesMax:
		text += fmt.Sprintf("; waiting, because %s, and for %d more reasons", strings.Join(s.Waits[:examplesMax], ", and "), len(s.Waits)-examplesMax)
	case len(s.Waits) > 0:
		text += "; waiting, because " + strings.Join(s.Waits, ", and ")
	}
	return cli.OneLine(text)
}

// writeSlots prints reserved Raft groups and active slot moves. It prints nothing if there are none.
func (r view) writeSlots(w io.Writer) {
	var reserved, moves []string
	for _, g := range r.Groups {
		if g.ReservedFor != nil {
			reserved = append(reserved, fmt.Sprintf("Raft group %d is reserved for slot %d", g.Group, *g.ReservedFor))
		}
	}
	r.writeLines(w, "  ", reserved)
	if s := r.Slots; s.Balancing || s.Left > 0 || len(s.Moves) > 0 {
		fmt.Fprintln(w, "  "+r.slotsText())
	}
	for _, m := range r.Slots.Moves {
		noun := "slots"
		if m.Count == 1 {
			noun = "slot"
		}
		text := fmt.Sprintf("%s %s from group %d to %d: %s", noun, m.Slots, m.From, m.To, m.Step)
		if m.Bytes > 0 {
			text += ", " + humanize.Bytes(m.Bytes)
			if m.BytesTotal > m.Bytes {
				text += " of about " + humanize.Bytes(m.BytesTotal)
			}
		}
		if m.Rate > 0 {
			text += ", " + humanize.Bytes(m.Rate) + "/s"
		}
		if m.Waits != "" {
			text += "; waiting: " + m.Waits
		}
		moves = append(moves, text)
	}
	r.writeLines(w, "    ", moves)
}
