package ws

import (
	"context"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
	"github.com/olahol/melody"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/backlog"
	"github.com/chatnode/chatnode/internal/net/connlimit"
	"github.com/chatnode/chatnode/internal/net/origin"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/wire"
)

// Deps is what the server stands on.
type Deps struct {
	Session       *session.Deps
	SessionConfig *session.Config
	Origins       *origin.Guard // of pages that may connect
	Logger        *slog.Logger

	Upgrades  *ratelimit.Rate // of each address; nil for any
	BadTokens *ratelimit.Rate // likewise

	Backlogs *backlog.Budget  // shared with the HTTP API; nil for no limit
	Users    *connlimit.Users // likewise

	// SendsAway returns an error while clients must use another server. It may be nil. The handshake itself fails, so that a proxy notices.
	SendsAway func() error
}

// Server serves WebSockets. It is an http.Handler.
type Server struct {
	cfg    Config
	deps   Deps
	ctx    context.Context
	cancel context.CancelFunc

	shards    []*shard
	next      atomic.Uint64
	buffers   sync.Pool
	overflows atomic.Uint64
	ticker    chan struct{} // closed when the ticker has ended

	mu       sync.Mutex // guards what follows; taken alone
	links    map[*link]struct{}
	admitted int // links, and requests that will be
	greeting greeting
	draining bool
	warnedAt time.Time      // about ConnectionsMax
	wg       sync.WaitGroup // of what is admitted
}

// New starts a server; ctx bounds the life of its sessions.
func New(ctx context.Context, cfg Config, deps Deps) (*Server, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	s := &Server{
		cfg: cfg, deps: deps, ctx: ctx, cancel: cancel, links: make(map[*link]struct{}), ticker: make(chan struct{}),
		buffers: sync.Pool{New: newBuffer},
	}
	for range cfg.Shards {
		sh := &shard{melody: s.newMelody(), wake: make(chan struct{}, 1), stop: make(chan struct{}), done: make(chan struct{})}
		s.shards = append(s.shards, sh)
		go sh.run()
	}
	go s.tick()
	return s, nil
}

// newMelody makes one pump. It has a timer for each connection, which is of no use: pings
// come from [link.tick].
func (s *Server) newMelody() *melody.Melody {
	m := melody.New()
	m.Upgrader = &websocket.Upgrader{
		ReadBufferSize: readBufferBytes, WriteBufferSize: 512, WriteBufferPool: new(sync.Pool),
		CheckOrigin:  func(*http.Request) bool { return true }, // checked before
		Subprotocols: []string{wire.Subprotocol},
	}
	m.Config = &melody.Config{
		WriteWait: s.cfg.WriteWait, PongWait: s.cfg.PongWait, MaxMessageSize: s.cfg.FrameBytesMax,
		PingPeriod: 1000 * time.Hour, MessageBufferSize: 1,
	}
	m.HandleConnect(func(ms *melody.Session) {
		ms.Request = nil // it is not needed any more, and not small
		linkOf(ms).connected(ms)
	})
	m.HandleMessage(func(ms *melody.Session, b []byte) { linkOf(ms).received(b) })
	m.HandleMessageBinary(func(ms *melody.Session, _ []byte) { linkOf(ms).receivedBinary() })
	m.HandlePong(func(ms *melody.Session) { linkOf(ms).ponged() })
	m.HandleError(func(ms *melody.Session, err error) { linkOf(ms).failed(err) })
	return m
}

// readBufferBytes is the least that gorilla takes. The connection reads ahead by itself.
const readBufferBytes = 128

// linkAddr is the local address of a connection, with its link attached. Melody's handlers get only a melody.Session,
// which does not show its connection. Its own way to attach a value, Session.Set, costs a map for each idle connection
// and a lock for each frame.
type linkAddr struct {
	net.Addr
	link *link
}

// LocalAddr implements net.Conn.
func (c *conn) LocalAddr() net.Addr { return &c.local }

func linkOf(ms *melody.Session) *link { return ms.LocalAddr().(*linkAddr).link }

// admit counts a connection, unless there is no room for it.
func (s *Server) admit() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	full := s.admitted >= s.cfg.ConnectionsMax
	if full && time.Since(s.warnedAt) >= time.Minute {
		s.warnedAt = time.Now()
		s.deps.Logger.Warn("rejecting WebSocket connections at the limit; raise limits.connections or add front-ends", "connections_max", s.cfg.ConnectionsMax)
	}
	if s.draining || full || !s.roomLocked() {
		return false
	}
	s.admitted++
	s.wg.Add(1)
	return true
}

// release gives back what admit took. l is nil if no link was made.
func (s *Server) release(l *link) {
	if l != nil {
		s.deps.Users.Release(l.owner)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if l != nil {
		s.greetedLocked(l)
	}
	delete(s.links, l)
	s.admitted--
	s.wg.Done()
}

// register lists a link, so that it can be ended from now on.
func (s *Server) register(l *link) {
	s.mu.Lock()
	s.links[l] = struct{}{}
	late := s.draining
	s.mu.Unlock()
	if late {
		l.s.End(chat.ShuttingDn, "this node is shutting down; connect to another node", 0, time.Now())
	}
}

// newLink makes the link of a connection that was let in.
func (s *Server) newLink(c *conn, token string) *link {
	l := &link{srv: s, shard: s.shards[s.next.Add(1)%uint64(len(s.shards))], conn: c}
	c.local = linkAddr{c.Conn.LocalAddr(), l}
	l.pingAt = mono.Now() + int64(s.cfg.PingEvery/2+rand.N(s.cfg.PingEvery/2)) // many connect at once, and are not pinged at once
	l.s = session.New(s.ctx, s.deps.SessionConfig, s.deps.Session, l, token, time.Now())
	s.register(l)
	s.greet(l)
	return l
}

// serve runs a link until it ends. Its frame stays on the stack of an idle connection.
func (s *Server) serve(l *link, answer http.Header, r *http.Request) {
	defer s.release(l)
	defer contain.Recover(s.deps.Logger, contain.WebSocket, func(err error) {
		l.abortAfterPanic(err)
		l.s.Close()
	})
	from := "" // r is not kept for as long as the connection stands
	if s.deps.BadTokens != nil {
		from = ratelimit.Network(ratelimit.Host(r))
	}
	if err := l.shard.melody.HandleRequest(&hijacked{c: l.conn, header: answer}, r); err != nil {
		s.deps.Logger.Debug("WebSocket upgrade failed", "err", err)
	}
	l.disconnected()
	if end := l.s.Ended(); end != nil && end.Code == chat.Unauthenticated && !l.welcomed {
		s.deps.BadTokens.Take(from)
	}
	l.s.Heard(l.conn.heard.Load())
	l.s.Close()
	l.conn.finish()
}

// list appends all links.
func (s *Server) list(dst []*link) []*link {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.AppendSeq(dst, maps.Keys(s.links))
}

// Len counts the connections.
func (s *Server) Len() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.links)
}

// Overflows counts connections broken off because melody dropped a frame; it
// stays at zero unless there is a fault in this package.
func (s *Server) Overflows() uint64 { return s.overflows.Load() }

// ticksAtOnce is how many links look at the clock without a pause. Thousands at once, with their pings, would hold up the
// frames of busy links for many milliseconds.
const ticksAtOnce = 256

func (s *Server) tick() {
	defer close(s.ticker)
	var memory released
	var links []*link
	for range mono.Ticks(s.ctx, s.cfg.TickEvery) {
		links = s.list(links[:0])
		began := time.Now()
		for i := 0; i < len(links); i += ticksAtOnce {
			if i > 0 {
				mono.Sleep(s.ctx, s.cfg.TickEvery*time.Duration(i)/time.Duration(len(links))-time.Since(began))
			}
			now := time.Now()
			for _, l := range links[i:min(i+ticksAtOnce, len(links))] {
				l.tick(now)
			}
		}
		clear(links) // those that end must not be kept
		if memory.due(len(links), began) {
			releaseMemory()
		}
	}
}

// Close breaks off what is still connected and stops the server.
func (s *Server) Close() {
	ctx, cancel := context.WithCancel(s.ctx)
	cancel()
	s.Drain(ctx, 0)
	s.cancel()
	<-s.ticker
	for _, sh := range s.shards {
		close(sh.stop)
		<-sh.done
		_ = sh.melody.Close() // it is open
	}
}
