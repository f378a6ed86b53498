package safedial

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// watched returns a dialer that resolves the given names and never connects. It records the addresses that were dialed.
func watched(t *testing.T, allow []string, names map[string][]string) (*Dialer, *[]string) {
	t.Helper()
	g, err := New("example.allow", allow)
	if err != nil {
		t.Fatal(err)
	}
	var dialed []string
	var mu sync.Mutex
	g.Resolve = func(_ context.Context, host string) (all []netip.Addr, err error) {
		for _, a := range names[host] {
			all = append(all, netip.MustParseAddr(a))
		}
		return all, nil
	}
	g.Dial = func(_ context.Context, _, address string) (net.Conn, error) {
		mu.Lock()
		defer mu.Unlock()
		dialed = append(dialed, address)
		return nil, errors.New("no connection in this test")
	}
	return g, &dialed
}

func TestNonPublicAddressesAreBlocked(t *testing.T) {
	closed := []string{
		"127.0.0.1", "127.8.9.1", "::1", "0.0.0.0", "::", "10.1.2.3", "172.16.0.1", "172.31.255.255", "192.168.1.1",
		"169.254.169.254", "fe80::1", "fd00::1", "fec0::1",
		"::ffff:127.0.0.1", "::ffff:10.0.0.1", "::ffff:169.254.169.254", "::127.0.0.1", "64:ff9b::7f00:1", "64:ff9b::a9fe:a9fe",
		"::ffff:0:7f00:1", "4000::1", "2002:7f00:1::", "2001:0:7f00:1::",
		"100.64.0.1", "192.0.0.8", "198.18.0.1", "203.0.113.7", "224.0.0.1", "ff02::1", "255.255.255.255", "240.0.0.1", "2001:db8::1",
	}
	for _, address := range closed {
		g, dialed := watched(t, nil, map[string][]string{"evil.example.org": {address}})
		for _, host := range []string{"evil.example.org", address} {
			if _, err := g.DialContext(t.Context(), "tcp", net.JoinHostPort(host, "443")); !errors.Is(err, ErrBlocked) || len(*dialed) > 0 {
				t.Errorf("%s at %s = %v, and dialed %v", host, address, err, *dialed)
			}
		}
	}
}

func TestOnlyCheckedAddressesAreDialed(t *testing.T) {
	names := map[string][]string{"push.example.org": {"10.0.0.1", "8.8.4.4", "2a00:1450::5"}, "inside.example.org": {"10.0.0.7"}}
	g, dialed := watched(t, []string{"10.0.0.7"}, names)
	_, _ = g.DialContext(t.Context(), "tcp", "push.example.org:443")
	_, _ = g.DialContext(t.Context(), "tcp", "inside.example.org:8443")
	if want := []string{"8.8.4.4:443", "[2a00:1450::5]:443", "10.0.0.7:8443"}; !slices.Equal(*dialed, want) {
		t.Errorf("dialed %v, want %v", *dialed, want)
	}
}

func TestParseNetworks(t *testing.T) {
	for _, bad := range []string{"", "example.org", "10.0.0.0/33", "fe80::1%eth0", "10.0.0.1:443"} {
		if _, err := ParseNetworks([]string{bad}); err == nil {
			t.Errorf("%q was accepted", bad)
		}
	}
}

func TestErrorNamesTheCallersSetting(t *testing.T) {
	d, _ := watched(t, nil, nil)
	if _, err := d.DialContext(t.Context(), "tcp", "127.0.0.1:443"); err == nil || !strings.Contains(err.Error(), "example.allow") {
		t.Errorf("got %v, want an error that names example.allow", err)
	}
}

func TestSilentAddressesDoNotUseUpTheTimeout(t *testing.T) {
	for name, addresses := range map[string][]string{
		"same family":   {"10.0.0.1", "10.0.0.9"},
		"no IPv6 route": {"fd00::1", "fd00::2", "fd00::3", "10.0.0.9"},
	} {
		synctest.Test(t, func(t *testing.T) {
			d, _ := watched(t, []string{"10.0.0.0/8", "fd00::/8"}, map[string][]string{"example.org": addresses})
			d.Dial = func(ctx context.Context, _, address string) (net.Conn, error) {
				if address == "10.0.0.9:443" {
					conn, _ := net.Pipe()
					return conn, nil
				}
				<-ctx.Done()
				return nil, ctx.Err()
			}
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			defer cancel()
			start := time.Now()
			if _, err := d.DialContext(ctx, "tcp", "example.org:443"); err != nil || time.Since(start) != attemptDelay {
				t.Errorf("%s: got %v after %v, want a connection after %v", name, err, time.Since(start), attemptDelay)
			}
		})
	}
}
