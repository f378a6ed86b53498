package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/bench/compare"
	"github.com/chatnode/chatnode/bench/plan"
	"github.com/chatnode/chatnode/internal/textfile"
)

func (a *app) planCommand() *cobra.Command {
	l := plan.DefaultLoad()
	var users []float64
	var figures string
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "plan",
		Short: "Capacity model: from daily users to groups, nodes, disks and memory",
		Long: `plan computes what a number of daily users needs, a column each, from figures that were measured on
one machine (--figures names another file of them) and from the habits that the flags state. It
prints its formulas. It is a model on paper: measure your own machine before you buy.`,
		Args: cobra.NoArgs,
	}
	f := cmd.Flags()
	f.Float64SliceVar(&users, "users", []float64{50e6, 500e6, 1e9}, "daily users, a column each")
	flag(f, &l.MessagesPerUser, "messages", "messages sent by a user a day")
	flag(f, &l.MessageBytes, "bytes", "bytes of a message's text")
	flag(f, &l.MembersOnline, "fanout", "sockets that get a message")
	flag(f, &l.OnlineShare, "online", "share of the daily users connected at the peak")
	flag(f, &l.DevicesPerUser, "devices", "sockets of a connected user")
	flag(f, &l.PeakFactor, "peak", "busiest second over the average second")
	flag(f, &l.CommandsPerSend, "commands-per-send", "log commands for a message")
	flag(f, &l.Replicas, "replicas", "replicas of a group")
	flag(f, &l.RetentionDays, "retention-days", "days of history on the nodes")
	flag(f, &l.HeartbeatSecs, "heartbeat", "seconds between two pings of a socket")
	flag(f, &l.NodeCores, "node-cores", "cores of a node")
	flag(f, &l.NodeMemoryBytes, "node-memory", "bytes of memory of a node")
	flag(f, &l.NodeDiskBytes, "node-disk", "bytes of disk of a node")
	flag(f, &l.UtilisationMax, "utilisation", "share of a node to plan with")
	f.StringVar(&figures, "figures", "", "file of measured figures (default: those of the project's machine)")
	f.BoolVar(&asJSON, "json", false, "JSON lines instead of a table")
	cmd.RunE = func(*cobra.Command, []string) error { return a.plan(users, l, figures, asJSON) }
	return cmd
}

func (a *app) plan(users []float64, l plan.Load, file string, asJSON bool) error {
	fig, err := plan.Measured()
	if file != "" {
		var b []byte
		if b, err = textfile.ReadFile(file); err == nil {
			b, err = textfile.Plain(b)
		}
		if err == nil {
			fig, err = plan.ParseFigures(b)
		}
	}
	if err != nil {
		return fmt.Errorf("--figures: %w", err)
	}
	var rows []plan.Row
	for _, u := range users {
		l.DailyUsers = u
		r, err := plan.Compute(l, fig)
		if err != nil {
			return err
		}
		rows = append(rows, r)
	}
	if !asJSON {
		return plan.Print(a.stdout, rows, fig)
	}
	enc := json.NewEncoder(a.stdout)
	for _, r := range rows {
		if err := enc.Encode(r); err != nil {
			return err
		}
	}
	return nil
}

func (a *app) compareCommand() *cobra.Command {
	c := compare.DefaultConfig()
	var works []string
	var out string
	var quiet bool
	cmd := &cobra.Command{
		Use:   "compare",
		Short: "The same work for chatnode and other systems, in turns",
		Long: `compare starts three processes of each system for each piece of work, in turns, and prints ratios
first. Name the servers' binaries by --jetstream, --etcd and --centrifugo; the driver for them is
built by go build -C bench/peers -o ../../bin/peerbench . and named by --peerbench. Every measurement
goes to --out as a JSON line. A work is append:N or pages:N (N outstanding), latency:R (R per second),
latency:P% (percent of the most that the system itself did right before, at 1,024 outstanding),
failover, or fanout:NxR (R messages a second to N subscribers), for which chatnode and Centrifugo get
one process each.`,
		Args: cobra.NoArgs,
	}
	f := cmd.Flags()
	f.StringVar(&c.Binary, "binary", "", "the chatnode binary (default: beside this one, else in the path)")
	f.StringVar(&c.PeerBench, "peerbench", c.PeerBench, "the driver of the peers")
	f.StringVar(&c.JetStream, "jetstream", "", "the nats-server binary")
	f.StringVar(&c.Etcd, "etcd", "", "the etcd binary")
	f.StringVar(&c.Centrifugo, "centrifugo", "", "the centrifugo binary, for fanout")
	f.StringSliceVar(&works, "work", nil, "what to do such as append:64,pages:16 (default: append at 1, 16, 64, 256 and 1024, and pages:16)")
	flag(f, &c.Turns, "turns", "paired measurements of each work")
	f.Var((*size)(&c.Bytes), "payload", "bytes of a message")
	flag(f, &c.Conversations, "conversations", "conversations of chatnode")
	flag(f, &c.Streams, "streams", "streams of JetStream that appends are spread over; each is a Raft group")
	flag(f, &c.Duration, "duration", "window of each measurement")
	flag(f, &c.Settle, "settle", "time after appends before the size of what is stored is looked at")
	flag(f, &c.Rounds, "rounds", "kills of a failover")
	f.Uint64Var(&c.Seed, "seed", 0, "seed of the order (default: drawn, and in the results)")
	f.StringVar(&out, "out", "", "append the measurements to this file (default: standard output, after the table)")
	f.BoolVar(&quiet, "quiet", false, "no progress")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if c.Seed == 0 {
			c.Seed = rand.Uint64() >> 11 // so that any JSON reader keeps all its digits
		}
		if len(works) > 0 {
			c.Works = nil
			for _, s := range works {
				w, err := compare.ParseWork(s)
				if err != nil {
					return err
				}
				c.Works = append(c.Works, w)
			}
		}
		return a.compare(cmd, c, out, (&common{quiet: quiet}).progress(a))
	}
	return cmd
}

func (a *app) compare(cmd *cobra.Command, c compare.Config, out string, say bench.Progress) (err error) {
	var kept strings.Builder // until the table is printed
	sink := bench.NewLines(&kept)
	if out != "" {
		f, err := appendTo(out)
		if err != nil {
			return fmt.Errorf("--out: %w", err)
		}
		defer func() { err = errors.Join(err, f.Close()) }()
		sink = bench.NewLines(f)
	}
	table, err := c.Run(cmd.Context(), sink, say)
	if table == nil {
		return err
	}
	// Also what was measured before an error: it took hours, perhaps.
	err = errors.Join(err, table.Print(a.stdout))
	_, failed := io.WriteString(a.stdout, kept.String())
	return errors.Join(err, failed)
}
