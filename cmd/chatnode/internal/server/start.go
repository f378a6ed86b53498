package server

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/ops/config"
	"github.com/chatnode/chatnode/internal/ops/obs"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/internal/tuning/gcpace"
	"github.com/chatnode/chatnode/node"
)

func (a *app) startCommand() *cobra.Command {
	var bootstrap bool
	cmd := &cobra.Command{
		Use:   "start",
		Short: "Run a cluster node",
		Long: `Run a node. If the data directory already belongs to a cluster, the node rejoins
that cluster. If the directory is empty, use one of these flags:

  --peer A,B,C  Join the cluster that these nodes belong to. If they have no
                cluster yet, wait for "chatnode init". Give all nodes the same
                peer list and join token. The same command line works for every
                restart, even after the loss of a disk.
  --bootstrap   Create a new single-node cluster and print its join token. Use
                this flag only once, by hand. In a service definition, it would
                turn a lost or unmounted disk into a second, empty cluster.

If the addresses of all nodes have changed, use --peer to give the new ones.`,
		Example: `  chatnode start --config /etc/chatnode/chatnode.yaml --peer n1:7401,n2:7401,n3:7401
  chatnode start --bootstrap --data-dir ./n1 --auth-secret-file auth.secret`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.serveNode(cmd, func(peers []string) node.Options { return node.Options{Bootstrap: bootstrap, Peers: peers} })
		},
	}
	cmd.Flags().BoolVar(&bootstrap, "bootstrap", false, "create a new cluster if the data directory is empty")
	movedFromFlag(cmd)
	nodeFlags(cmd.Flags(), node.Default())
	showCommonFlags(cmd, append([]string{"bootstrap"}, commonNodeFlags...)...)
	return cmd
}

// movedFromFlag adds a flag that is deliberately not a setting: it is a statement about one move.
func movedFromFlag(cmd *cobra.Command) {
	cmd.Flags().String("moved-from", "", "confirm that this node no longer runs at its previous peer address `HOST:PORT`, if the cluster cannot verify that")
}

// serveNode loads and checks the configuration, and runs the node. begin returns the command's startup options for the configured peers.
func (a *app) serveNode(cmd *cobra.Command, begin func(peers []string) node.Options) error {
	cfg, loaded, err := a.LoadConfig(cmd)
	if err != nil {
		return err
	}
	how := begin(cfg.Cluster.Peers)
	if how.Dev && cfg.DataDir == "" {
		if cfg.DataDir, err = os.MkdirTemp("", "chatnode-dev-"); err != nil {
			return fmt.Errorf("cannot create a temporary data directory: %w", err)
		}
		defer func() { _ = os.RemoveAll(cfg.DataDir) }()
	}
	if how.Dev && loaded.From("calls.listen") == "default" {
		cfg.Calls.Listen = devMediaAddress(cfg.Listen.Client)
	}
	if err := cfg.Preflight(how); err != nil {
		return err
	}
	return a.runNode(cmd, cfg, loaded, how)
}

// runNode runs a node until the context is canceled or the node fails.
func (a *app) runNode(cmd *cobra.Command, cfg node.Config, loaded config.Loaded, how node.Options) error {
	how.AnyID = loaded.From("node_id") == "default"
	how.GrowCache = loaded.From("storage.cache_bytes") == "default"
	how.MovedFrom, _ = cmd.Flags().GetString("moved-from") // dev has no such flag
	how.Version = cli.CurrentBuild().Version
	var waits sync.Once
	how.Waiting = func(at node.Addresses, why string) {
		waits.Do(func() {
			fmt.Fprintf(a.Stdout, "started, and waits for a cluster: client=%s peer=%s\n", at.Client, at.Peer)
		})
		a.notifyStarted("waits for a cluster: " + why)
	}
	return a.serve(cmd.Context(), cfg, loaded, func(ctx context.Context, log *slog.Logger) (service, error) {
		if loaded.From("memory.gc_percent") == "default" && !how.Dev { // GC pacing trades memory for speed
			go gcpace.Run(ctx, cfg.Memory.GCPercent)
		}
		n, err := node.New(ctx, cfg, how, log)
		if err != nil {
			return nil, err
		}
		if loaded.From("cluster.groups") != "default" {
			warnIgnoredGroups(log, cfg.Cluster.Groups, n.Groups())
		}
		return n, a.announce(ctx, n, how, &cfg)
	})
}

// warnIgnoredGroups logs a warning if cluster.groups differs from the actual number of Raft groups. This is not an error,
// because scripts pass the same flags at every start, even after groups were added.
func warnIgnoredGroups(log *slog.Logger, asked, has int) {
	switch {
	case has == 0:
	case asked > has:
		log.Warn("cluster.groups (--groups) is ignored, because it applies only to a new cluster", "asked", asked, "groups", has,
			"instead", fmt.Sprintf("chatnode groups add %d", asked-has))
	case asked < has:
		log.Warn("cluster.groups (--groups) is ignored, because it applies only to a new cluster", "asked", asked, "groups", has,
			"instead", fmt.Sprintf("remove the setting; to reduce the number of Raft groups, restore a backup with chatnode init --restore and --groups %d", asked))
	}
}

// service is a running node or front-end.
type service interface {
	stoppable
	serving
	Reload()
}

// serve calls begin to start a service, and runs it until ctx is canceled or the service fails. If begin returns both a
// service and an error, serve stops that service.
func (a *app) serve(ctx context.Context, cfg node.Config, loaded config.Loaded, begin func(context.Context, *slog.Logger) (service, error)) error {
	var log *slog.Logger
	a.QueueOutput(func(n int) {
		log.Error("log messages were dropped because standard error did not accept them; check the log collector", "messages", n)
	})
	log, err := obs.NewLogger(a.Stderr, cfg.Log)
	if err != nil {
		return err
	}
	contain.LogTo(log)
	for _, w := range loaded.Warnings {
		log.Warn("a configuration setting was ignored", "reason", w)
	}
	applyMemory(log, cfg.Memory, cfg.Calls, loaded)
	var running atomic.Pointer[service]
	ctx, stop := a.onHangup(ctx, func() {
		if s := running.Load(); s != nil { // a service that is still starting is about to read the files anyway
			(*s).Reload()
		}
	})
	defer stop()
	defer a.watchdog(ctx, log, &running)()
	s, err := begin(ctx, log)
	if s == nil && errors.Is(err, context.Canceled) && ctx.Err() != nil {
		log.Info("the process was stopped before it finished starting", "err", err)
		return nil // a requested shutdown is not an error
	}
	if s != nil {
		running.Store(&s)
		if err == nil {
			err = a.runUntilStopped(ctx, s)
		}
		a.notify("STOPPING=1")
		err = stopNode(context.WithoutCancel(ctx), s, err, cfg.StopAfter, log)
	}
	return markTemporary(err, s != nil)
}

// markTemporary marks the failures after which a supervisor should restart the process. That includes a missing permission once the service
// has started: if the cause persists, the next start finds it.
func markTemporary(err error, started bool) error {
	deniedAtStartup := !started && errors.Is(err, syscall.EACCES)
	if err == nil || permanent.Is(err) || deniedAtStartup {
		return err
	}
	return cli.TemporaryError{Err: err}
}

// stoppable is the part of a service that stopNode uses.
type stoppable interface {
	Stop(ctx context.Context) error
	Failed() <-chan error
}

// stopNode shuts down a node and returns nil if the shutdown was graceful. failed is the error that caused the
// shutdown, if any. A failure during shutdown is also returned.
func stopNode(ctx context.Context, n stoppable, failed error, limit time.Duration, log *slog.Logger) error {
	if failed == nil {
		log.Info("stopping", "limit_ms", limit.Milliseconds())
	} else {
		log.Error("stopping the node because of a fatal error", "err", failed)
		limit = min(limit, stopFailed)
	}
	err := stopWithin(ctx, n, limit)
	if failed != nil {
		return failed
	}
	select {
	case failed = <-n.Failed():
		log.Error("the node failed during shutdown", "err", failed)
		return failed
	default:
	}
	if err != nil {
		return fmt.Errorf("shutdown failed: %w", err)
	}
	return nil
}

// Shutdown timeouts. They ensure that the process exits even if the disk hangs.
const (
	stopFailed = 3 * time.Second // limit for stopping a node that has failed
	stopGrace  = 2 * time.Second
)

func stopWithin(ctx context.Context, n stoppable, limit time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	stopped := make(chan error, 1)
	go func() { stopped <- n.Stop(ctx) }()
	select {
	case err := <-stopped:
		return err
	case <-time.After(limit + stopGrace):
		return fmt.Errorf("the node did not stop within %v; exiting anyway", limit+stopGrace)
	}
}

// announce prints a new cluster's join token, or the addresses of a dev node. Failing to print the token is an error,
// because other nodes need it to join.
func (a *app) announce(ctx context.Context, n *node.Node, how node.Options, cfg *node.Config) error {
	if token := n.JoinToken(); token != "" && !how.Dev {
		fmt.Fprintf(a.Stdout, "join token (shown once; other nodes need it): %s\n", token)
		if err := cli.Flush(a.Stdout); err != nil {
			return fmt.Errorf("cannot print the join token (it will be printed at the next start): %w", err)
		}
		if err := n.TokenShown(); err != nil {
			return err
		}
	}
	if how.Dev {
		// The sample messages would wait for a before-send endpoint that the developer has not started yet.
		links, err := welcome(ctx, n, cfg.BeforeSend.URL == "")
		if err != nil && ctx.Err() == nil {
			a.PrintError(fmt.Errorf("cannot create the sign-in links: %w", err))
		}
		a.announceDev(n, links)
	}
	return nil
}

// serving is the part of a service that runUntilStopped uses.
type serving interface {
	Addresses() node.Addresses
	Serving() <-chan struct{}
	AwaitsUpgrade() bool
	Failed() <-chan error
}

// runUntilStopped blocks until ctx is canceled or the node fails, and returns the node's error. It prints the "ready" line
// whenever the node starts serving, however late, because scripts wait for that line.
func (a *app) runUntilStopped(ctx context.Context, n serving) error {
	say := func(word string) {
		at := n.Addresses()
		if at.Peer != "" {
			at.Peer = " peer=" + at.Peer
		}
		fmt.Fprintf(a.Stdout, "%s client=%s%s\n", word, at.Client, at.Peer)
		a.notifyStarted(word + " client=" + at.Client + at.Peer)
	}
	ready := n.Serving()
	select {
	case <-ready:
	default:
		if n.AwaitsUpgrade() {
			say("started, and waits for chatnode upgrade --finalize:")
		} else {
			say("started, and waits for a quorum:")
		}
	}
	for {
		select {
		case <-ready:
			say("ready")
			ready = nil // print the line only once
		case <-ctx.Done():
			return nil
		case err := <-n.Failed():
			return err
		}
	}
}
