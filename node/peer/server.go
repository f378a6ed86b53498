package peer

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/ops/trace"
	"github.com/chatnode/chatnode/internal/tuning/stack"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// The names of the service. They go between versions.
const (
	serviceName   = "chatnode.v1.Peer"
	methodCalls   = "/" + serviceName + "/Calls"
	methodFeed    = "/" + serviceName + "/Feed"
	methodControl = "/" + serviceName + "/Control"
	methodCopy    = "/" + serviceName + "/Copy"
	methodTables  = "/" + serviceName + "/Tables"
	methodLog     = "/" + serviceName + "/Log"

	headerCluster = "chatnode-cluster"
	headerTo      = "chatnode-to"
	headerFrom    = "chatnode-from"
)

// ServerDeps are what a server works with.
type ServerDeps struct {
	Identity  Identity
	Guard     Guard
	Backend   Backend
	Feed      fanout.Feed // of what this node leads
	Moves     *fanout.Moves
	Control   Control
	Copies    Copies
	Archives  Archives
	Frontends Directory        // nil for none
	Presence  *presence.Owners // nil for none
	// Typing tells who has a conversation open that a user writes there, if he may; nil for nobody.
	Typing func(conv chat.ConvID, user chat.UserID)
	// Meet is told where a node of the cluster says that it is reached, and gives the
	// members where this one reaches them, itself included. It must not block.
	Meet func(from shard.Node) []shard.Node
	// Recall gives what this node remembers of its recent past, as JSON.
	Recall func(kind string, arg int64) ([]byte, error)
	// Health returns this node's health, as the same pointer until it changes. It may be nil.
	Health func() *shard.Health
	// Clock returns this node's time.
	Clock  func() clustertime.Reading
	Logger *slog.Logger
	Tracer *trace.Tracer // nil for none
}

// Server serves other nodes.
type Server struct {
	cfg      Config
	deps     ServerDeps
	pool     bytePool
	calls    sync.Pool // of *served
	grpc     *grpc.Server
	controls chan struct{} // tokens of running unary calls
	requests requestCounts
	served   servedMap

	nodeFrames, responseBytes atomic.Uint64
}

// NewServer makes a server; Serve starts it.
func NewServer(cfg Config, deps ServerDeps) *Server {
	if deps.Logger == nil {
		deps.Logger = slog.New(slog.DiscardHandler)
	}
	s := &Server{cfg: cfg, deps: deps, controls: make(chan struct{}, cfg.ControlsMax)}
	s.calls.New = func() any { return newServed(&s.calls) }
	s.grpc = grpc.NewServer(
		grpc.Creds(newConnections()),
		grpc.ForceServerCodecV2(rawCodec{&s.pool}),
		grpc.MaxRecvMsgSize(frameBytesMax),
		grpc.MaxSendMsgSize(responseBytesMax),
		grpc.InitialWindowSize(windowBytes),
		grpc.InitialConnWindowSize(windowBytes),
		grpc.WriteBufferSize(socketBytes),
		grpc.ReadBufferSize(readBytes),
		grpc.MaxConcurrentStreams(streamsMax),
		grpc.ConnectionTimeout(cfg.HandshakeTime),
		grpc.WaitForHandlers(true),
	)
	s.grpc.RegisterService(s.describe(), s)
	return s
}

const (
	windowBytes = 8 << 20
	socketBytes = 64 << 10
	readBytes   = recordBytes // a TLS read returns at most one record, and a node has six such buffers for every other node
	streamsMax  = 64
)

func (s *Server) describe() *grpc.ServiceDesc {
	return &grpc.ServiceDesc{
		ServiceName: serviceName,
		HandlerType: (*any)(nil),
		Methods: []grpc.MethodDesc{{
			MethodName: "Control",
			Handler: func(_ any, ctx context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
				in := &frame{owned: true}
				if err := decode(in); err != nil {
					return nil, err
				}
				return s.control(ctx, in.in)
			},
		}},
		Streams: []grpc.StreamDesc{
			{StreamName: "Calls", ServerStreams: true, ClientStreams: true, Handler: func(_ any, st grpc.ServerStream) error { return s.serveCalls(st) }},
			{StreamName: "Feed", ServerStreams: true, ClientStreams: true, Handler: func(_ any, st grpc.ServerStream) error { return s.serveFeed(st) }},
			{StreamName: "Copy", ServerStreams: true, Handler: func(_ any, st grpc.ServerStream) error { return s.serveCopy(st, false) }},
			{StreamName: "Tables", ServerStreams: true, ClientStreams: true, Handler: func(_ any, st grpc.ServerStream) error { return s.serveCopy(st, true) }},
			{StreamName: "Log", ServerStreams: true, Handler: func(_ any, st grpc.ServerStream) error { return s.serveLog(st) }},
		},
	}
}

// Serve accepts connections from l, which it closes, until Close.
func (s *Server) Serve(l net.Listener) error {
	err := s.grpc.Serve(l)
	if errors.Is(err, grpc.ErrServerStopped) {
		return nil
	}
	return err
}

// Close ends all streams and waits for their handlers.
func (s *Server) Close() { s.grpc.Stop() }

// admit checks who opens a stream.
func (s *Server) admit(st grpc.ServerStream) (from remote, err error) {
	md, _ := metadata.FromIncomingContext(st.Context())
	own := s.deps.Identity.Cluster()
	if own == "" || one(md, headerCluster) != own {
		return from, status.Error(codes.FailedPrecondition, string(chat.WrongClust))
	}
	if one(md, headerTo) != string(s.deps.Identity.Self) {
		return from, status.Error(codes.FailedPrecondition, string(chat.Moved))
	}
	if err := checkWire(md); err != nil {
		return from, status.Error(codes.PermissionDenied, err.Error())
	}
	if from, err = s.callerOf(st.Context(), md); err != nil || from.outcast != nil {
		return from, status.Error(codes.PermissionDenied, cmp.Or(err, from.outcast).Error())
	}
	if err := hold(st.Context()); err != nil {
		return from, err
	}
	return from, st.SetHeader(metadata.Pairs(headerWire, ownWire))
}

// serverStream is the server's end of one stream of calls.
type serverStream struct {
	outbox
	s      *Server
	from   remote
	ctx    context.Context // the stream's own, for the reads it carries
	open   atomic.Int64    // calls not answered yet
	reads  *router.Room    // for running reads
	wg     sync.WaitGroup  // of them
	traced traceItem       // of the receiver
	health *shard.Health   // as last sent by the receiver
}

func (s *Server) serveCalls(st grpc.ServerStream) error {
	from, err := s.admit(st)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(st.Context())
	c := &serverStream{s: s, from: from, ctx: ctx, reads: router.NewRoom(int64(s.cfg.ReadsMax))}
	c.init(&s.pool, s.cfg.FramesMax, s.cfg.BytesMax)
	c.wg.Go(func() { c.run(func(f *frame) error { return st.SendMsg(f) }) })
	c.sayPong()
	for err == nil {
		in := frame{owned: true}
		if err = st.RecvMsg(&in); err == nil {
			err = c.receive(in.in)
		}
	}
	cancel()
	c.close()
	c.wg.Wait()
	if errors.Is(err, errFrame) {
		s.deps.Logger.Warn("closed a peer stream after receiving a malformed frame", "err", err)
		return status.Error(codes.InvalidArgument, "malformed frame")
	}
	return nil
}

func (c *serverStream) receive(b []byte) error {
	c.received(b)
	if !c.from.frontend {
		c.s.nodeFrames.Add(1)
	}
	return eachItem(b, func(it item) error {
		c.s.requests.countItem(it.kind)
		switch it.kind {
		case kindPropose:
			return c.propose(it)
		case kindRead:
			return c.read(it)
		case kindTrace:
			return c.keepTrace(it)
		case kindPing:
			c.widen(it.id == pingWide)
			c.sayPong()
			return nil
		}
		return errFrame
	})
}

// fail answers a call that begin has booked with an error.
func (c *serverStream) fail(id uint64, err error) {
	kind, body := failItem(nil, err)
	c.finish(kind, id, body)
}

func (c *serverStream) sayPong() {
	c.sayHealth()
	p := pong{epoch: c.s.deps.Identity.Epoch(), led: c.s.deps.Backend.Led(nil)}
	c.insist(kindPong, 0, p.encode(), nil)
}

// begin books a call, or answers busy.
func (c *serverStream) begin(id uint64) bool {
	if c.open.Add(1) <= int64(c.s.cfg.CallsMax) {
		return true
	}
	c.fail(id, errBusy("forward", "too many concurrent requests from one node: try again later"))
	return false
}

const busyRetry = 50 * time.Millisecond

func errBusy(op, msg string) error {
	e := chat.E(op, chat.Busy, msg, nil)
	e.RetryAfter = busyRetry
	return e
}

func (c *serverStream) propose(it item) error {
	g, cmd, err := cutUvarint(it.body, shard.GroupsMax)
	if err != nil || len(cmd) > fsm.CommandBytesMax {
		return errFrame
	}
	if !c.begin(it.id) {
		return nil
	}
	if err := c.from.mayPropose(shard.GroupID(g), cmd); err != nil {
		c.fail(it.id, err)
		return nil
	}
	call := c.s.calls.Get().(*served)
	call.stream, call.id, call.group = c, it.id, shard.GroupID(g)
	if call.span = c.beginSpan("serve", it.id); call.span != nil {
		call.untie = call.span.Tie(cmd)
	}
	c.s.deps.Backend.ServePropose(call.group, cmd, call.done)
	return nil
}

// served is a proposal of another node while it is here.
type served struct {
	stream *serverStream
	id     uint64
	group  shard.GroupID
	done   func(fsm.Result, error)
	buf    []byte
	span   *trace.Span
	untie  func() // of a span
}

func newServed(pool *sync.Pool) *served {
	v := &served{}
	v.done = func(res fsm.Result, err error) {
		if v.span != nil {
			v.untie()
			v.span.End(err)
			v.span, v.untie = nil, nil
		}
		c, kind := v.stream, kindResult
		if err == nil {
			v.buf = res.Append(v.buf[:0])
		} else {
			kind, v.buf = failItem(v.buf[:0], c.s.deps.Backend.Refused(v.group, err))
		}
		c.finish(kind, v.id, v.buf)
		v.stream = nil
		pool.Put(v)
	}
	return v
}

// finish answers a call that begin has booked. The other side takes answers more
// slowly than many large reads give them: what does not fit is told, so that nobody
// waits for it in vain.
func (c *serverStream) finish(kind byte, id uint64, body []byte) {
	c.open.Add(-1)
	c.mu.Lock()
	if kind != kindData {
		c.insistLocked(kind, id, nil, body)
	} else if !c.putLocked(kind, id, nil, body) {
		c.insistLocked(kindFail, id, nil, appendFail(nil, errBusy("read", "too much response data is queued for one node: try again later")))
	}
	c.unlock()
}

// read serves a read on a goroutine of its own: it may wait for a quorum.
func (c *serverStream) read(it item) error {
	g, b, err := cutUvarint(it.body, shard.GroupsMax)
	if err != nil {
		return err
	}
	ms, req, err := cutUvarint(b, uint64(time.Hour/time.Millisecond))
	if err != nil {
		return err
	}
	if !c.begin(it.id) {
		return nil
	}
	group := shard.GroupID(g)
	if !c.reads.Take(group, 1) {
		c.fail(it.id, errBusy("read", "too many concurrent reads from one node: try again later"))
		return nil
	}
	span := c.beginSpan("serve read", it.id)
	c.wg.Go(func() {
		stack.Grow()
		defer c.reads.Give(group, 1)
		ctx, cancel := context.WithTimeout(c.ctx, time.Duration(ms)*time.Millisecond)
		defer cancel()
		out := c.s.pool.Get(0)
		defer c.s.pool.Put(out)
		var err error
		*out, err = c.s.deps.Backend.ServeRead(ctx, group, req, *out)
		span.End(err)
		switch {
		case err != nil && ctx.Err() != nil:
			c.fail(it.id, chat.E("read", chat.Timeout, "the read request timed out on the node that it was forwarded to", err))
		case err != nil:
			c.fail(it.id, c.s.deps.Backend.Refused(group, err))
		case len(*out) > itemBytesMax && (group != shard.Meta || len(*out) > shard.EncodedBytesMax): // only a map of level 6 is larger
			c.fail(it.id, chat.E("read", chat.TooLarge, "the response is too large to send between nodes: request less data", nil))
		default:
			c.s.responseBytes.Add(uint64(len(*out)))
			c.finish(kindData, it.id, *out)
		}
	})
	return nil
}
