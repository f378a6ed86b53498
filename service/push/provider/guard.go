package provider

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"time"
)

const (
	requestTime    = 10 * time.Second
	pingAfter      = 5 * time.Second
	pingTime       = 3 * time.Second
	answerBytesMax = 64 << 10
	idleMax        = 64 // connections
)

// Guard opens connections to hosts that users name. What only this machine or its network can reach
// is none of their business, unless the operator says so.
type Guard struct {
	Allow   []netip.Prefix // which may be reached although they are not public
	Resolve func(ctx context.Context, host string) ([]netip.Addr, error)
	Dial    func(ctx context.Context, network, address string) (net.Conn, error)
	Proxy   func(r *http.Request) (*url.URL, error) // for known services, nil for none
}

// NewGuard makes a guard that uses the network.
func NewGuard(allow []netip.Prefix) *Guard {
	return &Guard{
		Allow: allow,
		Resolve: func(ctx context.Context, host string) ([]netip.Addr, error) {
			return net.DefaultResolver.LookupNetIP(ctx, "ip", host)
		},
		Dial:  (&net.Dialer{Timeout: requestTime}).DialContext,
		Proxy: http.ProxyFromEnvironment,
	}
}

// ParseAllow reads networks and single addresses.
func ParseAllow(list []string) (all []netip.Prefix, err error) {
	for _, s := range list {
		p, err := netip.ParsePrefix(s)
		if err != nil {
			a, err := netip.ParseAddr(s)
			if err != nil || a.Zone() != "" {
				return nil, fmt.Errorf("%q is not an IP address or a CIDR network, such as 10.1.2.3 or 10.0.0.0/8", s)
			}
			p = netip.PrefixFrom(a, a.BitLen())
		}
		all = append(all, p.Masked())
	}
	return all, nil
}

// closed are networks that are neither public nor known to [netip.Addr] by a name: of providers
// behind one address, for documents and tests, of protocols, and those whose addresses carry an
// IPv4 address. Of IPv6 only 2000::/3 is public.
func closed() []string {
	return []string{
		"0.0.0.0/8", "100.64.0.0/10", "192.0.0.0/24", "192.0.2.0/24", "192.88.99.0/24", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24", "240.0.0.0/4",
		"::/3", "4000::/2", "8000::/1", "2001::/23", "2001:db8::/32", "2002::/16", "3fff::/20",
	}
}

// allows reports whether users may have an address called.
func (g *Guard) allows(a netip.Addr) bool {
	a = a.Unmap().WithZone("")
	if slices.ContainsFunc(g.Allow, func(p netip.Prefix) bool { return p.Contains(a) }) {
		return true
	}
	if !a.IsGlobalUnicast() || a.IsPrivate() {
		return false
	}
	return !slices.ContainsFunc(closed(), func(s string) bool { return netip.MustParsePrefix(s).Contains(a) })
}

// errClosed says that no address of a host may be called.
var errClosed = errors.New("the host has no public IP address: an operator can allow private addresses with the push.allow setting")

// DialContext is that of an [http.Transport]. The address that is called is the one that was
// looked at: a second answer of the name service could be another one.
func (g *Guard) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	found := []netip.Addr{}
	if a, err := netip.ParseAddr(host); err == nil {
		found = append(found, a)
	} else if found, err = g.Resolve(ctx, host); err != nil {
		return nil, err
	}
	err = errClosed
	for _, a := range found {
		if !g.allows(a) {
			continue
		}
		var c net.Conn
		if c, err = g.Dial(ctx, network, net.JoinHostPort(a.Unmap().String(), port)); err == nil {
			return c, nil
		}
	}
	return nil, err
}

// Client gives what calls the hosts: by https only, without following them elsewhere.
func (g *Guard) Client() *http.Client {
	calls := func(dial func(ctx context.Context, network, address string) (net.Conn, error), proxy func(*http.Request) (*url.URL, error)) *http.Transport {
		return &http.Transport{
			DialContext: dial, Proxy: proxy, ForceAttemptHTTP2: true, TLSHandshakeTimeout: requestTime, MaxResponseHeaderBytes: answerBytesMax,
			MaxIdleConns: idleMax, IdleConnTimeout: time.Minute,
			// All requests to a service share one connection. Without pings a dead one is used until TCP gives up.
			HTTP2: &http.HTTP2Config{SendPingTimeout: pingAfter, PingTimeout: pingTime},
		}
	}
	return &http.Client{
		Transport:     &transport{direct: calls(g.DialContext, nil), proxied: calls(g.Dial, g.Proxy)},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Timeout:       requestTime,
	}
}
