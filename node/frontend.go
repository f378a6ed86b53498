package node

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"time"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/frontends"
	"github.com/chatnode/chatnode/node/health"
	"github.com/chatnode/chatnode/node/membership"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/shard/store"
)

// Frontend is a stateless gateway that serves clients and forwards their requests to the store nodes. It stores no user
// data and has no replicas.
type Frontend struct {
	base
	attached *membership.Attached
	reported wake.Signal // triggers an immediate status report to the store nodes
	others   others
}

// NewFrontend starts a front-end for the cluster at [Options.Peers], and returns once it is serving. If it fails,
// nothing is left running.
func NewFrontend(ctx context.Context, cfg Config, how Options, log *slog.Logger) (*Frontend, error) {
	if cfg.NodeID == "" || cfg.NodeID == AutoID { // use a random ID, because several processes may share a host
		cfg.NodeID = "frontend-" + datadir.RandomHex(4)
	}
	if err := cfg.ValidateFrontend(); err != nil {
		return nil, err
	}
	cfg.Listen.Peer, cfg.Advertise.Peer = "", ""
	f := &Frontend{base: newBase(cfg, how, log), reported: wake.New()}
	f.frontend = true
	if err := f.start(ctx); err != nil {
		return nil, f.abort(ctx, err)
	}
	return f, nil
}

const attaching = "this front-end is connecting to the cluster"

// start starts the front-end's components in dependency order, as a [Node] does.
func (f *Frontend) start(ctx context.Context) error {
	secret, err := f.cfg.Auth.secret()
	if err == nil && secret == "" {
		err = errors.New("auth.secret: a front-end needs the same auth secret as the store nodes: set --auth-secret-file")
	}
	if err == nil {
		secret, err = givenSecret(f.cfg, false)
	}
	if err == nil {
		err = f.certs.Load(f.reloader, f.metrics)
	}
	if err == nil {
		err = f.certs.VerifyPeer("")
	}
	if err != nil {
		return permanent.Error(err)
	}
	bound, err := bind(ctx, f.how.Machine.Network, f.cfg.Listen)
	if err != nil {
		return err
	}
	f.run("ports", func(context.Context) error { return bound.close() })
	f.addrs = bound.addresses(f.cfg)
	if err := f.openDir(); err != nil {
		return err
	}
	if err := f.openAuth(secret); err != nil {
		return err
	}
	if err := f.startTraces(ctx); err != nil {
		return err
	}
	f.answerWhileStarting(ctx, bound.client, secret, attaching)
	f.openClock()
	if err := f.attach(ctx); err != nil {
		return err
	}
	f.routes = append(f.routes, api.Route{
		Methods: []string{http.MethodPost}, Path: frontends.MovedPath, Rule: authz.Anyone, Handler: http.HandlerFunc(f.serveMoved),
		Always: true, AnyLevel: true,
	})
	if err := f.startClientServer(ctx, bound.client, f.pool.Feed, admin.Deps{
		Clock:   f.clock,
		Cluster: f.attached.Cluster(), Frontends: f.frontends, Drain: f.Drain, Resume: f.Resume,
	}); err != nil {
		return err
	}
	f.watchHealth(func(*health.Sample) {}, func(_, _ shard.Health) { f.report() })
	f.serveDebug(bound.debug)
	f.background("file watcher", f.reloader.Run)
	if f.dir != nil {
		if err := f.writeRunFile(); err != nil {
			return err
		}
	}
	if err := f.awaitService(ctx); err != nil {
		return err
	}
	f.background("cache life", func(ctx context.Context) { f.limitCacheLife(ctx, f.caches...) })
	f.background("reports", f.reports)
	f.log.Info("front-end started", "ready", f.Ready(), "node", f.self, "cluster", f.cluster, "client",
		f.addrs.Client, "took_ms", time.Since(f.started).Milliseconds())
	return nil
}

// openDir opens the data directory, if there is one.
func (f *Frontend) openDir() (err error) {
	if f.cfg.DataDir == "" {
		return nil
	}
	if f.dir, err = store.OpenDir(f.how.Machine.Disk, f.cfg.DataDir); err != nil {
		return err
	}
	f.run("directory", func(context.Context) error { return f.dir.Close() })
	if id, known := f.dir.Identity(); known {
		return chat.E("start", chat.Conflict, "the data directory belongs to node "+string(id.Node)+", which stores replicas: give the front-end its own "+
			"directory, or omit --data-dir", nil)
	}
	return nil
}

// attach connects to the cluster and sets up request routing.
func (f *Frontend) attach(ctx context.Context) (err error) {
	id := peer.Identity{
		Clock: f.clock,
		Self:  f.self, Frontend: true, Prover: f.secrets.Prover,
		Cluster: func() string { return f.cluster }, Epoch: func() uint64 { return f.attached.Epoch() },
	}
	f.attached, err = membership.Attach(ctx, membership.Deps{
		Clock: f.clock,
		Dir:   f.dir, Peers: f.how.Peers, Dial: f.certs.Dialer(peer.ALPN), TLS: f.certs.PeerTLS() != nil, Keys: f.certs.Keyring, Logger: f.log,
		Network: f.how.Machine.Network, AllowsPlaintext: f.cfg.allowsPlaintextPeer,
		Node:    shard.Node{ID: f.self, Client: f.addrs.Client, Zone: f.cfg.Zone, Level: uint32(fsm.LevelMax)},
		Waiting: func(cause error) { f.waitFor(attaching, cause) },
	}, &id, f.cfg.Cluster.JoinTimeout, f.fatal)
	if err != nil {
		return err
	}
	f.view, f.cluster = f.attached, f.attached.Map().Cluster
	f.secrets.Trust(f.cluster, f.issuers.verifiers) // account tokens contain the cluster ID, which is known only now

	if err := f.connectPeers(peer.FrontendConfig(), id, f.attached, noReplicas{}, answerRead(nil, nil), nil); err != nil {
		return err
	}
	f.startFollows(fanout.NewMoves(nil)) // a front-end has no local replicas to report changes
	f.startPresence()
	f.attached.Connect(f.router, f.pool)
	f.startClock(nil, f.report)
	f.background("map", f.attached.Run)
	f.background("certificate", func(ctx context.Context) { f.attached.KeepCertificate(ctx, f.report) })
	return nil
}

// Stop shuts the front-end down gracefully, and redirects its clients to other servers.
func (f *Frontend) Stop(ctx context.Context) error {
	f.stopping.Store(true)
	f.report()
	if f.clients != nil {
		f.clients.refuse()
	}
	return f.stopParts(ctx)
}

// Drain redirects the clients to other servers, and immediately reports the drain to the store nodes.
func (f *Frontend) Drain(over time.Duration) {
	f.base.Drain(over)
	f.report()
}

// Resume cancels a drain and accepts clients again.
func (f *Frontend) Resume() {
	f.base.Resume()
	f.report()
}

// noReplicas implements [router.Local] for a process that has no replicas. It redirects every request to another node.
type noReplicas struct{}

var _ router.Local = noReplicas{}

// Propose implements [router.Local].
func (noReplicas) Propose(_ shard.GroupID, _ []byte, done func(fsm.Result, error)) {
	done(fsm.Result{}, router.MovedTo(""))
}

// ReadIndex implements [router.Local].
func (noReplicas) ReadIndex(context.Context, shard.GroupID) error { return router.MovedTo("") }

// View implements [router.Local].
func (noReplicas) View(shard.GroupID) (fsm.View, error) { return nil, router.MovedTo("") }

// Leader implements [router.Local].
func (noReplicas) Leader(shard.GroupID) (shard.NodeID, bool) { return "", false }

// IsLeader implements [router.Local].
func (noReplicas) IsLeader(shard.GroupID) bool { return false }

// Groups implements [router.Local].
func (noReplicas) Groups() []shard.GroupID { return nil }
