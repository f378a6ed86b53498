package ratelimit

import (
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// Proxies lists the networks of trusted reverse proxies, whose X-Forwarded-For headers are accepted as true.
type Proxies []netip.Prefix

func (p Proxies) trusts(a netip.Addr) bool {
	return slices.ContainsFunc(p, func(net netip.Prefix) bool { return net.Contains(a) })
}

// Address returns the client IP address of a request. It starts with the connection's remote address. As long as the
// current address belongs to a trusted proxy, it moves to the next address in X-Forwarded-For, reading the header from
// right to left. Addresses further left are ignored, because they may be forged.
func (p Proxies) Address(r *http.Request) string {
	at, ok := addrOf(r.RemoteAddr)
	if !ok {
		return r.RemoteAddr
	}
	hops := strings.Split(strings.Join(r.Header.Values("X-Forwarded-For"), ","), ",")
	for i := len(hops) - 1; i >= 0 && p.trusts(at); i-- {
		next, ok := addrOf(strings.TrimSpace(hops[i]))
		if !ok {
			break
		}
		at = next
	}
	return at.String()
}

// addrOf parses an IP address with an optional port, which some proxies add.
func addrOf(text string) (netip.Addr, bool) {
	if host, _, err := net.SplitHostPort(text); err == nil {
		text = host
	}
	a, err := netip.ParseAddr(strings.Trim(text, "[]"))
	return a.Unmap().WithZone(""), err == nil
}

// Host returns the IP address in r.RemoteAddr, without the port. Behind a proxy, RemoteAddr must already have been set to the
// result of [Proxies.Address].
func Host(r *http.Request) string {
	if a, ok := addrOf(r.RemoteAddr); ok {
		return a.String()
	}
	return r.RemoteAddr
}

// Network returns the rate limit key for an IP address. For IPv6 this is the /64 network, because one customer
// typically controls an entire /64 network.
func Network(address string) string {
	a, err := netip.ParseAddr(address)
	if err != nil || a.Is4() {
		return address
	}
	p, _ := a.Prefix(64) // cannot fail for an IPv6 address
	return p.String()
}
