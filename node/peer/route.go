package peer

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
)

// This file chooses the route to each node: direct, or through a tunnel while only that works (ADR 0132).

const (
	routeProbeTime  = time.Second            // on a LAN
	routeProbeBytes = 10 << 10               // more than a jumbo frame, because some broken links drop only large packets
	directLead      = 200 * time.Millisecond // how much longer than a tunnel the direct route may take to respond
	relaysTried     = 2                      // in each round
)

// Routes is the network for connections to peer ports. It sends all protocols to a node along the route that the [Pool] has chosen.
type Routes struct {
	network.Network // the machine's

	pool atomic.Pointer[Pool]
}

// DialContext implements [network.Network].
func (r *Routes) DialContext(ctx context.Context, kind, addr string) (net.Conn, error) {
	if p := r.pool.Load(); p != nil {
		p.mu.Lock() // a new link begins to connect before it is listed
		links := *p.links.Load()
		p.mu.Unlock()
		for _, l := range links {
			if l.addr == addr {
				return l.route.Load().DialContext(ctx, kind, addr)
			}
		}
	}
	return r.Network.DialContext(ctx, kind, addr)
}

// route is one way to a node, with the connections that use it.
type route struct {
	network.Network // for direct connections

	p       *Pool
	relay   *link           // nil for the direct route
	life    context.Context // ends with abandon
	cancel  context.CancelFunc
	refused atomic.Bool // the node's port has refused the latest connection

	mu    sync.Mutex // guards conns
	conns []net.Conn
}

func (p *Pool) newRoute(relay *link) *route {
	r := &route{Network: p.deps.Routes.Network, p: p, relay: relay}
	r.life, r.cancel = context.WithCancel(context.Background()) // Raft may still use the route after the link has closed
	return r
}

// DialContext implements [network.Network].
func (r *route) DialContext(ctx context.Context, kind, addr string) (c net.Conn, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(r.life, cancel)()
	if r.relay == nil {
		c, err = r.Network.DialContext(ctx, kind, addr)
	} else {
		c, err = r.p.dialTunnel(ctx, r.relay, addr)
	}
	r.refused.Store(errors.Is(err, syscall.ECONNREFUSED))
	if err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.life.Err(); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	r.conns = append(slices.DeleteFunc(r.conns, certs.Closed), c)
	return c, nil
}

// abandon closes the route's connections, so that their users reconnect without waiting for timeouts of their own.
func (r *route) abandon() {
	r.cancel()
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.conns {
		c.Close()
	}
}

// checkRoute looks for a better route in the background, unless the link is direct and works.
func (p *Pool) checkRoute(l *link) {
	if l.works() && l.route.Load().relay == nil || !l.routing.CompareAndSwap(false, true) {
		return
	}
	p.wg.Go(func() {
		defer l.routing.Store(false)
		pause := backoff.Policy{Min: p.cfg.PingEvery, Max: routeProbeTime}
		for round := 1; l.ctx.Err() == nil && !l.works(); round++ {
			p.findRoute(l)
			mono.Sleep(l.ctx, pause.Delay(round))
		}
		if l.route.Load().relay != nil {
			p.retryDirect(l)
		}
	})
}

// findRoute switches a link that does not work to a route that works, if there is one.
func (p *Pool) findRoute(l *link) {
	relays := p.relaysTo(l)
	if len(relays) == 0 && l.route.Load().relay == nil {
		return
	}
	var probes sync.WaitGroup
	ctx, cancel := context.WithCancel(l.ctx)
	defer cancel()
	var first sync.Once
	for _, relay := range append(relays, nil) {
		probes.Go(func() {
			began := mono.Now()
			// A node that was only busy responds on all routes at about the same time.
			if !p.probeRoute(ctx, l, relay) || relay != nil && !mono.Sleep(ctx, directLead+min(mono.Since(began), directLead)) {
				return
			}
			first.Do(func() {
				cancel()
				if !l.works() {
					p.switchRoute(l, relay)
				}
			})
		})
	}
	probes.Wait()
}

// retryDirect probes the direct route of a relayed link, and returns to it once it has proved to be stable.
func (p *Pool) retryDirect(l *link) {
	if mono.Since(l.retried) < routeProbeTime {
		return
	}
	l.retried = mono.Now()
	works := p.probeRoute(l.ctx, l, nil)
	l.broken.Store(!works)
	if l.direct.Observe(works) {
		p.switchRoute(l, nil)
	}
}

// relaysTo returns a few random nodes that this process reaches directly, and that do not report the link's node as unreachable. It
// returns slow or draining nodes only if there is no other.
func (p *Pool) relaysTo(l *link) (relays []*link) {
	var avoided []*link
	for _, other := range *p.links.Load() {
		if other == l || other.route.Load().relay != nil || !other.calls.up() {
			continue
		}
		switch h := cmp.Or(other.state().Health, new(shard.Health)); {
		case slices.Contains(h.Unreachable, l.node):
		case h.Avoided():
			avoided = append(avoided, other)
		default:
			relays = append(relays, other)
		}
	}
	if len(relays) == 0 {
		relays = avoided
	}
	rand.Shuffle(len(relays), func(i, j int) { relays[i], relays[j] = relays[j], relays[i] })
	return relays[:min(len(relays), relaysTried)]
}

// probeRoute reports whether the link's node responds through a relay, or directly if relay is nil.
func (p *Pool) probeRoute(ctx context.Context, l, relay *link) bool {
	ctx, cancel := context.WithTimeout(ctx, routeProbeTime+8*p.farthest.Get()) // two handshakes and the call
	defer cancel()
	call := &controlCall{Op: opClock, Cluster: p.deps.Identity.Cluster(), To: l.node, Padding: strings.Repeat(" ", routeProbeBytes)}
	_, err := invokeAt(p.outgoing(ctx, l.node), p.dialerOn(p.newRoute(relay), ALPN, l.node), l.addr, call)
	return !slices.Contains([]chat.Code{chat.Unavailable, chat.NotFound, chat.WrongClust}, chat.CodeOf(err)) // other errors come from the node
}

func (p *Pool) switchRoute(l, relay *link) {
	if l.route.Load().relay == relay {
		return
	}
	l.broken.Store(relay != nil)
	l.direct.Observe(relay == nil)
	l.route.Swap(p.newRoute(relay)).abandon()
	if relay == nil {
		p.deps.Logger.Info("the direct connection to a node works again", "node", l.node)
	} else {
		p.deps.Logger.Warn("cannot reach a running node directly, and now connecting through another; check the network between them",
			"node", l.node, "through", relay.node)
	}
}
