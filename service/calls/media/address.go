package media

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	addressesMax  = 8 // a browser tries each of them from each of its own
	lookupTimeout = time.Second
)

// advertiser finds the addresses that an answer names. A host name is resolved here because not every browser accepts one in an answer, and for
// each offer because its address may change.
type advertiser struct {
	host string // if empty, the local address is advertised
	port uint16 // if 0, the local port is advertised

	mu       sync.Mutex
	resolved []netip.Addr // the latest result for host, which outlasts a failure of the DNS
}

// CheckAdvertise returns an error unless address is valid as [Config.Advertise].
func CheckAdvertise(address string) error {
	_, err := newAdvertiser(address)
	return err
}

func newAdvertiser(address string) (*advertiser, error) {
	invalid := fmt.Errorf("%q is not an address that browsers can call: use HOST or HOST:PORT, such as chat.example.com:7600", address)
	a := &advertiser{host: strings.Trim(address, "[]")}
	if host, port, err := net.SplitHostPort(address); err == nil {
		number, err := strconv.ParseUint(port, 10, 16)
		if err != nil || number == 0 {
			return nil, invalid
		}
		a.host, a.port = host, uint16(number)
	}
	ip, err := netip.ParseAddr(a.host)
	isName := err != nil
	if ip.IsUnspecified() || isName && strings.ContainsAny(a.host, ":/@, \t\r\n") {
		return nil, invalid
	}
	return a, nil
}

func (a *advertiser) addresses(ctx context.Context, local netip.AddrPort) ([]netip.AddrPort, error) {
	ips, err := a.ips(ctx, local.Addr())
	if err != nil {
		return nil, err
	}
	port := a.port
	if port == 0 {
		port = local.Port()
	}
	var addresses []netip.AddrPort
	for _, ip := range ips[:min(len(ips), addressesMax)] {
		addresses = append(addresses, netip.AddrPortFrom(ip.Unmap().WithZone(""), port))
	}
	return addresses, nil
}

func (a *advertiser) ips(ctx context.Context, local netip.Addr) ([]netip.Addr, error) {
	switch {
	case a.host != "":
		return a.resolve(ctx)
	case local.IsUnspecified():
		return interfaceIPs()
	}
	return []netip.Addr{local}, nil
}

func (a *advertiser) resolve(ctx context.Context) ([]netip.Addr, error) {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	ips, err := net.DefaultResolver.LookupNetIP(ctx, "ip", a.host)
	a.mu.Lock()
	defer a.mu.Unlock()
	if err == nil {
		a.resolved = ips
	}
	if a.resolved == nil {
		return nil, fmt.Errorf("cannot resolve the host name in calls.advertise; correct it or use an IP address: %w", err)
	}
	return a.resolved, nil
}

// interfaceIPs returns this machine's addresses. Loopback comes last, because it helps only a browser on a machine without a network.
func interfaceIPs() ([]netip.Addr, error) {
	all, err := net.InterfaceAddrs()
	if err != nil {
		return nil, fmt.Errorf("cannot list this machine's addresses; set calls.advertise: %w", err)
	}
	var ips []netip.Addr
	for _, address := range all {
		if prefix, err := netip.ParsePrefix(address.String()); err == nil && prefix.Addr().IsGlobalUnicast() {
			ips = append(ips, prefix.Addr())
		}
	}
	slices.SortFunc(ips, netip.Addr.Compare) // IPv4 first
	return append(ips, netip.AddrFrom4([4]byte{127, 0, 0, 1})), nil
}
