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
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/frontends"
	"github.com/chatnode/chatnode/node/membership"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/shard/store"
)

// Frontend serves clients of a cluster that it is no member of. It keeps nothing that anybody
// would miss: what clients write and read is with the store nodes.
type Frontend struct {
	base
	attached *membership.Attached
	reported chan struct{} // the store nodes have to hear something new
	others   others
}

// NewFrontend starts a front-end of the cluster of [Options.Peers] and returns when it serves. A
// start that fails leaves nothing running.
func NewFrontend(ctx context.Context, cfg Config, how Options, log *slog.Logger) (*Frontend, error) {
	if cfg.NodeID == "" || cfg.NodeID == AutoID { // several may run on one machine, beside a node
		cfg.NodeID = "frontend-" + datadir.RandomHex(4)
	}
	if err := cfg.ValidateFrontend(); err != nil {
		return nil, err
	}
	cfg.Listen.Peer, cfg.Advertise.Peer = "", ""
	f := &Frontend{base: newProcess(cfg, how, log), reported: make(chan struct{}, 1)}
	if err := f.start(ctx); err != nil {
		return nil, f.abort(ctx, err)
	}
	return f, nil
}

// start is the order in which the parts come to life, as in a [Node].
func (f *Frontend) start(ctx context.Context) error {
	secret, err := f.cfg.Auth.secret()
	if err == nil && secret == "" {
		err = errors.New("auth.secret: a front-end needs the same token secret as the store nodes: set --auth-secret-file")
	}
	if err == nil {
		secret, err = givenSecret(f.cfg, false)
	}
	if err == nil {
		err = f.openCertificates()
	}
	if err == nil {
		err = acceptable(f.peerTLS(), "")
	}
	if err != nil {
		return permanent.Error(err)
	}
	bound, err := bind(ctx, f.cfg.Listen)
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
	if err := f.attach(ctx); err != nil {
		return err
	}
	f.routes = append(f.routes, api.Route{Methods: []string{http.MethodPost}, Path: frontends.MovedPath, Handler: http.HandlerFunc(f.serveMoved), Always: true})
	if err := f.startFront(ctx, bound.client, f.pool.Feed, admin.Deps{
		Cluster: f.attached.Cluster(), Frontends: f.frontends, Drain: f.Drain, Resume: f.Resume,
	}); err != nil {
		return err
	}
	f.serveDebug(bound.debug)
	f.watch()
	if f.dir != nil {
		if err := f.writeRunFile(); err != nil {
			return err
		}
	}
	if err := f.awaitService(ctx); err != nil {
		return err
	}
	f.background("reports", f.reports)
	f.background("node reachability watcher", f.watchNodes)
	f.log.Info("front-end started", "ready", f.Ready(), "node", f.self, "cluster", f.cluster, "client",
		f.addrs.Client, "took_ms", time.Since(f.started).Milliseconds())
	return nil
}

// openDir opens the data directory, if there is one.
func (f *Frontend) openDir() (err error) {
	if f.cfg.DataDir == "" {
		return nil
	}
	if f.dir, err = store.OpenDir(f.cfg.DataDir); err != nil {
		return err
	}
	f.run("directory", func(context.Context) error { return f.dir.Close() })
	if id, known := f.dir.Identity(); known {
		return chat.E("start", chat.Conflict, "the data directory belongs to node "+string(id.Node)+", which stores replicas: give the front-end its own "+
			"directory, or omit --data-dir", nil)
	}
	return nil
}

// attach finds the cluster, and makes the way to its logs.
func (f *Frontend) attach(ctx context.Context) (err error) {
	id := peer.Identity{
		Self: f.self, Wire: uint32(fsm.LevelMax), Frontend: true, Prover: f.prover,
		Cluster: func() string { return f.cluster }, Epoch: func() uint64 { return f.attached.Epoch() },
	}
	f.attached, err = membership.Attach(ctx, membership.Deps{
		Dir: f.dir, Peers: f.how.Peers, Dial: f.dialer(peer.ALPN), TLS: f.peerTLS() != nil, Keys: f.keys, Logger: f.log,
		Node: shard.Node{ID: f.self, Client: f.addrs.Client, Zone: f.cfg.Zone, Level: uint32(fsm.LevelMax)},
	}, &id, f.cfg.Cluster.JoinTimeout, f.fatal)
	if err != nil {
		return err
	}
	f.view, f.cluster = f.attached, f.attached.Map().Cluster
	f.useSchemes() // tokens of accounts name the cluster

	if err := f.connectPeers(peer.FrontendConfig(), id, f.attached, noReplicas{}, answerRead(nil, nil)); err != nil {
		return err
	}
	f.startFollows(fanout.NewMoves(nil)) // nothing moves here
	f.startPresence()
	f.attached.Connect(f.router, f.pool)
	f.background("map", f.attached.Run)
	f.background("certificate", func(ctx context.Context) { f.attached.KeepCertificate(ctx, f.report) })
	return nil
}

// Stop ends the front-end gracefully: its clients go to others.
func (f *Frontend) Stop(ctx context.Context) error {
	f.stopping.Store(true)
	f.report()
	if f.front != nil {
		f.front.refuse()
	}
	return f.stopParts(ctx)
}

// Drain also tells the store nodes, at once.
func (f *Frontend) Drain(over time.Duration) {
	f.base.Drain(over)
	f.report()
}

// Resume takes clients again.
func (f *Frontend) Resume() {
	f.base.Resume()
	f.report()
}

// noReplicas is the host of a process without replicas.
type noReplicas struct{}

var _ router.Local = noReplicas{}

// Propose implements [router.Local].
func (noReplicas) Propose(_ shard.GroupID, _ []byte, done func(fsm.Result, error)) {
	done(fsm.Result{}, router.MovedTo(""))
}

// ReadIndex implements [router.Local].
func (noReplicas) ReadIndex(context.Context, shard.GroupID) error { return router.MovedTo("") }

// View implements [router.Local].
func (noReplicas) View(shard.GroupID) (router.View, error) { return nil, router.MovedTo("") }

// Leader implements [router.Local].
func (noReplicas) Leader(shard.GroupID) (shard.NodeID, bool) { return "", false }

// IsLeader implements [router.Local].
func (noReplicas) IsLeader(shard.GroupID) bool { return false }
