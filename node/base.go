package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/obs"
	"github.com/chatnode/chatnode/internal/trace"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/fdbudget"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/sso"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/shard/store"
)

// base is what a [Node] and a [Frontend] have in common: the parts that serve clients, what
// they need of the configuration, and the order in which all parts stop.
type base struct {
	cfg     Config
	how     Options
	log     *slog.Logger
	self    shard.NodeID
	cluster string // its id
	started time.Time
	failed  chan error
	once    sync.Once // of the first fatal error

	parts []part // in the order of their start

	dir         *store.Dir // nil for a front-end without one
	addrs       Addresses
	secretFile  string
	guesses     account.LoginThrottle    // for the groups that it leads
	secretMarks atomic.Pointer[[]string] // see [base.mark]
	verifier    *auth.Verifier
	accounts    *account.Service
	company     *sso.Service
	pushKeys    pushKeys
	own         atomic.Pointer[auth.HS256] // tokens of the secrets
	issuers     []*auth.Issuer             // tokens of others
	certs       certificates
	keys        *certs.Keyring // the cluster's certificates; nil beside the operator's
	sources     []*source      // what files give that may be renewed
	reload      chan struct{}  // [base.Reload]
	metrics     meters
	tracer      *trace.Tracer // nil while no traces are made
	past        admin.History // what the console asks for
	files       fdbudget.Shares

	view     view
	pool     *peer.Pool
	router   *router.Router
	follows  *fanout.Follows
	present  *presence.Tracker
	typing   func(conv chat.ConvID, user chat.UserID) // tells the node that leads the conversation
	hub      *fanout.Hub
	front    *clientServer
	sessions *session.Registry
	routes   []api.Route // of the client port, that only this kind of process has
	uploads  uploads

	ready    atomic.Bool   // it has been able to serve
	serving  chan struct{} // closed when ready is set
	draining atomic.Bool   // an operator has its clients sent away
	stopping atomic.Bool
}

// view is how the process sees the cluster.
type view interface {
	// Map is the newest map, with the members where they are; nil while none is known.
	Map() *shard.Map
	// Serves reports whether a client finds everything, and Reaches whether it finds anything.
	Serves() bool
	Reaches() bool
	// TellMissing says in the log why members are not reached.
	TellMissing(ctx context.Context)
}

func newProcess(cfg Config, how Options, log *slog.Logger) base {
	events, metrics := admin.RememberEvents(log.Handler()), meters{obs.NewRegistry(how.Version)}
	log = slog.New(events)
	return base{
		cfg: cfg, how: how, log: log, self: shard.NodeID(cfg.NodeID), started: time.Now(), keys: newKeyring(cfg.TLS),
		failed: make(chan error, 1), reload: make(chan struct{}, 1), serving: make(chan struct{}),
		metrics: metrics, files: fdbudget.Share(fdbudget.Limit()),
		past: admin.History{Events: events, Samples: admin.NewSamples(metrics.Registry, log), Settings: cfg.shareable},
	}
}

// part is something that runs and has to be stopped.
type part struct {
	name string
	stop func(ctx context.Context) error
}

// run keeps a part that runs now; it is stopped before all that came
// earlier.
func (n *base) run(name string, stop func(ctx context.Context) error) {
	n.parts = append(n.parts, part{name, stop})
}

// background runs fn until the node stops, and waits for it then.
func (n *base) background(name string, fn func(ctx context.Context)) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { fn(ctx) })
	n.onStop(name, func() { cancel(); running.Wait() })
}

// onStop is run for a part whose stop cannot fail.
func (n *base) onStop(name string, stop func()) {
	n.run(name, func(context.Context) error { stop(); return nil })
}

// abort stops what a failed start has left running.
func (n *base) abort(ctx context.Context, cause error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), n.cfg.StopAfter)
	defer cancel()
	return errors.Join(cause, n.stopParts(ctx))
}

func (n *base) stopParts(ctx context.Context) error {
	var errs []error
	for _, p := range slices.Backward(n.parts) {
		begin := time.Now()
		if err := p.stop(ctx); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", p.name, err))
		}
		n.log.Debug("stopped", "part", p.name, "took_ms", time.Since(begin).Milliseconds())
	}
	n.parts = nil
	return errors.Join(errs...)
}

// fatal ends the process: whoever runs it is told the reason.
func (n *base) fatal(err error) {
	n.once.Do(func() { n.failed <- err })
}

// Failed gives the error that the process cannot go on after.
func (n *base) Failed() <-chan error { return n.failed }

// Addresses are where the process is reached.
func (n *base) Addresses() Addresses { return n.addrs }

// Secret signs tokens. It may be replaced.
func (n *base) Secret() *auth.HS256 { return n.own.Load() }

// SecretFile holds the secret that signs tokens, "" when it came otherwise.
func (n *base) SecretFile() string { return n.secretFile }
