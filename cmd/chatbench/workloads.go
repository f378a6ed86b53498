package main

import (
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/bench"
	"github.com/chatnode/chatnode/bench/participants"
)

// workload makes cmd run w, with the flags that all workloads have.
func (a *app) workload(cmd *cobra.Command, w bench.Workload) *common {
	c := commonFlags(cmd)
	cmd.Args = cobra.NoArgs
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := w.Validate(); err != nil {
			return err
		}
		return c.with(cmd.Context(), a, w)
	}
	return c
}

func (a *app) throughputCommand() *cobra.Command {
	w := bench.DefaultThroughput()
	cmd := &cobra.Command{
		Use:   "throughput",
		Short: "Measure throughput with a fixed number of requests in flight",
		Long: `throughput is a closed-loop benchmark: it keeps a fixed number of requests in flight, and each
response starts the next request. For each value of --outstanding, it reports the request rate,
latency, CPU time of the nodes and of the load generator, and bytes written to disk.

By default, requests are pipelined over a few connections, as a backend would send them. Chat clients
have one request in flight each: to measure that, set --connections to the largest --outstanding.

With --reads 0.5, half of the requests read the latest page of history instead of appending a message.`,
		Example: "  chatbench throughput --spawn 3 --outstanding 1,64,1024 --connections 1024 --text",
	}
	c := a.workload(cmd, &w)
	fs := cmd.Flags()
	c.frontendsFlag(fs)
	fs.IntSliceVar(&w.Outstanding, "outstanding", w.Outstanding, "numbers of requests to keep in flight; each number is a separate measurement")
	flag(fs, &w.Connections, "connections", "number of connections (default: two per node, or more if there are few conversations)")
	flag(fs, &w.Conversations, "conversations", "number of conversations to write to")
	flag(fs, &w.Zipf, "zipf", "exponent of the Zipf distribution that picks conversations; must be above 1 (0 = uniform)")
	fs.Var((*size)(&w.Bytes), "payload", "message size, such as 256 or 8KiB")
	flag(fs, &w.Reads, "reads", "fraction of requests that read the latest page of history (0 to 1)")
	fs.BoolVar(&w.Anywhere, "anywhere", w.Anywhere, "read pages from random positions in the preloaded history")
	flag(fs, &w.PageLimit, "page", "number of entries per history page")
	flag(fs, &w.Preload, "preload", "number of messages to write to each conversation before reading pages")
	flag(fs, &w.Warmup, "warmup", "warm-up time before each measurement")
	flag(fs, &w.Duration, "duration", "duration of each measurement")
	flag(fs, &w.Settle, "settle", "time to wait after each measurement before checking disk usage")
	return cmd
}

func (a *app) latencyCommand() *cobra.Command {
	w := bench.DefaultLatency()
	cmd := &cobra.Command{
		Use:   "latency",
		Short: "Measure acknowledgement and delivery latency at a fixed message rate",
		Long: `latency is an open-loop benchmark: it sends messages on a schedule, without waiting for responses.
Latency is measured from the scheduled send time, so a stall counts against every message that it
delays. Each message is also delivered to a subscriber that is connected to another node.

Set the rate with --rate, or as a fraction of the maximum throughput with --share. The maximum is
measured first, unless you set --max.`,
		Example: "  chatbench latency --spawn 3 --rate 1000,10000 --text",
	}
	a.workload(cmd, &w)
	fs := cmd.Flags()
	fs.Float64SliceVar(&w.Rates, "rate", nil, "rates in messages per second; each rate is a separate measurement")
	fs.Float64SliceVar(&w.Shares, "share", w.Shares, "rates as fractions of the maximum throughput; each rate is a separate measurement")
	fs.Float64Var(&w.Max, "max", 0, "maximum throughput in messages per second (default: measure it first)")
	fs.IntVar(&w.Connections, "connections", 0,
		"number of sending connections, and also of receiving ones (default: two per node, or more if there are few conversations)")
	flag(fs, &w.Conversations, "conversations", "number of conversations to write to")
	fs.Var((*size)(&w.Bytes), "payload", "message size, such as 256 or 8KiB")
	flag(fs, &w.Warmup, "warmup", "warm-up time before each measurement")
	flag(fs, &w.Duration, "duration", "duration of each measurement")
	cmd.PreRun = func(*cobra.Command, []string) {
		if fs.Changed("rate") && !fs.Changed("share") {
			w.Shares = nil
		}
	}
	return cmd
}

func (a *app) fanoutCommand() *cobra.Command {
	w := bench.DefaultFanout()
	cmd := &cobra.Command{
		Use:   "fanout",
		Short: "Measure delivery latency and CPU cost for a conversation with many subscribers",
		Long: `fanout sends messages to one conversation at a fixed rate. It measures the time from the scheduled
send to the delivery at each subscriber.

With --live, the subscribers are viewers of a public channel. Each viewer is a different user, and
the viewers run in separate processes. The server may skip entries to keep a viewer up to date. The
run fails unless each entry is either delivered or reported as skipped exactly once.

With --live, the result also contains these latencies:
  others_calm  other conversations, before the viewers connect
  others       other conversations, while messages are sent to the channel
  first        the first messages after the idle period

With --views, it compares live views with WebSocket subscriptions in a public channel. Each round
measures both on new clusters, in alternating order. Up to 1,000 of the live views' users then react
to one message at once. The last result has the median ratios of CPU time, p99 and idle memory, and
the number of reads that the reactions caused. This mode requires --spawn and --frontends.`,
		Example: "  chatbench fanout --spawn 3 --subscribers 1000 --rate 50 --text",
	}
	c := a.workload(cmd, &w)
	fs := cmd.Flags()
	c.frontendsFlag(fs)
	fs.IntSliceVar(&w.Subscribers, "subscribers", w.Subscribers, "numbers of subscribers; each number is a separate measurement")
	fs.BoolVar(&w.Live, "live", false, "use live subscriptions, which may skip entries to stay up to date")
	flag(fs, &w.Processes, "processes", "with --live: number of processes that run the viewers (default: one per 10,000 viewers)")
	fs.BoolVar(&w.Yield, "yield", false, "with --live: run the viewers at idle CPU priority, to simulate separate machines (Linux only)")
	flag(fs, &w.Idle, "idle", "with --live: time to wait after the last viewer connects, before the first message")
	flag(fs, &w.Burst, "burst", "with --live: number of messages to send in a burst after the idle period")
	flag(fs, &w.Others, "others", "with --live: messages per second in other conversations")
	fs.BoolVar(&w.Views, "views", false, "compare live views (server-sent events) with WebSocket subscriptions")
	flag(fs, &w.Rounds, "rounds", "with --views: number of times that each transport is measured")
	flag(fs, &w.Rate, "rate", "messages per second")
	fs.Var((*size)(&w.Bytes), "payload", "message size, such as 256 or 8KiB")
	flag(fs, &w.Warmup, "warmup", "warm-up time before each measurement")
	flag(fs, &w.Duration, "duration", "duration of each measurement")
	cmd.PreRun = func(*cobra.Command, []string) { c.liveMemory = w.Views }
	return cmd
}

func (a *app) connectionsCommand() *cobra.Command {
	w := bench.DefaultConnections()
	cmd := &cobra.Command{
		Use:   "connections",
		Short: "Measure connect time, memory use and latency with many open connections",
		Long: `connections opens many connections, leaves them idle, and then lets some of them send messages.

With --spawn, live_kib_per_connection is the heap and stack memory that an idle connection keeps after
garbage collection. idle_kib_per_connection and active_kib_per_connection are the growth of resident
memory, which includes garbage and therefore depends on when the nodes last collected it.`,
		Example: "  chatbench connections --spawn 3 --connections 1000,10000 --text",
	}
	c := a.workload(cmd, &w)
	fs := cmd.Flags()
	c.frontendsFlag(fs)
	c.liveMemory = true
	fs.IntSliceVar(&w.Connections, "connections", w.Connections, "numbers of connections, in ascending order; each number is a separate measurement")
	flag(fs, &w.AtOnce, "at-once", "number of concurrent connection attempts")
	fs.BoolVar(&w.Lists, "lists", false, "give each idle connection its own user, and follow that user's conversation list")
	flag(fs, &w.Active, "active", "fraction of connections that send one message per second (0 to 1)")
	flag(fs, &w.Idle, "idle", "how long to measure the cost of idle connections")
	flag(fs, &w.Duration, "duration", "how long the active connections send messages")
	flag(fs, &w.Hold, "hold",
		"afterwards, hold one front-end's connections this long while a leader is killed and another front-end restarts, and count disconnects")
	return cmd
}

func (a *app) failoverCommand() *cobra.Command {
	w := bench.DefaultFailover()
	var list strings.Builder
	for _, name := range []string{"kill", "pause", "stop", "partition", "one-way", "replace", "transfer", "rolling", "manual"} {
		fmt.Fprintf(&list, "  %-9s %s\n", name, bench.FailoverFaults[name])
	}
	cmd := &cobra.Command{
		Use:   "failover",
		Short: "Measure how long writes stall when a leader fails",
		Long: `failover appends messages to probe conversations at a fixed interval, and injects one fault per
repetition. These faults are available:
` + list.String() + `
For each conversation, the reported gap is the longest wait for an acknowledgement, measured from
the fault or from a later send. Conversations whose Raft group was not affected are excluded.` + permanentHelp(),
		Example: "  chatbench failover --spawn 3 --fault kill,pause --text\n  chatbench failover --spawn 3 --permanent --fault partition,link --text",
	}
	c := a.workload(cmd, &w)
	fs := cmd.Flags()
	faults := fs.String("fault", w.Fault, "comma-separated faults to inject; each fault is a separate measurement")
	flag(fs, &w.Repetitions, "repetitions", "number of times to inject each fault")
	flag(fs, &w.Conversations, "conversations", "number of probe conversations, spread over the Raft groups")
	flag(fs, &w.Interval, "interval", "time between messages in each conversation")
	flag(fs, &w.Calm, "calm", "minimum time between recovery and the next fault")
	flag(fs, &w.Pause, "pause", "duration of the pause, partition, one-way and transfer faults")
	flag(fs, &w.Recovery, "recovery", "maximum time to wait for recovery from a fault")
	p := bench.DefaultPermanent()
	permanent := fs.Bool("permanent", false, "do not repair the fault, and measure the pauses of SDK clients on every server")
	flag(fs, &p.Observe, "observe", "with --permanent: duration of the load after the fault begins")
	flag(fs, &p.SyncDelay, "sync-delay", "with --permanent: time that the slow-disk fault adds to each sync")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if *permanent {
			all, err := c.permanentWorkloads(fs, p, w, *faults)
			if err != nil {
				return err
			}
			return c.with(cmd.Context(), a, all...)
		}
		for _, name := range []string{"observe", "sync-delay"} {
			if fs.Changed(name) {
				return fmt.Errorf("--%s requires --permanent", name)
			}
		}
		var all []bench.Workload
		for fault := range strings.SplitSeq(*faults, ",") {
			one := w
			one.Fault = strings.TrimSpace(fault)
			if err := one.Validate(); err != nil {
				return err
			}
			if one.Manual() && !fs.Changed("repetitions") {
				one.Repetitions = 1
			}
			if err := c.allow(one); err != nil {
				return err
			}
			all = append(all, one)
		}
		return c.with(cmd.Context(), a, all...)
	}
	return cmd
}

// allow prepares a temporary cluster for a fault. It rejects a fault that does not suit the cluster before anything is started.
func (c *common) allow(w bench.Failover) error {
	if c.spawn.Nodes == 0 && len(c.addresses) == 0 {
		return nil // a later error says that the cluster is missing
	}
	c.spawn.Network = c.spawn.Network || w.CutsNetwork()
	return w.Suits(c.spawn.Nodes)
}

func (a *app) growCommand() *cobra.Command {
	w := bench.DefaultGrow()
	cmd := &cobra.Command{
		Use:   "grow",
		Short: "Measure latency and throughput while Raft groups and nodes are added",
		Long: `grow sends messages at a fixed rate during three phases:
  before  the cluster is unchanged
  moves   Raft groups are added, and slots move to them
  joins   nodes join, and replicas and leadership move to them

For each phase, it reports the latency from the scheduled send time. It also reports the average
acknowledgement rate and the rate in the worst second, both relative to the first phase.

The run fails unless every message is acknowledged and delivered once, every history matches its
Merkle root, and the replicas of each Raft group are identical.`,
		Example: "  chatbench grow --spawn 3 --text",
	}
	c := a.workload(cmd, &w)
	fs := cmd.Flags()
	c.frontendsFlag(fs)
	flag(fs, &w.Rate, "rate", "messages per second")
	flag(fs, &w.Conversations, "conversations", "number of conversations to write to")
	fs.Var((*size)(&w.Bytes), "payload", "message size, such as 256 or 8KiB")
	flag(fs, &w.Add, "add", "number of Raft groups to add")
	flag(fs, &w.Join, "join", "number of nodes to add after the Raft groups")
	flag(fs, &w.Before, "before", "time under load before the cluster is changed")
	flag(fs, &w.Patience, "patience", "timeout for the moves phase, and for the joins phase")
	fs.BoolVar(&w.Changes, "changes", false, "enable the change stream, and check it with a consumer that is killed at random")
	return cmd
}

func (a *app) syncCommand() *cobra.Command {
	w := bench.DefaultSync()
	cmd := &cobra.Command{
		Use:   "sync",
		Short: "Measure how long it takes to load and sync a user's conversation list",
		Long: `sync creates conversations for many users, and sends background messages at a fraction of the
maximum throughput. The maximum is measured first, unless you set --max.

Each sampled user loads the first screen of the conversation list, as a new device would. After the
user has received --changes messages, the user syncs the list. Latency is measured from the scheduled
request time. The result live_row is the time from the acknowledgement of a message until a watched
conversation list shows it.`,
		Example: "  chatbench sync --spawn 3 --users 2000 --text",
	}
	c := a.workload(cmd, &w)
	fs := cmd.Flags()
	c.frontendsFlag(fs)
	flag(fs, &w.Users, "users", "number of users")
	flag(fs, &w.Conversations, "conversations", "number of conversations per user")
	flag(fs, &w.Members, "members", "number of members per conversation")
	flag(fs, &w.Changes, "changes", "number of messages that a user receives between the first screen and the sync")
	flag(fs, &w.Samples, "samples", "number of users whose requests are measured")
	flag(fs, &w.Rate, "rate", "conversation list requests per second")
	flag(fs, &w.Share, "share", "background message rate, as a fraction of the maximum throughput")
	fs.Float64Var(&w.Max, "max", 0, "maximum throughput in messages per second (default: measure it first)")
	fs.StringVar(&w.Name, "name", "", "with --target: prefix of the conversation IDs; a run with the same prefix and counts reuses the conversations")
	flag(fs, &w.Warmup, "warmup", "how long to send background messages before the first request")
	fs.Var((*size)(&w.Bytes), "payload", "message size, such as 256 or 8KiB")
	return cmd
}

func (a *app) searchCommand() *cobra.Command {
	w := bench.DefaultSearch()
	cmd := &cobra.Command{
		Use:   "search",
		Short: "Measure full-text search latency",
		Long: `search writes messages to many conversations of one user. A quarter of the words are Chinese. It then
requests the latest 20 matches for frequent words, rare words, phrases, two Chinese characters and
prefixes, one search at a time. The slowest cases cover the whole history: absent words, and a word, a
sender, a file and a link that occur only in the oldest messages. It follows the cursor until it has 20
matches or none are left, and stops taking samples of one kind after 30 seconds. It measures while the
index is still behind, and again afterwards.

With --against, it fills a second cluster that runs another binary, waits for both indexes, and
queries the two clusters alternately. A binary that does not support prefixes is queried with whole
words. The result p99_ratio is the latency of --binary divided by the latency of --against, and
cpu_ratio compares the CPU time that their nodes use per search.`,
		Example: "  chatbench search --spawn 3 --against ./chatnode-0.2.0 --text",
	}
	a.workload(cmd, &w)
	fs := cmd.Flags()
	flag(fs, &w.Messages, "messages", "total number of messages in all conversations")
	flag(fs, &w.Conversations, "conversations", "number of conversations to search")
	flag(fs, &w.Samples, "samples", "number of searches per kind of query")
	fs.StringVar(&w.Against, "against", "", "with --spawn: a second chatnode binary to compare with")
	flag(fs, &w.IndexWait, "index-wait", "maximum time to wait for the search index to catch up")
	fs.StringVar(&w.Name, "name", "", "with --target: prefix of the conversation IDs; a run with the same prefix reuses the messages")
	return cmd
}

func (a *app) stormCommand() *cobra.Command {
	w := bench.DefaultStorm()
	cmd := &cobra.Command{
		Use:   "storm",
		Short: "Measure how clients reconnect after their front-end is killed",
		Long: `storm spreads clients over the front-ends and kills the first front-end with SIGKILL. It then waits
until each disconnected client has received a message that was sent after the kill. It reports:
  resume   time from the kill to that message (up to one --interval longer than the outage)
  calm     delivery latency before the kill
  victims  delivery latency after the kill, for the disconnected clients
  others   delivery latency after the kill, for all other clients
  gaps     number of gaps in the received messages, which must be 0`,
		Example: "  chatbench storm --spawn 3 --frontends 3 --text",
	}
	c := a.workload(cmd, &w)
	c.spawn.Frontends = 3
	fs := cmd.Flags()
	c.frontendsFlag(fs)
	flag(fs, &w.Clients, "clients", "number of clients per front-end")
	flag(fs, &w.Conversations, "conversations", "number of conversations; each client subscribes to one")
	flag(fs, &w.Interval, "interval", "time between messages in each conversation")
	flag(fs, &w.Calm, "calm", "time under load before the front-end is killed")
	flag(fs, &w.Return, "return",
		"period over which disconnected clients spread their reconnections (0 = use the period set by the front-end)")
	flag(fs, &w.Recovery, "recovery", "maximum time to wait for all clients to resume")
	return cmd
}

// clientsCommand returns the hidden command that storm and fanout use to start client processes.
func (a *app) clientsCommand() *cobra.Command {
	return &cobra.Command{
		Use:    bench.ClientsCommand,
		Short:  "Run clients for storm, fanout or calls, controlled through standard input and output",
		Hidden: true,
		Args:   cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return bench.ServeClients(cmd.Context(), os.Stdin, os.Stdout, participants.New())
		},
	}
}

func (a *app) presenceCommand() *cobra.Command {
	w := bench.DefaultPresence()
	cmd := &cobra.Command{
		Use:   "presence",
		Short: "Measure the delay and CPU cost of presence updates",
		Long: `presence connects many users, who repeatedly disconnect and reconnect. Some users watch the presence
of others. A watcher should see a user go offline after 10 seconds, and come online after 3 seconds.

The command reports the delay beyond those times, and the time to receive the initial presence
states (answer). It also reports the CPU time of nodes and front-ends per user per second, minus the
idle baseline. The result wrong is the number of watched states that were incorrect at the end.`,
		Example: "  chatbench presence --spawn 3 --users 1000 --text",
	}
	c := a.workload(cmd, &w)
	fs := cmd.Flags()
	c.frontendsFlag(fs)
	flag(fs, &w.Users, "users", "number of users, each with one connection")
	flag(fs, &w.Watchers, "watchers", "fraction of users who watch the presence of others")
	flag(fs, &w.Watched, "watched", "number of users that each watcher watches")
	fs.BoolVar(&w.Direct, "direct", w.Direct, "watch users through direct conversations instead of one group conversation")
	flag(fs, &w.Session, "session", "average time that a user stays connected")
	flag(fs, &w.Look, "look", "time after which a watcher switches to other users")
	flag(fs, &w.Calm, "calm", "how long to measure the idle baseline, before users watch or disconnect")
	flag(fs, &w.Duration, "duration", "duration of the measurement")
	return cmd
}
