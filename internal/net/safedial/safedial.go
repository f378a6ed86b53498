// Package safedial connects to hosts that users name, such as webhook endpoints and linked pages. It protects against server-side
// request forgery by refusing loopback, private and other non-public addresses, unless the operator has allowed them.
package safedial

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/net/network"
)

const (
	dialTimeout  = 10 * time.Second
	attemptDelay = 250 * time.Millisecond // how long a connection attempt may take before the next address is tried too (RFC 8305)
	addressesMax = 16                     // addresses tried per host, which bounds the sockets that one DNS response can open
)

// ErrBlocked means that none of a host's addresses is allowed.
var ErrBlocked = errors.New("the host has no public IP address")

// Dialer opens connections to allowed addresses only.
type Dialer struct {
	Allow   []netip.Prefix // non-public networks that are allowed
	Setting string         // the setting that Allow comes from, for error messages; empty if there is none
	Resolve func(ctx context.Context, host string) ([]netip.Addr, error)
	Dial    func(ctx context.Context, network, address string) (net.Conn, error) // connects without any check
}

// New returns a dialer that uses the system's resolver. It also allows the given networks, which are the value of the named setting.
func New(setting string, networks []string) (*Dialer, error) {
	allow, err := ParseNetworks(networks)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", setting, err)
	}
	d := PublicOnly()
	d.Allow, d.Setting = allow, setting
	return d, nil
}

// PublicOnly returns a dialer that connects to public addresses only.
func PublicOnly() *Dialer {
	return &Dialer{
		Resolve: func(ctx context.Context, host string) ([]netip.Addr, error) {
			return net.DefaultResolver.LookupNetIP(ctx, "ip", host)
		},
		Dial: network.Dialer(network.OS, dialTimeout),
	}
}

// Via returns a copy of d that connects through n. It checks addresses as d does.
func (d *Dialer) Via(n network.Network) *Dialer {
	via := *d
	via.Dial = network.Dialer(n, dialTimeout)
	return &via
}

// ParseNetworks parses CIDR networks and single IP addresses.
func ParseNetworks(list []string) (all []netip.Prefix, err error) {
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

// reserved returns the non-public networks that the methods of [netip.Addr] do not recognize: carrier-grade NAT, documentation and
// benchmarking ranges, protocol assignments, and ranges that embed an IPv4 address. In IPv6, only 2000::/3 is public.
func reserved() []string {
	return []string{
		"0.0.0.0/8", "100.64.0.0/10", "192.0.0.0/24", "192.0.2.0/24", "192.88.99.0/24", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24", "240.0.0.0/4",
		"::/3", "4000::/2", "8000::/1", "2001::/23", "2001:db8::/32", "2002::/16", "3fff::/20",
	}
}

// allows reports whether a user-supplied URL may connect to the address.
func (d *Dialer) allows(a netip.Addr) bool {
	a = a.Unmap().WithZone("")
	if slices.ContainsFunc(d.Allow, func(p netip.Prefix) bool { return p.Contains(a) }) {
		return true
	}
	if !a.IsGlobalUnicast() || a.IsPrivate() {
		return false
	}
	return !slices.ContainsFunc(reserved(), func(s string) bool { return netip.MustParsePrefix(s).Contains(a) })
}

// DialContext is the dial function for an [http.Transport]. It connects to the very address that it checked, because a second DNS
// lookup could return a different one (DNS rebinding).
func (d *Dialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	var resolved []netip.Addr
	if a, err := netip.ParseAddr(host); err == nil {
		resolved = append(resolved, a)
	} else if resolved, err = d.Resolve(ctx, host); err != nil {
		return nil, err
	}
	var allowed []string
	for _, a := range alternateFamilies(slices.DeleteFunc(resolved, func(a netip.Addr) bool { return !d.allows(a) })) {
		allowed = append(allowed, net.JoinHostPort(a.Unmap().String(), port))
	}
	switch {
	case len(allowed) > 0:
		return d.dialFirst(ctx, network, allowed[:min(len(allowed), addressesMax)])
	case d.Setting == "":
		return nil, ErrBlocked
	}
	return nil, fmt.Errorf("%w: an operator can allow private addresses with the %s setting", ErrBlocked, d.Setting)
}

// alternateFamilies orders addresses so that IPv4 and IPv6 take turns. A host without a route for one family then loses little time.
func alternateFamilies(addresses []netip.Addr) []netip.Addr {
	ordered := slices.Clone(addresses)
	for i := 1; i < len(ordered); i++ {
		other := slices.IndexFunc(ordered[i:], func(a netip.Addr) bool { return a.Unmap().Is4() != ordered[i-1].Unmap().Is4() })
		if other < 0 {
			break
		}
		ordered[i], ordered[i+other] = ordered[i+other], ordered[i]
	}
	return ordered
}

// dialFirst returns the first connection that succeeds. It starts the next attempt when one fails or takes longer than attemptDelay,
// so that an address that never responds does not use up the caller's timeout.
func (d *Dialer) dialFirst(ctx context.Context, network string, addresses []string) (net.Conn, error) {
	type attempt struct {
		conn net.Conn
		err  error
	}
	ctx, cancel := context.WithCancel(ctx)
	finished, running := make(chan attempt), 0
	defer func() {
		for cancel(); running > 0; running-- {
			if late := <-finished; late.err == nil {
				late.conn.Close()
			}
		}
	}()
	for {
		var next <-chan time.Time
		if len(addresses) > 0 {
			go func(address string) {
				conn, err := d.Dial(ctx, network, address)
				finished <- attempt{conn, err}
			}(addresses[0])
			addresses, next = addresses[1:], time.After(attemptDelay)
			running++
		}
		select {
		case <-next:
		case a := <-finished:
			if running--; a.err == nil || running+len(addresses) == 0 {
				return a.conn, a.err
			}
		}
	}
}
