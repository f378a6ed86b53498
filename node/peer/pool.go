package peer

import (
	"context"
	"encoding/binary"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/internal/ops/trace"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// Heard is told, about each ping, the epoch of a node's map and the groups
// that it leads. It must not block.
type Heard func(node shard.NodeID, epoch uint64, led []shard.GroupID)

// PoolDeps are what a pool works with.
type PoolDeps struct {
	Identity Identity
	Dial     Dialer
	Guard    Guard   // checks who answers
	Routes   *Routes // the network of Dial and Guard; nil if they use the real one directly
	Heard    Heard
	// Follows is who follows feeds here, and is told when they may have changed; nil for
	// nobody.
	Follows func() *fanout.Follows
	// Presence returns the presence tracker of this process. It may be nil.
	Presence func() *presence.Tracker
	Logger   *slog.Logger
	Tracer   *trace.Tracer // nil for none
}

// Pool is this node's connections to the others. A link has up to three, so that pages
// and feeds do not stand in the way of proposals. It implements router.Remote.
type Pool struct {
	cfg    Config
	deps   PoolDeps
	pool   bytePool
	links  atomic.Pointer[map[shard.NodeID]*link]
	ctx    context.Context // the pool's own life
	cancel context.CancelFunc
	wg     sync.WaitGroup         // of the pinger and all links
	report atomic.Pointer[[]byte] // see [Pool.Report]

	farthest rtt.Estimate // see [Pool.RoundTrip]

	topology atomic.Pointer[topology]
	askedAll atomic.Bool // ConnectAll was called since the last sweep

	mu    sync.Mutex // one change of links at a time
	toAll bool       // see [Pool.ConnectAll]
}

var _ router.Remote = (*Pool)(nil)

// NewPool makes a pool without connections; see SetMap.
func NewPool(cfg Config, deps PoolDeps) *Pool {
	if deps.Logger == nil {
		deps.Logger = slog.New(slog.DiscardHandler)
	}
	if deps.Routes == nil {
		deps.Routes = &Routes{Network: network.OS}
	}
	p := &Pool{cfg: cfg, deps: deps}
	p.ctx, p.cancel = context.WithCancel(context.Background()) // ends with Close
	p.links.Store(&map[shard.NodeID]*link{})
	p.topology.Store(&topology{})
	deps.Routes.pool.Store(p)
	p.wg.Go(p.ping)
	return p
}

// Close breaks all connections and waits.
func (p *Pool) Close() {
	p.mu.Lock()
	p.cancel()
	for _, l := range *p.links.Load() {
		l.cancel()
	}
	p.links.Store(&map[shard.NodeID]*link{})
	p.topology.Store(&topology{})
	p.mu.Unlock()
	p.wg.Wait()
}

func (p *Pool) link(node shard.NodeID) *link { return (*p.links.Load())[node] }

// Up implements router.Remote. It reports whether a node is worth trying, and opens no link.
func (p *Pool) Up(node shard.NodeID) bool { return p.Reach(node) != Down }

// Connection returns a comparable value that identifies the current connection to a node, or nil if the node is down.
func (p *Pool) Connection(node shard.NodeID) any {
	if l := p.link(node); l != nil && l.calls.up() {
		return l.calls.cur.Load()
	}
	return nil
}

// Propose implements router.Remote.
func (p *Pool) Propose(node shard.NodeID, g shard.GroupID, cmd []byte, c router.Caller, token uint64) error {
	l := p.use(node)
	if l == nil {
		return errDown(node)
	}
	s := l.calls.cur.Load()
	if s == nil || !s.up() {
		if p.Up(node) {
			return errOpening()
		}
		return errDown(node)
	}
	var head [binary.MaxVarintLen32]byte
	span := p.deps.Tracer.Of(cmd).Call("forward", string(node))
	_, err := s.call(kindPropose, binary.AppendUvarint(head[:0], uint64(g)), cmd, slot{caller: c, token: token, span: span})
	if err != nil {
		span.End(err)
	}
	return err
}

// Read implements router.Remote.
func (p *Pool) Read(ctx context.Context, node shard.NodeID, g shard.GroupID, req []byte) ([]byte, error) {
	l := p.use(node)
	if l == nil {
		return nil, errDown(node)
	}
	c := l.reader()
	if !c.up() {
		c.awaitOpen(ctx)
	}
	s := c.cur.Load()
	if s == nil || !s.up() {
		return nil, errDown(node)
	}
	left := time.Minute
	if at, ok := ctx.Deadline(); ok {
		left = min(left, time.Until(at))
	}
	var room [2 * binary.MaxVarintLen64]byte
	head := binary.AppendUvarint(room[:0], uint64(g))
	head = binary.AppendUvarint(head, uint64(max(left.Milliseconds(), 1)))
	ch := make(chan answer, 1)
	span := trace.From(ctx).Call("forward read", string(node))
	id, err := s.call(kindRead, head, req, slot{data: ch, span: span})
	if err != nil {
		span.End(err)
		return nil, err
	}
	select {
	case a := <-ch:
		return a.body, a.err
	case <-ctx.Done():
		s.abandon(id)
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			s.probe() // the round-trip time may have grown
		}
		err := chat.E("read", chat.Timeout, "the read request forwarded to another node timed out", ctx.Err())
		span.End(err)
		return nil, err
	}
}

// Feed gives the feed of what node leads. It may be asked for at any time and
// follows the node's connection.
func (p *Pool) Feed(node shard.NodeID) fanout.Feed {
	p.ConnectAll()
	if l := p.link(node); l != nil {
		return l.feed
	}
	return noFeed{}
}

// Follow has every other node tell of the feed of a user, or not any more. A node that is
// not connected hears of all who follow once it is.
func (p *Pool) Follow(user chat.UserID, interest fanout.Interest) {
	if interest != fanout.Unfollowed {
		p.ConnectAll()
	}
	for _, l := range *p.links.Load() {
		l.feed.follow(user, interest)
	}
}

// FollowAt is like [Pool.Follow] for one node. It does nothing if the node is this one, or unknown.
func (p *Pool) FollowAt(node shard.NodeID, user chat.UserID, interest fanout.Interest) {
	if interest != fanout.Unfollowed {
		p.ConnectAll()
	}
	if l := p.link(node); l != nil {
		l.feed.follow(user, interest)
	}
}

// Report tells every node what this front-end says of itself. One that is not connected hears
// the newest report once it is.
func (p *Pool) Report(report []byte) {
	p.report.Store(&report)
	for _, l := range *p.links.Load() {
		l.feed.tellReport()
	}
}

// Frontends asks a node for the listing of its [Directory].
func (p *Pool) Frontends(ctx context.Context, node shard.NodeID) ([]byte, error) {
	out, err := p.control(ctx, node, &controlCall{Op: opFrontends})
	return out.Frontends, err
}

// noFeed is the feed of a node that is not in the map.
type noFeed struct{}

// Attach implements fanout.Feed.
func (noFeed) Attach(c chat.ConvID, r fanout.Receiver, _ func()) { r.Lost(c) }

// Detach implements fanout.Feed.
func (noFeed) Detach(chat.ConvID, fanout.Receiver) {}

// Status asks a node for its status.
func (p *Pool) Status(ctx context.Context, node shard.NodeID) (shard.NodeStatus, error) {
	out, err := p.control(ctx, node, &controlCall{Op: opStatus})
	if err != nil || out.Status == nil {
		return shard.NodeStatus{}, err
	}
	return *out.Status, nil
}

// Recall asks a node for what it remembers of its recent past, as JSON.
func (p *Pool) Recall(ctx context.Context, node shard.NodeID, kind string, arg int64) ([]byte, error) {
	out, err := p.control(ctx, node, &controlCall{Op: opRecall, Kind: kind, Arg: arg})
	return out.Recalled, err
}

// Clock asks a node for its time.
func (p *Pool) Clock(ctx context.Context, node shard.NodeID) (clustertime.Reading, error) {
	out, err := p.control(ctx, node, &controlCall{Op: opClock})
	return out.Clock, err
}

// Map asks a node for its map. If have is not nil, the node may send only what differs from it.
func (p *Pool) Map(ctx context.Context, node shard.NodeID, have *shard.Map) (*shard.Map, error) {
	return p.fetchMap(ctx, node, have)
}

// Change asks a node, which leads the group, to change it.
func (p *Pool) Change(ctx context.Context, node shard.NodeID, c shard.Change) error {
	_, err := p.control(ctx, node, &controlCall{Op: opChange, Change: &c})
	return err
}

func (p *Pool) control(ctx context.Context, node shard.NodeID, call *controlCall) (controlAnswer, error) {
	l := p.use(node)
	if l == nil {
		return controlAnswer{}, errDown(node)
	}
	l.controls.Add(1)
	defer l.controls.Add(-1)
	call.Cluster, call.To = p.deps.Identity.Cluster(), node
	return invoke(p.outgoing(ctx, node), l.reader().cc, call)
}

// ping keeps every stream under watch from one goroutine.
func (p *Pool) ping() {
	var nth uint64
	swept := mono.Now()
	for now := range mono.Ticks(p.ctx, p.cfg.PingEvery) {
		for _, l := range *p.links.Load() {
			l.calls.tick(&p.cfg, now, nth)
			l.reads.tick(&p.cfg, now, nth)
			l.feed.tick(&p.cfg, now, nth)
			l.observe()
			p.checkRoute(l)
		}
		p.updateRoundTrip()
		if mono.Since(swept) >= p.cfg.IdleAfter/idleSweeps {
			swept = mono.Now()
			p.closeIdle()
		}
		nth++
	}
}

// linkPings is the number of ticks between two pings of a link's idle stream of calls. It decides how soon a process notices a broken link or
// a new leader.
const linkPings = 4

// idlePings is the same for a link's other streams. One on which nothing relies is pinged only so that firewalls do not forget it.
func (c *Config) idlePings(relied bool) uint64 {
	if relied {
		return c.FeedPings
	}
	return 10 * c.FeedPings
}

func connectParams(pauseMax time.Duration) grpc.ConnectParams {
	return grpc.ConnectParams{
		Backoff:           backoff.Config{BaseDelay: 20 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: pauseMax},
		MinConnectTimeout: 2 * time.Second,
	}
}
