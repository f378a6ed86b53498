package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"runtime"
	"strings"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/internal/net/connlimit"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/node/fdbudget"
	"github.com/chatnode/chatnode/shard/store"
)

// ports are the bound listeners of a node, before TLS.
type ports struct {
	client, peer, debug network.Listener // a front-end has no peer port
}

// bind takes every port before anything is written, so that a busy one costs
// nothing.
func bind(ctx context.Context, on network.Network, l Listen) (*ports, error) {
	p := &ports{}
	var clientErr, peerErr, debugErr error
	p.client, clientErr = listen(ctx, on, "listen.client", l.Client)
	if l.Peer != "" {
		p.peer, peerErr = listen(ctx, on, "listen.peer", l.Peer)
	}
	if l.Debug != "" {
		p.debug, debugErr = listen(ctx, on, "listen.debug", l.Debug)
	}
	if err := errors.Join(clientErr, peerErr, debugErr); err != nil {
		return nil, errors.Join(err, p.close())
	}
	return p, nil
}

// explainBusyPort replaces the error of [bind] if this node is already running, in which case other ports would not help.
func (n *Node) explainBusyPort(err error) error {
	if store.InUse(n.how.Machine.Disk, n.cfg.DataDir) {
		return fmt.Errorf("%s: %w", n.cfg.DataDir, store.ErrLocked)
	}
	return err
}

func listen(ctx context.Context, on network.Network, key, addr string) (network.Listener, error) {
	l, err := on.Listen(ctx, addr)
	if errors.Is(err, syscall.EADDRINUSE) {
		return nil, permanent.Error(fmt.Errorf("%s: %s is in use by another process: stop that process or choose another port", key, addr))
	}
	if errors.Is(err, syscall.EADDRNOTAVAIL) {
		return nil, fmt.Errorf("%s: %s is not an address of this machine: correct it or, behind NAT, set it as the advertised address instead", key, addr)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", key, err)
	}
	return l, nil
}

func (p *ports) close() error {
	var errs []error
	for _, l := range []net.Listener{p.client, p.peer, p.debug} {
		if l == nil {
			continue
		}
		if err := l.Close(); err != nil && !errors.Is(err, net.ErrClosed) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// Addresses are where the node is reached.
type Addresses struct {
	Client, Peer, Debug string // HOST:PORT, as others should dial it; "" for none
	TLS                 bool   // on the client port
}

// ClientURL is the base of the HTTP API.
func (a Addresses) ClientURL() string {
	if a.TLS {
		return "https://" + a.Client
	}
	return "http://" + a.Client
}

// SocketURL is the base of the WebSocket API.
func (a Addresses) SocketURL() string { return "ws" + strings.TrimPrefix(a.ClientURL(), "http") }

func (p *ports) addresses(c Config) Addresses {
	a := Addresses{Client: p.client.Addr().String(), TLS: c.TLS.ClientCert != ""}
	if p.peer != nil {
		a.Peer = p.peer.Addr().String()
	}
	if p.debug != nil {
		a.Debug = p.debug.Addr().String()
	}
	a.Client, a.Peer = cmp.Or(c.Advertise.Client, a.Client), cmp.Or(c.Advertise.Peer, a.Peer)
	return a
}

// seats bounds the connections of a port.
func (n *base) seats(l net.Listener, port string, most, silent int) *connlimit.Listener {
	return connlimit.New(l, connlimit.Config{
		Port: port, Max: most, SilentMax: silent, BeginMax: beginPerCPU * runtime.GOMAXPROCS(0), BeginFor: beginFor, Logger: n.log,
	})
}

// beginPerCPU is how many connections of a port may make their TLS handshake or send their first request at
// a time. One that takes longer than beginFor waits for its client and not for a processor: browsers and load
// balancers open some that never speak.
const (
	beginPerCPU = 64
	beginFor    = 50 * time.Millisecond
)

// clientSeats bounds those of the client port, and says when the limit is low: nobody would
// notice before clients are refused.
func (n *base) clientSeats(l net.Listener) (port *connlimit.Listener, requests int) {
	connections, requests := n.files.Clients(n.router.Map(), n.cfg.Storage.Log == "bolt")
	if n.files.Limit < fdbudget.Low {
		n.log.Warn("the open file limit is low and restricts client connections; raise it with ulimit -n or systemd's LimitNOFILE=",
			"limit", n.files.Limit, "client_connections", connections)
	}
	return n.seats(l, "client", connections, connections), requests
}

// reportConnectionLimit logs and returns the number of WebSocket connections that this process accepts.
func (n *base) reportConnectionLimit(configured, byFiles int) int {
	limit, source := configured, "limits.connections"
	if byFiles < configured {
		limit, source = byFiles, "the open file limit"
	} else if n.cfg.Limits.Connections == 0 {
		source = "memory; limits.connections overrides it"
	}
	n.log.Info("WebSocket connection limit configured", "connections_max", limit, "source", source)
	if limit < n.cfg.Limits.Connections {
		n.log.Warn("the open file limit is too low for limits.connections; raise it with ulimit -n or systemd's LimitNOFILE=", "connections_max", limit)
	}
	return limit
}
