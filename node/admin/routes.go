package admin

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/httpgzip"
	"github.com/chatnode/chatnode/node/frontends"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/service/changestream"
	"github.com/chatnode/chatnode/service/email"
	"github.com/chatnode/chatnode/service/files/gateway"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/service/webhooks"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/placement"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
	"github.com/chatnode/chatnode/wire/imports"
)

// Limits for the admin endpoints.
const (
	adminBodyMax = 64 << 10
	askTimeout   = 2 * time.Second // timeout for querying one node
	moveTimeout  = 15 * time.Second

	// askMax is the maximum number of nodes queried concurrently. A silent node occupies a place for askTimeout, so in the largest cluster a
	// lost zone delays the response by two timeouts, and no failure delays it by more than four.
	askMax = shard.NodesMax / 4
)

// Deps are the dependencies of the admin endpoints.
type Deps struct {
	Self     shard.NodeID
	Replicas int               // configured number of replicas per Raft group
	Map      func() *shard.Map // returns the latest placement map, or nil if none is known
	Cluster  placement.Cluster
	Router   *router.Router
	Copies   *Copies   // nil on a front-end
	Archives *Archives // nil on a front-end
	Files    *gateway.Service
	Changes  *changestream.Stream
	Mailer   *email.Mailer // nil if email is disabled
	Past     History       // this process's monitoring history
	Recall   func(ctx context.Context, node shard.NodeID, kind string, arg int64) ([]byte, error)
	Verifier *auth.Verifier
	Accounts *account.Service
	UsesSSO  func(chat.UserID) bool // reports whether a user ID belongs to an identity provider with single sign-on
	Logger   *slog.Logger

	Signer      func() *auth.HS256 // returns the current auth secret
	ReportsConv chat.ConvID        // the setting reports.conv

	Issuers []imports.Issuer // the identity providers in auth.issuers

	OwnCertificates bool  // the peer ports use operator-supplied certificates
	ReserveBytes    int64 // the setting storage.reserve_bytes

	Frontends func(ctx context.Context) []frontends.Frontend
	Drain     func(over time.Duration) // drains this process; 0 derives the duration from the settings
	Resume    func()                   // cancels the drain
	Clock     *clustertime.Clock       // nil means the system clock
}

type admin struct{ Deps }

// Routes returns the admin endpoints. Package authz lists the roles that each of them accepts.
func Routes(d Deps) []api.Route {
	a := &admin{d}
	route := func(methods []string, path string, e endpoint) api.Route {
		return api.Route{Methods: methods, Path: "/v1/admin/" + path, Handler: a.serve(e), Always: true}
	}
	read := func(path string, h handler) api.Route {
		return route(api.ReadMethods(), path, a.guard(asJSON(http.StatusOK, h)))
	}
	post := func(path string, status int, h handler) api.Route {
		return route([]string{http.MethodPost}, path, a.guard(asJSON(status, h)))
	}
	routes := []api.Route{
		route([]string{http.MethodPost}, "observe", asJSON(http.StatusOK, a.observe)),
		route(api.ReadMethods(), "status", a.observable(asJSON(http.StatusOK, a.status))),
		route(api.ReadMethods(), "series", a.observable(asJSON(http.StatusOK, a.series))),
		read("events", a.events),
		read("conversations", a.conversations),
		read("conversations/:conv", a.conversation),
		post("app-token", http.StatusOK, a.appToken),
		read("users", a.users),
		read("users/sessions", a.sessions),
		read("debug", a.debug),
		post("transfer", http.StatusOK, a.transfer),
		post("remove", http.StatusAccepted, a.remove),
		post("join-token", http.StatusOK, a.joinToken),
		read("join-tokens", a.joinTokens),
		post("join-tokens/create", http.StatusCreated, a.createToken),
		post("join-tokens/revoke", http.StatusOK, a.revokeToken),
		read("certs", a.certificates),
		post("certs/enable", http.StatusAccepted, a.enableTLS),
		post("certs/rotate-ca", http.StatusAccepted, a.rotateAuthority),
		read("audit", a.audit),
		post("upgrade", http.StatusOK, a.upgrade),
		post("drain", http.StatusOK, a.drain),
		post("email/test", http.StatusOK, a.testEmail),
		post("workspace", http.StatusOK, a.setWorkspace),
		post("invitations", http.StatusCreated, a.invite),
		post("invitations/email", http.StatusOK, a.inviteByEmail),
		post("users", http.StatusCreated, a.onUser(a.addUser, "password", "admin", "roles", "bot", "guest", "key_name", "scopes", "ticket")),
		post("users/disable", http.StatusOK, a.onUser(a.exceptAdmins(a.disableUser), "disabled")),
		route([]string{http.MethodGet}, "export", a.guard(a.export)),
		post("users/guest", http.StatusOK, a.onUser(a.convertUser, "guest")),
		post("users/reset", http.StatusOK, a.onUser(a.resetUser, "password", "ticket")),
		read("users/import", a.importedAccounts),
		post("users/link", http.StatusOK, a.renewLink),
		post("users/admin", http.StatusOK, a.onUser(a.makeAdmin, "admin", "roles")),
		post("users/delete", http.StatusOK, a.onUser(a.exceptAdmins(a.deleteUser), "erase")),
		post("users/sessions/end", http.StatusOK, a.onUser(a.endSession, "device")),
		read("reports", a.reports),
		post("reports/resolve", http.StatusOK, a.resolveReport),
		route([]string{http.MethodGet}, "backup", a.guard(asJSON(http.StatusOK, a.backup))),
		route([]string{http.MethodGet}, "backup/file", a.guard(a.backupFile)),
		route([]string{http.MethodGet}, "backup/log/:group", a.guard(a.backupLog)),
		route([]string{http.MethodPost}, "backup/progress", a.guard(asJSON(http.StatusOK, a.backupProgress))),
		route([]string{http.MethodGet}, "backup/:group", a.guard(a.backupGroup)),
	}
	routes = append(routes, a.changeRoutes()...)
	routes = append(routes, a.importRoutes()...)
	routes = append(routes, a.scimRoutes(read, post)...)
	routes = append(routes, a.emojiRoutes(post)...)
	routes = append(routes, a.groupRoutes(post)...)
	routes = append(routes, a.channelRoutes(read, post)...)
	if fsm.LevelOf(fsm.TagProbe) != 0 {
		routes = append(routes, post("probe", http.StatusOK, a.probe))
	}
	for i, r := range routes {
		routes[i].Handler = withRule(r)
	}
	return routes
}

type ruleKey struct{}

// withRule returns the route's handler, with the route's rule in the context of each request.
func withRule(route api.Route) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		rule, _ := authz.Route(r.Method, route.Path)
		route.Handler.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), ruleKey{}, rule)))
	}
}

type endpoint func(http.ResponseWriter, *http.Request) error

// serve limits the size of the request body, and converts a returned error to an HTTP response.
func (a *admin) serve(e endpoint) http.HandlerFunc { return a.serveUpTo(adminBodyMax, e) }

func (a *admin) serveUpTo(bodyBytesMax int64, e endpoint) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		r.Body = http.MaxBytesReader(w, r.Body, bodyBytesMax)
		if err := e(w, r); err != nil {
			a.fail(w, r, err)
		}
	}
}

// guard admits only the callers that the route's rule accepts.
func (a *admin) guard(next endpoint) endpoint {
	return func(w http.ResponseWriter, r *http.Request) error {
		p, err := a.Verifier.Verify(auth.Bearer(r.Header.Get("Authorization")))
		if err != nil {
			return err
		}
		rule, _ := r.Context().Value(ruleKey{}).(authz.Rule)
		if err := rule.Check(&p); err != nil {
			return err
		}
		if p.IsApp() || p.Restricted {
			if err := session.CheckCaller(a.Router.Level(), &p); err != nil {
				return err
			}
		}
		r = api.WithIdempotencyKey(r, p.User)
		return a.audited(w, r.WithContext(context.WithValue(r.Context(), operatorKey{}, p)), p.User, next)
	}
}

type operatorKey struct{}

// callerOf returns the authenticated sender of r.
func callerOf(r *http.Request) auth.Principal {
	p, _ := r.Context().Value(operatorKey{}).(auth.Principal)
	return p
}

// provisioning returns the service through which the sender of r changes the user u. Only an operator whose token was made with the auth
// secret, and who is not that user, may remove the last administrator.
func (a *admin) provisioning(r *http.Request, u chat.UserID) *account.Provisioning {
	if p := callerOf(r); p.Secret && p.Epoch == 0 && p.User != u {
		return a.Accounts.ForOperator()
	}
	return a.Accounts.Provisioning
}

// by returns a logger that attributes its records to the operator who sent r.
func (a *admin) by(r *http.Request) *slog.Logger {
	return a.Logger.With(byKey, callerOf(r).User, requestKey, recordOf(r).Request)
}

func (a *admin) fail(w http.ResponseWriter, r *http.Request, err error) {
	p := wire.ProblemOf(err)
	p.NoToken = auth.Bearer(r.Header.Get("Authorization")) == ""
	p.RequestID = w.Header().Get("X-Request-Id")
	if p.Code == chat.Internal {
		a.Logger.Error("admin request failed", "err", err, "request_id", p.RequestID)
	}
	p.SetHeaders(w.Header().Set)
	w.WriteHeader(p.Status)
	_, _ = w.Write(wire.AppendProblem(nil, &p)) // fails only when the client is gone
}

// handler returns the value to send as a route's JSON response.
type handler func(*http.Request) (any, error)

func asJSON(status int, h handler) endpoint {
	return func(w http.ResponseWriter, r *http.Request) error {
		v, err := h(r)
		if err != nil {
			return err
		}
		b, err := json.Marshal(v)
		if err != nil {
			return chat.E("control", chat.Internal, "", err)
		}
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "no-store")
		b = httpgzip.Body(w.Header(), r, append(b, '\n'))
		w.WriteHeader(status)
		_, _ = w.Write(b) // fails only when the client is gone
		return nil
	}
}

func (a *admin) status(r *http.Request) (any, error) {
	m, err := a.known("status")
	if err != nil {
		return nil, err
	}
	hooks := make(chan []webhooks.Status, 1)
	go func() { hooks <- a.webhookStatus(r.Context()) }()
	return a.Report(r.Context(), m, func() []webhooks.Status { return <-hooks }), nil
}

// Report asks the nodes in m for their status and judges the cluster's health. It calls the function `hooks` last, so the caller can read the
// cluster webhooks in the meantime.
func (d Deps) Report(ctx context.Context, m *shard.Map, hooks func() []webhooks.Status) ClusterReport {
	a := &admin{d}
	answers := a.ask(ctx, m)
	report := merge(m, a.Self, a.Replicas, answers, a.Frontends(ctx))
	report.addZones(viewOf(m, answers), a.rules())
	report.addSlots(m, a.rules(), answers)
	report.addWebhooks(hooks())
	report.addLateRequests(answers)
	return report
}

// askAll calls the function `ask` for every node in the placement map m, and returns all results. At most askMax calls
// run at a time.
func askAll[T any](ctx context.Context, m *shard.Map, ask func(context.Context, shard.NodeID) (T, error)) []recalled[T] {
	return askEach(ctx, m.Nodes, ask)
}

// askEach is like [askAll] for some of the nodes.
func askEach[T any](ctx context.Context, nodes []shard.Node, ask func(context.Context, shard.NodeID) (T, error)) []recalled[T] {
	answers := make([]recalled[T], len(nodes))
	places := make(chan struct{}, askMax)
	var wg sync.WaitGroup
	for i, n := range nodes {
		places <- struct{}{}
		wg.Go(func() {
			defer func() { <-places }()
			ctx, cancel := context.WithTimeout(ctx, askTimeout)
			defer cancel()
			what, err := ask(ctx, n.ID)
			answers[i] = recalled[T]{n.ID, what, err}
		})
	}
	wg.Wait()
	return answers
}

func (a *admin) ask(ctx context.Context, m *shard.Map) map[shard.NodeID]answer {
	return a.statusOf(ctx, m.Nodes)
}

func (a *admin) statusOf(ctx context.Context, nodes []shard.Node) map[shard.NodeID]answer {
	answers := make(map[shard.NodeID]answer, len(nodes))
	for _, n := range askEach(ctx, nodes, a.Cluster.Status) {
		answers[n.node] = answer{n.what, n.err}
	}
	return answers
}

// known returns the placement map, or an error if the node has just started and has not loaded it yet.
func (a *admin) known(op string) (*shard.Map, error) {
	if m := a.Map(); m != nil {
		return m, nil
	}
	return nil, chat.E(op, chat.Unavailable, "this node has not loaded the cluster metadata yet: try again shortly", nil)
}
