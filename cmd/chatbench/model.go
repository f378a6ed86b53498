package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/bench/compare"
	"github.com/chatnode/chatnode/bench/plan"
	"github.com/chatnode/chatnode/internal/fs/textfile"
)

func (a *app) planCommand() *cobra.Command {
	l := plan.DefaultLoad()
	l.AttachmentsPerMessage = plan.UsualAttachments
	var users []float64
	var figures string
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "plan",
		Short: "Estimate the Raft groups, nodes, disk and memory needed for a number of users",
		Long: `plan estimates the resources that a number of daily users needs, and how long maintenance takes.
It names the first limit that a growing cluster reaches and the settings that each size needs, and
prints its formulas. The flags describe how the users behave.

The performance figures were measured on one small machine, and the table says which sizes are
extrapolated. To plan for your own hardware, run chatbench calibrate and chatbench scale on it, and
pass the result to --figures.`,
		Example: "  chatbench plan --users 100000,1000000",
		Args:    cobra.NoArgs,
	}
	f := cmd.Flags()
	f.Float64SliceVar(&users, "users", []float64{50e6, 500e6, 1e9}, "numbers of daily active users; each number is a column of the table")
	flag(f, &l.MessagesPerUser, "messages", "messages sent per user per day")
	flag(f, &l.MessageBytes, "bytes", "size of a message body in bytes")
	flag(f, &l.MembersOnline, "fanout", "number of connections that receive each message")
	flag(f, &l.OnlineShare, "online", "fraction of daily users who are connected at peak time")
	flag(f, &l.DevicesPerUser, "devices", "number of connections per connected user")
	flag(f, &l.PeakFactor, "peak", "ratio of the peak message rate to the average rate")
	flag(f, &l.CommandsPerSend, "commands-per-send", "number of Raft log commands per message, without read positions and push notifications")
	flag(f, &l.MarksPerSend, "read-positions", "number of read position updates per message")
	flag(f, &l.UpdatesPerSend, "list-updates", "number of connected clients whose conversation list each message updates")
	flag(f, &l.ListsPerUser, "lists", "conversation list requests per user per day")
	flag(f, &l.PushesPerUser, "pushes", "push notifications per user per day")
	flag(f, &l.OpensPerUser, "opens", "conversations opened per user per day")
	flag(f, &l.Conversations, "conversations", "conversations per user")
	flag(f, &l.ActiveConversations, "active-conversations", "conversations per user that have changed in the last day or two, or have over 100 members")
	flag(f, &l.WakesPerUser, "wakes", "dormant conversations that become active, per user per day")
	flag(f, &l.ConnectsPerUser, "connects", "new connections per user per day; each also loads a conversation list")
	flag(f, &l.SearchesPerUser, "searches", "searches per user per day")
	flag(f, &l.FirstListShare, "first-lists", "fraction of conversation lists that are requested without a sync token")
	flag(f, &l.UncachedShare, "uncached", "fraction of messages, lists and push notifications whose data is not cached")
	flag(f, &l.AttachmentsPerMessage, "attachments", "attachments per message; 0 plans for text only")
	flag(f, &l.AttachmentBytes, "attachment-bytes", "average size of an attachment in bytes")
	flag(f, &l.PreviewBytes, "preview-bytes", "average size of an attachment's preview in bytes; 0 means no previews")
	flag(f, &l.AttachmentDays, "attachment-days", "the nodes' files.keep in days; 0 keeps attachments as long as the history")
	flag(f, &l.OffloadedShare, "offloaded", "fraction of attachments that are stored in the bucket of files.s3")
	flag(f, &l.ObjectLatency, "object-latency", "duration of one request to the backup destination")
	flag(f, &l.DeletedShare, "deletions", "fraction of messages that are deleted within a day")
	flag(f, &l.ErasedShare, "erasures", "fraction of users who are erased per day")
	flag(f, &l.ExpiringShare, "expiring", "fraction of messages in conversations that have a retention period")
	flag(f, &l.EraseWithin, "erase-within", "the nodes' storage.erase_within")
	flag(f, &l.ScrubEvery, "scrub-every", "the nodes' storage.scrub_every")
	flag(f, &l.BackupEvery, "backup-every", "interval between full backups")
	flag(f, &l.BackupCores, "backup-cores", "CPU cores of the machine that runs chatnode backup")
	flag(f, &l.Replicas, "replicas", "number of replicas per Raft group")
	flag(f, &l.RetentionDays, "retention-days", "number of days of history stored on the nodes")
	flag(f, &l.HeartbeatSecs, "heartbeat", "seconds between pings on each connection")
	flag(f, &l.NodeCores, "node-cores", "CPU cores per node")
	flag(f, &l.NodeMemoryBytes, "node-memory", "memory per node in bytes")
	flag(f, &l.NodeDiskBytes, "node-disk", "disk space per node in bytes")
	flag(f, &l.DiskBytesPerSec, "disk-rate", "sequential bytes per second of a node's disk; limits copies, backups and restores")
	flag(f, &l.NetworkBytesPerSec, "network-rate", "network bytes per second of each machine; limits copies, backups and restores")
	flag(f, &l.UtilisationMax, "utilisation", "target utilization of each node (0 to 1)")
	f.StringVar(&figures, "figures", "", "JSON file of measured performance figures (default: built-in figures)")
	f.BoolVar(&asJSON, "json", false, "print JSON lines instead of a table")
	cmd.RunE = func(*cobra.Command, []string) error { return a.plan(users, l, figures, asJSON) }
	return cmd
}

// readFigures returns the figures in a file, or the built-in ones if its name is empty.
func readFigures(file string) (fig plan.Figures, err error) {
	if file == "" {
		return plan.Measured()
	}
	b, err := textfile.ReadFile(file)
	if err == nil {
		b, err = textfile.Plain(b)
	}
	if err == nil {
		fig, err = plan.ParseFigures(b)
	}
	if err != nil {
		return fig, fmt.Errorf("--figures: %w", err)
	}
	return fig, nil
}

// writeFigures writes figures to the file that a flag names, or to standard output if the name is empty.
func (a *app) writeFigures(fig plan.Figures, flag, file string) error {
	text, err := json.MarshalIndent(fig, "", "  ")
	if err != nil {
		return err
	}
	if file == "" {
		fmt.Fprintf(a.stdout, "%s\n", text)
	} else if err := os.WriteFile(file, append(text, '\n'), 0o644); err != nil {
		return fmt.Errorf("--%s: %w", flag, err)
	}
	return nil
}

func (a *app) plan(users []float64, l plan.Load, file string, asJSON bool) error {
	fig, err := readFigures(file)
	if err != nil {
		return err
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

func (a *app) calibrateCommand() *cobra.Command {
	c := bench.Calibration{Duration: 4 * time.Second}
	var out string
	cmd := &cobra.Command{
		Use:   "calibrate",
		Short: "Measure the CPU figures of chatbench plan, and check its predictions",
		Long: `calibrate measures the CPU time of each kind of work on temporary clusters, and writes a file for
chatbench plan --figures. The figures for disk space, memory, presence, links and the list index keep
their built-in values, as do those that chatbench scale measures.

It then compares the model with separate runs: light load, full load and conversation lists with 8 and
64 Raft groups, and the mixed workload. It fails if a prediction is wrong by more than a factor of 2,
or 1.3 for the mixed workload. Run it on an idle machine. It takes about five minutes.`,
		Example: "  chatbench calibrate --out figures.json",
		Args:    cobra.NoArgs,
	}
	f := cmd.Flags()
	f.StringVar(&c.Binary, "binary", "", "path of the chatnode binary (default: next to chatbench, or in PATH)")
	flag(f, &c.Duration, "duration", "duration of each measurement")
	f.StringVar(&out, "out", "", "write the figures to this file, even if the check fails (default: standard output)")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		c.Progress = new(common).progress(a)
		fig, err := c.Measure(cmd.Context())
		if err != nil {
			return err
		}
		if err := a.writeFigures(fig, "out", out); err != nil {
			return err
		}
		return c.Check(cmd.Context(), fig, a.stderr)
	}
	return cmd
}

func (a *app) compareCommand() *cobra.Command {
	c := compare.DefaultConfig()
	var works []string
	var out string
	var quiet bool
	cmd := &cobra.Command{
		Use:   "compare",
		Short: "Compare chatnode with NATS JetStream, etcd and Centrifugo",
		Long: `compare runs the same workloads on chatnode and other systems alternately, and prints the ratios of
the results. It starts three processes per system, or one for the fanout workload. Each measurement
is also written to --out as a JSON line.

Specify the server binaries with --jetstream, --etcd and --centrifugo. Build the driver for these
systems with "scripts/go.sh build -C bench/peers -o ../../bin/peerbench ." and specify it with --peerbench.

--work accepts these workloads:
  clients:N   append messages over N connections, with one request in flight on each, as chat clients do
  append:N    append messages, with N requests in flight that are pipelined over a few connections
  pages:N     read pages of history, with N requests in flight
  latency:R   send R messages per second
  latency:P%  send at P percent of the system's own throughput with 1,024 requests in flight
  failover    kill the leader and measure the time to the next acknowledgement
  fanout:NxR  send R messages per second to N subscribers (chatnode and Centrifugo only)`,
		Example: "  chatbench compare --peerbench bin/peerbench --jetstream nats-server --work clients:1,clients:64,clients:1024",
		Args:    cobra.NoArgs,
	}
	f := cmd.Flags()
	f.StringVar(&c.Binary, "binary", "", "path of the chatnode binary (default: next to chatbench, or in PATH)")
	f.StringVar(&c.PeerBench, "peerbench", c.PeerBench, "path of the peerbench binary, which drives the other systems")
	f.StringVar(&c.JetStream, "jetstream", "", "path of the nats-server binary")
	f.StringVar(&c.Etcd, "etcd", "", "path of the etcd binary")
	f.StringVar(&c.Centrifugo, "centrifugo", "", "path of the centrifugo binary, for the fanout workload")
	f.StringSliceVar(&works, "work", nil, "workloads, such as append:64,pages:16 (default: append at 1, 16, 64, 256 and 1024, and pages:16)")
	flag(f, &c.Turns, "turns", "number of paired measurements per workload")
	f.Var((*size)(&c.Bytes), "payload", "message size, such as 256 or 8KiB")
	flag(f, &c.Conversations, "conversations", "number of chatnode conversations to write to")
	flag(f, &c.Groups, "groups", "number of chatnode Raft groups, and of JetStream streams in the clients workload")
	flag(f, &c.Streams, "streams", "number of JetStream streams in the append workload; each stream is a Raft group")
	flag(f, &c.Duration, "duration", "duration of each measurement")
	flag(f, &c.Settle, "settle", "time to wait after the appends before checking disk usage")
	flag(f, &c.Rounds, "rounds", "number of times to kill the leader in the failover workload")
	f.Uint64Var(&c.Seed, "seed", 0, "random seed for the order of the systems (default: random, and recorded in the results)")
	f.StringVar(&out, "out", "", "append the measurements to this file (default: standard output, after the table)")
	f.BoolVar(&quiet, "quiet", false, "do not print progress messages")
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
	table, err := c.Run(cmd.Context(), a.withCommand(sink), say)
	if table == nil {
		return err
	}
	// Also what was measured before an error: it took hours, perhaps.
	err = errors.Join(err, table.Print(a.stdout))
	_, failed := io.WriteString(a.stdout, kept.String())
	return errors.Join(err, failed)
}
