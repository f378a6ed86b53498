package node

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/pprof"
	"time"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/backlog"
	"github.com/chatnode/chatnode/internal/net/connlimit"
	"github.com/chatnode/chatnode/internal/net/origin"
	"github.com/chatnode/chatnode/internal/ops/obs"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/frontends"
	"github.com/chatnode/chatnode/node/metrics"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/service/calls"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/service/usergroup"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/web"
	"github.com/chatnode/chatnode/wire/imports"
	"github.com/chatnode/chatnode/ws"
)

// Timeouts and limits of the client port.
const (
	headerTimeout  = 10 * time.Second
	requestTimeout = 90 * time.Second // also applies to long polls, so it must exceed the longest one
	answerTimeout  = 3 * time.Minute  // for the whole response; covers a long poll plus a download on a slow link
	idleTimeout    = 2 * time.Minute
	headerBytesMax = 32 << 10
	debuggersMax   = 8
)

// clientServer serves HTTP and WebSocket clients on the client port.
type clientServer struct {
	http *http.Server
	api  *api.Server
	ws   *ws.Server
	done chan struct{} // closed when the listener has stopped

	calls *calls.Service

	limit     int // maximum number of connections
	perSecond int // clients redirected per second during a drain
	drained   drained
}

// startClientServer starts the fan-out hub, the WebSocket server and the client port, which also serves the admin endpoints.
func (n *base) startClientServer(ctx context.Context, client net.Listener, feeds fanout.Feeds, operators admin.Deps) error {
	b, conf := backend{n.router}, n.certs.ClientTLS()
	base := context.WithoutCancel(ctx)
	n.hub = fanout.NewHub(base, fanout.DefaultConfig(), fanout.Deps{
		Leaders: n.liveLeaders(), Feeds: feeds, Log: b, Removed: n.present.Removed, Lost: n.router.DoubtMap, RoundTrip: n.router.RoundTrip(), CPU: n.cpu,
	})
	n.onStop("fan-out hub", n.hub.Close)

	limits, err := n.clientLimits()
	if err != nil {
		return err
	}
	marks, accesses, sharing := writes.NewMarks(b), subscription.NewAccesses(b, n.log), queries.NewSharing(b)
	marks.Presence = n.present
	n.onStop("accesses", func() { accesses.Close(); sharing.Close() })
	previews, err := n.startPreviews(base)
	if err != nil {
		return err
	}
	n.sessions = subscription.NewRegistry()
	n.startAccounts(n.sessions)
	sender := writes.NewSender(writes.SenderDeps{
		Backend: b, Files: n.uploads.service, Previews: previews, Privacy: n.cfg.Private.rules(),
		CheckInviter: n.accounts.CheckLinkRequest,
		Identities:   n.identities(),
		Reports:      writes.NewReports(b, chat.ConvID(n.cfg.Reports.Conv)),
		BeforeSend:   n.startBeforeSend(),
		Pairs:        writes.NewPairs(b),
		UserGroups:   usergroup.NewExpander(b, b.RoundTrip()),

		CheckRecipients: n.accounts.CheckRecipients,
	})
	sessions := session.DefaultConfig()
	deps := &session.Deps{
		Clock: n.clock, Email: n.mailer != nil, EmailNotices: n.sendsEmailNotices(), Calls: n.cfg.Calls.Enabled(), GuestWrites: limits.guestWrites,
		Backend: b, Marks: marks, Follow: n.follows.OpenList, Presence: n.present, Typing: n.typing, Verify: n.verifySocket,
		Registry: session.NewRegistry(), Subscriptions: n.subscriptions(accesses, limits.backlogs), Writes: limits.writes, Sharing: sharing, Logger: n.log,
		Node: string(n.self), Sender: sender, Meter: n.metrics.Requests("ws"), Tracer: n.tracer, CPU: n.cpu, Shedder: queries.NewShedder(n.cpu, b),
		Backlogs: limits.backlogs,
	}
	n.sender = sender
	n.startSSO()
	if err := n.startCalls(deps); err != nil {
		return err
	}
	allowed, err := origin.ParseRules(n.cfg.Origins)
	if err != nil {
		return fmt.Errorf("origins: %w", err)
	}
	for _, idle := range allowed.Idle() {
		n.log.Warn("an entry in the origins setting can never match a browser origin", "reason", idle)
	}
	pages := origin.NewGuard(allowed, n.how.Dev, n.log)
	sockets := ws.DefaultConfig()
	sockets.ConnectionsMax = n.socketsMax()
	sockets.PingEvery = n.cfg.Presence.PingInterval()
	socket, err := ws.New(base, sockets, ws.Deps{
		Session: deps, SessionConfig: &sessions, Origins: pages, Logger: n.log, Upgrades: limits.upgrades, BadTokens: limits.badTokens,
		SendsAway: n.sendsAway, Backlogs: limits.backlogs, Users: limits.users,
	})
	if err != nil {
		return err
	}
	n.endWait()
	port, requests := n.clientSeats(client)
	limit := n.reportConnectionLimit(sockets.ConnectionsMax, requests)
	handler, err := n.handler(deps, socket, pages, port, limits, operators)
	if err != nil {
		socket.Close()
		return err
	}
	n.metrics.RegisterBudget(n.cpu)
	n.metrics.RegisterClients(metrics.Clients{
		Cluster: metrics.Cluster{Self: n.self, Map: n.view.Map, Reach: n.pool.Reach}, Port: port, Sockets: socket, Hub: n.hub, Router: n.router,
		Files: n.uploads.service, Ready: n.Ready, LiveViews: handler.LiveViews, SocketsMax: limit, Backlogs: limits.backlogs, Users: limits.users,
	})
	n.background("samples", n.past.Samples.Run)
	f := &clientServer{
		limit: min(port.Stats().Max, sockets.ConnectionsMax), perSecond: n.cfg.Drain.PerSecond, api: handler, ws: socket, done: make(chan struct{}),
		http: newHTTPServer(limits.behind(handler), conf, n.log), calls: n.calls,
	}
	n.clients = f
	port.Bound(f.http, requests)
	go f.serve(port, conf, n.fatal)
	n.run("client port", f.stop)
	return nil
}

// subscriptions returns the service behind WebSocket subscriptions, event streams, live views and the access checks of calls.
func (n *base) subscriptions(accesses *subscription.Accesses, backlogs *backlog.Budget) *subscription.Service {
	return &subscription.Service{
		Backend: backend{n.router}, Accesses: accesses, Registry: n.sessions, Presence: n.present, Logger: n.log, Clock: n.clock, Backlogs: backlogs,
		Tails: func(id chat.ConvID, live bool, moved func()) subscription.Tail {
			return n.hub.OpenAndRead(id, live, moved)
		},
	}
}

// socketsMax returns the limit on WebSocket connections. Live views have a limit of the same size.
func (n *base) socketsMax() int {
	return cmp.Or(n.cfg.Limits.Connections, ws.DefaultConfig().ConnectionsMax)
}

// newHTTPServer returns an HTTP server with timeouts that protect against slow clients. WebSocket connections are
// hijacked from the server, and have their own limits.
func newHTTPServer(h http.Handler, conf *tls.Config, log *slog.Logger) *http.Server {
	return &http.Server{
		Handler:           h,
		ReadHeaderTimeout: headerTimeout,
		ReadTimeout:       requestTimeout,
		WriteTimeout:      answerTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    headerBytesMax,
		ErrorLog:          slog.NewLogLogger(log.Handler(), slog.LevelDebug),
		TLSConfig:         conf,
	}
}

func (f *clientServer) serve(l net.Listener, conf *tls.Config, fatal func(error)) {
	defer close(f.done)
	if conf != nil {
		l = tls.NewListener(l, conf)
	}
	if err := f.http.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		fatal(err)
	}
}

// handler assembles the routes of the client port. A single router serves all of them, so that request IDs and errors
// for unknown paths and methods are consistent.
func (n *base) handler(
	deps *session.Deps, socket *ws.Server, pages *origin.Guard, port *connlimit.Listener, limits rates, operators admin.Deps,
) (*api.Server, error) {
	operators.ReserveBytes = n.cfg.Storage.ReserveBytes
	operators.Self, operators.Replicas, operators.Map, operators.Router = n.self, n.cfg.Cluster.Replicas, n.view.Map, n.router
	operators.Past, operators.Recall, operators.Files = n.past, n.pool.Recall, n.uploads.service
	operators.Verifier, operators.Accounts, operators.Logger = n.verifier, n.accounts, n.log
	operators.Signer, operators.ReportsConv = n.secrets.Signer, chat.ConvID(n.cfg.Reports.Conv)
	for _, i := range n.cfg.Auth.Issuers {
		operators.Issuers = append(operators.Issuers, imports.Issuer{Prefix: i.Prefix, UserClaim: i.Claim()})
	}
	operators.OwnCertificates, operators.UsesSSO = n.certs.Keyring == nil, n.cfg.Auth.usesSSO
	operators.Changes, operators.Mailer = n.changes.stream, n.mailer
	// Anyone may open a WebSocket connection. Each frame has its own rule.
	routes := append(admin.Routes(operators), api.Route{Methods: []string{http.MethodGet}, Path: "/v1/ws", Rule: authz.Anyone, Handler: socket})
	routes = append(routes, n.routes...)
	routes = append(routes, admin.MetricsRoute(operators, obs.MetricsHandler(n.metrics.Registry, n.log)))
	for path, h := range map[string]http.Handler{
		"/v1/asyncapi.json": ws.AsyncAPI(),
		"/healthz":          http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { answerText(w, http.StatusOK, "ok") }),
		"/readyz":           http.HandlerFunc(n.serveReady),
	} {
		routes = append(routes, api.Route{Methods: api.ReadMethods(), Path: path, Rule: authz.Anyone, Handler: h, Always: true, AnyLevel: true})
	}
	nodes := frontends.StoreNodes{Map: n.view.Map, URL: n.addrs.socketOf, Available: n.offered}
	failover := &frontends.Pages{Own: &pages.Cluster, Nodes: nodes.All, Frontends: operators.Frontends, RoundTrip: n.router.RoundTrip()}
	n.background("cluster origins", failover.Run)
	routes = append(routes, api.Route{
		Methods: api.ReadMethods(), Path: frontends.Path, Rule: authz.Anyone, Handler: failover.Handler(nodes.AsFallback(failover.Refresh)),
	})
	signIn := n.sso.Methods()
	signIn.Email = n.mailer != nil // the page is rendered once, so it asks whether the feature level allows email
	site, err := web.New(web.Site{
		Cluster: n.cluster, Registration: n.cfg.Auth.registration(), SignIn: signIn, Peers: failover.Peers, Workspace: n.workspaceNamer(),
		Embeds: pages.AllowsOrigin,
	})
	if err != nil {
		return nil, err
	}
	for _, path := range web.Paths() {
		routes = append(routes, api.Route{Methods: api.ReadMethods(), Path: path, Rule: authz.Anyone, Handler: site})
	}
	routes = append(routes, n.scimRoute())
	cfg := api.DefaultConfig()
	cfg.LiveViewsMax = n.socketsMax()
	return api.New(cfg, api.Deps{
		Level: n.router.Level, Clock: n.clock, CPU: n.cpu, Calls: n.calls,
		Backend: deps.Backend, Marks: deps.Marks, Follow: deps.Follow, Presence: n.present, Sharing: deps.Sharing, Shedder: deps.Shedder,
		Sender: deps.Sender, Typing: deps.Typing, Incoming: n.incomingWebhooks(deps), Tracer: n.tracer, Changes: n.changes.stream,
		Verifier: n.verifier, Accounts: n.accounts, Origins: pages, Now: time.Now, Logger: n.log, Routes: routes,
		PushKey: n.pushKey, Admit: port.Admit, Places: port.Stats().Max, Writes: deps.Writes, BadTokens: limits.badTokens,
		EmailNotices: n.sendsEmailNotices(), GuestWrites: deps.GuestWrites, Backlogs: limits.backlogs, Users: limits.users,
		Files: n.filesAPI(), Meter: n.metrics.Requests("http"), SSO: n.sso, CutOff: func() bool { return n.health.Own().CutOff },
		Tails: func(id chat.ConvID, moved func()) api.Tail { return n.hub.OpenAndRead(id, false, moved) },

		Subscriptions: deps.Subscriptions,
	})
}

func answerText(w http.ResponseWriter, status int, text string) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.WriteHeader(status)
	_, _ = w.Write([]byte(text + "\n")) // fails only when the client is gone
}

// serveDebug serves pprof profiles and metrics on the debug listener, if there is one.
func (n *base) serveDebug(l net.Listener) {
	if l == nil {
		return
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/cmdline", pprof.Cmdline)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	mux.Handle("/metrics", obs.MetricsHandler(n.metrics.Registry, n.log))
	server := &http.Server{Handler: mux, ReadHeaderTimeout: headerTimeout}
	port := n.seats(l, "debug", debuggersMax, debuggersMax)
	port.Bound(server, debuggersMax)
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = server.Serve(port) // returns when the server is closed
	}()
	n.run("debug port", func(context.Context) error {
		err := server.Close()
		<-done
		return err
	})
}
