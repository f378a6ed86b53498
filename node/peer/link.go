package peer

import (
	"context"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/shard"
)

// link is the connections to one node at one address. A process that connects on demand opens only calls, until [Pool.ConnectAll].
type link struct {
	node   shard.NodeID
	addr   string
	calls  *channel
	reads  *channel
	feed   *feedLink
	trip   rtt.Filter
	delay  delayMeter
	ctx    context.Context // the link's own life
	cancel context.CancelFunc

	idle     idleCount
	controls atomic.Int32 // unary calls in progress

	route      atomic.Pointer[route]
	broken     atomic.Bool  // the route has a relay, and the latest probe of the direct route has failed
	downTicks  atomic.Int64 // consecutive ping intervals in which the node did not respond
	fellSilent atomic.Bool  // the latest stream has timed out, as opposed to being closed

	routing atomic.Bool    // a goroutine is choosing the route, and owns the fields below
	direct  backoff.Damper // of the direct route
	retried int64          // when it was last probed, as mono.Now
}

// openLocked starts a link with its connection for calls; its goroutines end with cancel. If the link is opened on demand, its node gets
// time to respond before it counts as down. openLocked returns nil if the address is malformed.
func (p *Pool) openLocked(node shard.NodeID, addr string, onDemand bool) *link {
	l := &link{node: node, addr: addr}
	l.ctx, l.cancel = context.WithCancel(p.ctx)
	l.route.Store(p.newRoute(nil))
	l.calls = &channel{p: p, link: l, hears: true}
	l.reads = &channel{p: p, link: l}
	l.feed = newFeedLink(p, node, nil, nil)
	if !l.calls.startLocked(onDemand) {
		l.cancel()
		return nil
	}
	return l
}

// connect returns a new connection of a link, or nil if the link has ended or its address is malformed.
func (p *Pool) connect(l *link) (*grpc.ClientConn, *wireHolder) {
	if l.ctx.Err() != nil {
		return nil, nil
	}
	cc, wire, err := newConn(p.deps.Guard.Expecting(p.deps.Dial, l.node), l.addr, &p.pool, p.cfg.ReconnectMax)
	if err != nil {
		p.deps.Logger.Warn("cannot connect to a node listed in the placement map", "node", l.node, "err", err)
	}
	return cc, wire
}

// startLocked opens the channel unless that has been done, and reports whether it can be used. The pool's mutex is held.
func (c *channel) startLocked(onDemand bool) bool {
	if c.started.Load() {
		return true
	}
	if c.cc, c.wire = c.p.connect(c.link); c.cc == nil {
		return false
	}
	var patience time.Duration
	if onDemand {
		patience = c.p.patience()
	}
	c.first, c.opened = context.WithTimeout(c.link.ctx, patience)
	c.p.wg.Go(func() { c.p.keepOpen(c.link.ctx, c.cc, c.stream) })
	c.started.Store(true)
	return true
}

// completeLocked opens the connections that a link still lacks.
func (p *Pool) completeLocked(l *link, onDemand bool) {
	l.reads.startLocked(onDemand)
	f := l.feed
	if f.cc != nil {
		return
	}
	if f.cc, f.wire = p.connect(l); f.cc != nil {
		p.wg.Go(func() {
			p.keepOpen(l.ctx, f.cc, f.stream)
			f.lose(true)
		})
	}
}

// outgoing names the cluster, both nodes and the wire version to the other side.
func (p *Pool) outgoing(ctx context.Context, to shard.NodeID) context.Context {
	return p.deps.Identity.outgoing(ctx, p.deps.Identity.Cluster(), to)
}

// streamOf describes a stream of frames to gRPC.
func streamOf() *grpc.StreamDesc { return &grpc.StreamDesc{ServerStreams: true, ClientStreams: true} }

// channel keeps one stream of calls open.
type channel struct {
	p      *Pool
	link   *link
	cc     *grpc.ClientConn
	wire   *wireHolder
	hears  bool // pongs of this stream are told
	cur    atomic.Pointer[session]
	broken atomic.Pointer[context.CancelFunc] // ends the present stream

	started atomic.Bool     // cc, wire and the fields below are set
	first   context.Context // ends with the first response or failure, or when calls have waited long enough for one
	opened  context.CancelFunc
}

func (c *channel) up() bool {
	s := c.cur.Load()
	return s != nil && s.up()
}

func (c *channel) tick(cfg *Config, now time.Time, nth uint64) {
	s := c.cur.Load()
	if s != nil && c.wire.receiving() {
		s.pinged.Store(0)
	}
	if s != nil && s.tick(cfg, now, nth) {
		if cancel := c.broken.Load(); cancel != nil {
			(*cancel)()
			c.wire.snap()
		}
	}
}

// keepOpen serves one stream after another on cc, with a backoff between them, until ctx ends.
func (p *Pool) keepOpen(ctx context.Context, cc *grpc.ClientConn, stream func(context.Context) (worked bool)) {
	defer cc.Close() //nolint:errcheck // a connection that is not used any more
	reconnect := backoff.Policy{Min: 10 * time.Millisecond, Max: p.cfg.ReconnectMax}
	for failures := 1; ctx.Err() == nil; failures++ {
		if stream(ctx) {
			failures = 1
		}
		mono.Sleep(ctx, reconnect.Delay(failures))
	}
}

// stream serves one stream until it ends; it reports whether it ever worked.
func (c *channel) stream(ctx context.Context) (worked bool) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer c.opened()
	st, err := c.cc.NewStream(c.p.outgoing(ctx, c.link.node), streamOf(), methodCalls)
	if err != nil {
		return false
	}
	var pong func(uint64, []shard.GroupID)
	if heard := c.p.deps.Heard; heard != nil && c.hears {
		pong = func(epoch uint64, led []shard.GroupID) { heard(c.link.node, epoch, led) }
	}
	s := newSession(&c.p.pool, c.p.cfg, c.link.node, pong)
	s.trip, s.measured = &c.link.trip, func() { c.p.measured(c.link) }
	if c.hears {
		s.delay = &c.link.delay
	}
	s.timed.Store(mono.Now()) // a node answers a new stream with a pong, so the distance is known before the first request
	c.broken.Store(&cancel)
	c.cur.Store(s)
	c.p.exchange(st, &s.outbox, func() {}, func(b []byte) error {
		err := s.receive(b)
		if c.opening() {
			c.opened()
		}
		return err
	})
	c.cur.Store(nil)
	s.failAll(true)
	return s.ready.Load()
}

// exchange sends what is put into out and hands each frame to receive, until that or the stream fails. begun is called
// before the first frame. The caller cancels the stream, which ends a send that blocks.
func (p *Pool) exchange(st grpc.ClientStream, out *outbox, begun func(), receive func([]byte) error) {
	p.wg.Go(func() { out.run(func(f *frame) error { return st.SendMsg(f) }) })
	defer out.close()
	var in frame
	defer in.free()
	if st.RecvMsg(&in) != nil {
		return
	}
	begun()
	for receive(in.in) == nil {
		in.free()
		if st.RecvMsg(&in) != nil {
			return
		}
	}
}
