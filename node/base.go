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
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/ops/obs"
	"github.com/chatnode/chatnode/internal/ops/trace"
	"github.com/chatnode/chatnode/internal/readcache"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/credentials"
	"github.com/chatnode/chatnode/node/fdbudget"
	"github.com/chatnode/chatnode/node/health"
	"github.com/chatnode/chatnode/node/metrics"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/node/reload"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/sso"
	"github.com/chatnode/chatnode/service/beforesend"
	"github.com/chatnode/chatnode/service/calls"
	"github.com/chatnode/chatnode/service/email"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/service/push/provider"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/shard/store"
)

// base holds what a [Node] and a [Frontend] share: the configuration, the components that serve clients, and the order
// in which components stop.
type base struct {
	cfg     Config
	how     Options
	log     *slog.Logger
	self    shard.NodeID
	cluster string // the cluster ID
	started time.Time
	failed  chan error
	once    sync.Once // reports only the first fatal error

	parts []part // running components, in start order

	accountsStarted atomic.Bool // components that start earlier must check this before they read the field accounts

	dir      *store.Dir // nil for a front-end without a data directory
	addrs    Addresses
	clock    *clustertime.Clock
	verifier *auth.Verifier
	accounts *account.Service
	sso      *sso.Service
	pushKeys provider.KeyCache
	issuers  issuers
	secrets  *credentials.Secrets
	certs    *credentials.Certificates
	reloader *reload.Watcher
	metrics  metrics.Registry
	tracer   *trace.Tracer // nil if tracing is disabled
	past     admin.History // monitoring history for the admin console
	files    fdbudget.Shares
	cpu      *cpubudget.Budget

	view     view
	health   *health.View
	network  *peer.Routes // for connections to peer ports
	pool     *peer.Pool
	router   *router.Router
	follows  *fanout.Follows
	present  *presence.Tracker
	typing   func(conv chat.ConvID, user chat.UserID) // forwards a typing indicator to the conversation's leader
	hub      *fanout.Hub
	clients  *clientServer
	sessions *subscription.Registry
	sender   *writes.Sender
	calls    *calls.Service
	routes   []api.Route // client port routes specific to a node or a front-end
	uploads  uploads
	changes  changeStream

	frontend bool
	founding bool                // this start creates the cluster
	caches   []readcache.Control // empty on a node

	beforeSend *beforesend.Webhook
	mailer     *email.Mailer // nil if email is disabled

	waiting atomic.Pointer[waitReason] // set during the start
	endWait func()                     // see [base.answerWhileStarting]

	ready    atomic.Bool   // the process has been ready at least once
	serving  chan struct{} // closed when ready is set
	draining atomic.Bool   // an operator has started a drain
	stopping atomic.Bool
	catchUp  *catchUpProbe // nil on a front-end
}

// view is the process's knowledge of the cluster. Nodes and front-ends implement it differently.
type view interface {
	// Map returns the latest placement map with current node addresses, or nil if none is known.
	Map() *shard.Map
	// Serves reports whether the process can become ready. Reaches reports whether the process can serve at least one Raft group that
	// stores conversations.
	Serves() bool
	Reaches() bool
	// TellMissing logs why cluster nodes are unreachable.
	TellMissing(ctx context.Context)
}

func newBase(cfg Config, how Options, log *slog.Logger) base {
	how.Machine = how.Machine.withDefaults()
	clock := clustertime.New(how.Machine.WallClock)
	events, registry := admin.RememberEvents(log.Handler(), clock), obs.NewRegistry(how.Version)
	log = slog.New(events)
	verifier := auth.NewVerifier(&auth.Schemes{}, clock.Stamp, log)
	routes := &peer.Routes{Network: how.Machine.Network}
	return base{
		cfg: cfg, how: how, log: log, self: shard.NodeID(cfg.NodeID), started: time.Now(), failed: make(chan error, 1), serving: make(chan struct{}),
		verifier: verifier, secrets: credentials.NewSecrets(cfg.Auth.Audience, verifier),
		certs: credentials.NewCertificates(cfg.TLS, routes, clock), network: routes, cpu: cpubudget.New(how.Machine.CPU),
		reloader: reload.NewWatcher(log), metrics: metrics.Registry{Registry: registry}, files: fdbudget.Share(fdbudget.Limit()),
		past: admin.History{Events: events, Samples: admin.NewSamples(registry, log, clock), Settings: cfg.shareable}, clock: clock,
	}
}

// part is a running component that must be stopped on shutdown.
type part struct {
	name string
	stop func(ctx context.Context) error
}

// run registers a running component. Components are stopped in reverse order of registration.
func (n *base) run(name string, stop func(ctx context.Context) error) {
	n.parts = append(n.parts, part{name, stop})
}

// background runs fn in a goroutine. On shutdown, it cancels fn's context and waits for fn to return.
func (n *base) background(name string, fn func(ctx context.Context)) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { fn(ctx) })
	n.onStop(name, func() { cancel(); running.Wait() })
}

// onStop registers a function that stops a component on shutdown. It is the variant of [base.run] for a function that
// cannot fail.
func (n *base) onStop(name string, stop func()) {
	n.run(name, func(context.Context) error { stop(); return nil })
}

// abortGrace is how long after its deadline a component may take to stop.
const abortGrace = 2 * time.Second

var errStuck = errors.New("a component did not stop within stop_after; exiting anyway")

// abort stops the components that a failed start left running. It abandons those that are stuck, because the process must exit (N3).
func (n *base) abort(ctx context.Context, cause error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), n.cfg.StopAfter)
	defer cancel()
	stopped := make(chan error, 1)
	go func() { stopped <- n.stopParts(ctx) }()
	select {
	case err := <-stopped:
		return errors.Join(cause, err)
	case <-time.After(n.cfg.StopAfter + abortGrace):
		return errors.Join(cause, errStuck)
	}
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

// fatal reports an unrecoverable error on [base.Failed]. Only the first error is reported.
func (n *base) fatal(err error) {
	n.once.Do(func() { n.failed <- err })
}

// Failed returns a channel that receives the first unrecoverable error. The caller must then stop the process.
func (n *base) Failed() <-chan error { return n.failed }

// Addresses returns the addresses at which the process is reachable.
func (n *base) Addresses() Addresses { return n.addrs }

// Secret returns the current token signer, which changes when the secret is reloaded.
func (n *base) Secret() *auth.HS256 { return n.secrets.Signer() }

// SecretFile returns the path of the auth secret, or "" if the secret did not come from a file.
func (n *base) SecretFile() string { return n.secrets.File() }

// Reload reads the files of certificates and secrets again. It does not block.
func (n *base) Reload() { n.reloader.Request() }
