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
	idleMax        = 64 // maximum number of idle connections
)

// Guard opens connections to user-supplied hosts. It blocks loopback, private and other non-public addresses, unless the operator
// has allowed them.
type Guard struct {
	Allow   []netip.Prefix // non-public networks that are allowed
	Resolve func(ctx context.Context, host string) ([]netip.Addr, error)
	Dial    func(ctx context.Context, network, address string) (net.Conn, error)
	Proxy   func(r *http.Request) (*url.URL, error) // used only for well-known push services; may be nil
}

// NewGuard returns a guard that uses the system's resolver, dialer and proxy settings.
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

// ParseAllow parses CIDR networks and single IP addresses.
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

// closed returns the non-public networks that the methods of [netip.Addr] do not recognize: carrier-grade NAT, documentation and
// benchmarking ranges, protocol assignments, and ranges that embed an IPv4 address. In IPv6, only 2000::/3 is public.
func closed() []string {
	return []string{
		"0.0.0.0/8", "100.64.0.0/10", "192.0.0.0/24", "192.0.2.0/24", "192.88.99.0/24", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24", "240.0.0.0/4",
		"::/3", "4000::/2", "8000::/1", "2001::/23", "2001:db8::/32", "2002::/16", "3fff::/20",
	}
}

// allows reports whether a user-supplied URL may connect to the address.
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

// errClosed means that none of a host's addresses is allowed.
var errClosed = errors.New("the host has no public IP address: an operator can allow private addresses with the push.allow setting")

// DialContext is the dial function for an [http.Transport]. It connects to the very address that it checked, because a second DNS
// lookup could return a different one (DNS rebinding).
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

// Client returns an HTTP client that uses the guard. It allows only HTTPS and does not follow redirects.
func (g *Guard) Client() *http.Client {
	calls := func(dial func(ctx context.Context, network, address string) (net.Conn, error), proxy func(*http.Request) (*url.URL, error)) *http.Transport {
		return &http.Transport{
			DialContext: dial, Proxy: proxy, ForceAttemptHTTP2: true, TLSHandshakeTimeout: requestTime, MaxResponseHeaderBytes: answerBytesMax,
			MaxIdleConns: idleMax, IdleConnTimeout: time.Minute,
			// All requests to a service share one connection. Without pings, a dead connection would be used until TCP times out.
			HTTP2: &http.HTTP2Config{SendPingTimeout: pingAfter, PingTimeout: pingTime},
		}
	}
	return &http.Client{
		Transport:     &transport{direct: calls(g.DialContext, nil), proxied: calls(g.Dial, g.Proxy)},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Timeout:       requestTime,
	}
}
