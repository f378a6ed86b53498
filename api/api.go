package api

import (
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/cpubudget"
	"github.com/chatnode/chatnode/internal/origin"
	"github.com/chatnode/chatnode/internal/ratelimit"
	"github.com/chatnode/chatnode/internal/trace"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/sso"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/service/changestream"
	"github.com/chatnode/chatnode/service/incoming"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// Deps is what the routes stand on.
type Deps struct {
	CutOff func() bool       // reports whether this process reaches no quorum; may be nil
	CPU    *cpubudget.Budget // nil means that the process is never overloaded

	Backend   session.Backend
	Marks     *session.Marks                                                              // of the whole node
	Follow    func(user chat.UserID, seq uint64, moved func(shard.GroupID)) (stop func()) // as [session.Deps] has it
	Presence  *presence.Tracker
	Sharing   *session.Sharing
	Registry  *session.Registry
	Sender    *session.Sender // shared with the WebSocket API
	Incoming  *incoming.Service
	Tracer    *trace.Tracer // nil if tracing is disabled
	Tails     session.Tails
	Changes   *changestream.Stream
	Verifier  *auth.Verifier
	Accounts  *account.Service                        // nil when nobody signs in here
	SSO       *sso.Service                            // nil when nobody signs in here
	PushKey   func() string                           // with which browsers subscribe to notices, "" when nobody is told of messages
	Files     *Files                                  // nil where none are kept
	Origins   *origin.Guard                           // of pages that may read the answers
	Admit     func(r *http.Request, always bool) bool // whether its connection has a place; nil for yes
	Places    int                                     // for connections, to name in a refusal
	Writes    *ratelimit.Rate                         // of each user; nil for any
	BadTokens *ratelimit.Rate                         // of each address; nil for any
	Meter     session.Meter                           // nil for none
	Now       func() time.Time
	Logger    *slog.Logger
	Routes    []Route // served beside the API: sockets, health, metrics, control

	EmailNotices bool               // the server is configured to send them
	Clock        *clustertime.Clock // nil means the system clock
}

// Route hands a path to a handler as it is, for its methods. Every answer has
// the X-Request-Id in its headers when the handler begins.
type Route struct {
	Methods []string
	Path    string
	Handler http.Handler
	Always  bool // also when clients have taken all places for connections
}

// ReadMethods are the methods of what is only read: net/http leaves the body out of
// the answer to HEAD.
func ReadMethods() []string { return []string{http.MethodGet, http.MethodHead} }

// Server answers HTTP requests. It holds no connection and no state of a
// client, so any server of the cluster can answer any request.
type Server struct {
	cfg          Config
	deps         Deps
	echo         *echo.Echo
	eventsConfig session.Config
	eventsDeps   session.Deps // of the sessions behind event streams
	changes      session.Changes
	slots        chan struct{}   // one per request in work
	waiters      chan struct{}   // one per long poll that waits
	always       map[string]bool // paths of the routes that say so
	transfers    chan struct{}   // one per body that comes and large answer that goes

	drain drain
}

// New makes a server.
func New(cfg Config, deps Deps) (*Server, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("api: %w", err)
	}
	s := &Server{
		cfg: cfg, deps: deps, echo: echo.New(), eventsConfig: session.DefaultConfig(),
		eventsDeps: session.Deps{
			Clock: deps.Clock, CPU: deps.CPU,
			Backend: deps.Backend, Marks: deps.Marks, Follow: deps.Follow, Tails: deps.Tails, Registry: deps.Registry, Logger: deps.Logger,
		},
		changes: session.Changes{Backend: deps.Backend, Presence: deps.Presence, Wait: cfg.ProposeWait},
		slots:   make(chan struct{}, cfg.RequestsMax),
		waiters: make(chan struct{}, cfg.WaitersMax), transfers: make(chan struct{}, cfg.TransfersMax),
		drain: drain{begun: make(chan struct{})}, always: make(map[string]bool),
	}
	for _, r := range deps.Routes {
		s.always[r.Path] = r.Always
	}
	s.echo.HideBanner, s.echo.HidePort = true, true
	s.echo.HTTPErrorHandler = s.fail
	s.echo.Use(s.addRequestID, s.measure, allowOrigins(deps.Origins), s.limitWriting, s.admit, s.limitGuesses, s.recover, s.nameCluster)
	s.routes()
	return s, s.checkRoutes()
}

// checkRoutes returns an error if a route has no rule. Pages, health checks and metrics are only read, and have no caller.
func (s *Server) checkRoutes() error {
	for _, r := range s.echo.Routes() {
		page := slices.Contains(ReadMethods(), r.Method) && !strings.HasPrefix(r.Path, "/v1/")
		if _, ok := authz.Route(r.Method, r.Path); !ok && !page {
			return fmt.Errorf("api: %s %s is not classified: list it in service/authz/routes.go", r.Method, r.Path)
		}
	}
	return nil
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) { s.echo.ServeHTTP(w, r) }

func (s *Server) routes() {
	const conv, message = "/v1/conversations/:conv", "/v1/conversations/:conv/messages/:seq"
	write := func(method, path string, t wire.Type) { s.echo.Add(method, path, s.handle(s.write(t))) }
	write("POST", "/v1/conversations", wire.Create)
	write("PATCH", conv, wire.Alter)
	write("DELETE", conv, wire.Delete)
	write("POST", conv+"/members", wire.Members)
	write("POST", conv+"/keys", wire.Key)
	write("POST", conv+"/invitations", wire.Invite)
	write("POST", conv+"/accept", wire.Accept)
	write("POST", conv+"/messages", wire.Send)
	write("PATCH", message, wire.Edit)
	write("DELETE", message, wire.Erase)
	write("PUT", message+"/reaction", wire.React)
	write("DELETE", message+"/preview", wire.DropPreview)
	write("PUT", message+"/pin", wire.Pin)
	write("DELETE", message+"/pin", wire.Unpin)
	s.echo.PATCH("/v1/feed/:conv", s.handle(s.changeRow))
	s.echo.POST("/v1/previews", s.handle(s.preview))
	s.echo.POST("/v1/keys", s.handle(s.keys))
	s.threadRoutes(conv, message)
	s.abuseRoutes(conv, message)
	s.incomingRoutes(conv)
	s.moderationRoutes(conv)
	s.echo.POST("/v1/marks", s.handle(s.marks))
	s.echo.POST("/v1/changes", s.handle(s.readChanges))

	const place, fresh = "before after around time limit ", " consistency min_seq"
	read := func(path string, serve handler, params string) {
		s.get(path, s.handle(serve, strings.Fields(params)...))
	}
	read(conv, s.info, fresh)
	read(conv+"/entries", s.entries, place+"wait"+fresh)
	read(conv+"/messages", s.view(wire.ViewMessages), place+"view"+fresh)
	read(conv+"/timeline", s.view(wire.ViewTimeline), place+"view"+fresh)
	read(conv+"/answers", s.view(wire.ViewAnswers), place+"view"+fresh)
	read(conv+"/pins", s.view(wire.ViewPinned), place+"view"+fresh)
	read(message+"/thread", s.view(wire.ViewThread), place+"view"+fresh)
	read(message+"/reactions", s.reactions, "text limit page")
	read(conv+"/proof", s.proof, "seq from_size size"+fresh)
	read(conv+"/marks", s.readers, "")
	read("/v1/feed", s.feed, "token before limit first entries wait sealed last")
	read("/v1/search", s.search, "q prefix operators languages conv from before after zone limit page")
	read("/v1/mentions", s.mentions, "conv limit page")
	read("/v1/presence", s.presence, "users conv do_not_disturb")
	s.echo.GET(conv+"/events", s.handle(s.events, "after", "live"))
	s.get("/v1/openapi.json", serveOpenAPI)
	s.accountRoutes()
	s.ssoRoutes()
	s.fileRoutes()
	s.pictureRoutes()
	s.draftRoutes()
	s.scheduledRoutes()
	s.channelRoutes()
	for _, r := range s.deps.Routes {
		s.echo.Match(r.Methods, r.Path, s.direct(r.Handler))
	}
}

func (s *Server) get(path string, h echo.HandlerFunc) { s.echo.Match(ReadMethods(), path, h) }

// direct serves h with the connection's own writer: echo's wrapper does not
// let a WebSocket take the connection over.
func (s *Server) direct(h http.Handler) echo.HandlerFunc {
	return func(c echo.Context) error {
		s.setDate(c.Response().Header())
		h.ServeHTTP(c.Response().Writer, c.Request())
		return nil
	}
}
