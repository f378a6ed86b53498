package provider

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"slices"
	"testing"
)

// watched is a guard whose name service and connections are the test's own. It tells what was dialed.
func watched(t *testing.T, allow []string, names map[string][]string) (*Guard, *[]string) {
	t.Helper()
	prefixes, err := ParseAllow(allow)
	if err != nil {
		t.Fatal(err)
	}
	var dialed []string
	g := NewGuard(prefixes)
	g.Resolve = func(_ context.Context, host string) (all []netip.Addr, err error) {
		for _, a := range names[host] {
			all = append(all, netip.MustParseAddr(a))
		}
		return all, nil
	}
	g.Dial = func(_ context.Context, _, address string) (net.Conn, error) {
		dialed = append(dialed, address)
		return nil, errors.New("no connection in this test")
	}
	return g, &dialed
}

func TestGuardRefusesWhatIsNotPublic(t *testing.T) {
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
			if _, err := g.DialContext(t.Context(), "tcp", net.JoinHostPort(host, "443")); !errors.Is(err, errClosed) || len(*dialed) > 0 {
				t.Errorf("%s at %s = %v, and dialed %v", host, address, err, *dialed)
			}
		}
	}
}

func TestGuardDialsWhatItHasLookedAt(t *testing.T) {
	names := map[string][]string{"push.example.org": {"10.0.0.1", "8.8.4.4", "2a00:1450::5"}, "inside.example.org": {"10.0.0.7"}}
	g, dialed := watched(t, []string{"10.0.0.7"}, names)
	_, _ = g.DialContext(t.Context(), "tcp", "push.example.org:443")
	_, _ = g.DialContext(t.Context(), "tcp", "inside.example.org:8443")
	if want := []string{"8.8.4.4:443", "[2a00:1450::5]:443", "10.0.0.7:8443"}; !slices.Equal(*dialed, want) {
		t.Errorf("dialed %v, want %v", *dialed, want)
	}
}

func TestParseAllow(t *testing.T) {
	for _, bad := range []string{"", "example.org", "10.0.0.0/33", "fe80::1%eth0", "10.0.0.1:443"} {
		if _, err := ParseAllow([]string{bad}); err == nil {
			t.Errorf("%q is taken", bad)
		}
	}
}

// trusting gives a client that reaches a server of the test.
func trusting(t *testing.T, s *httptest.Server) *http.Client {
	t.Helper()
	allow, err := ParseAllow([]string{"127.0.0.1"})
	if err != nil {
		t.Fatal(err)
	}
	return trust(t, NewGuard(allow), s)
}

func trust(t *testing.T, g *Guard, s *httptest.Server) *http.Client {
	t.Helper()
	c := g.Client()
	own := c.Transport.(*transport)
	own.direct.TLSClientConfig = s.Client().Transport.(*http.Transport).TLSClientConfig.Clone()
	own.proxied.TLSClientConfig = own.direct.TLSClientConfig.Clone()
	own.proxied.TLSClientConfig.ServerName = "example.com" // whose certificate the server has
	t.Cleanup(c.CloseIdleConnections)
	return c
}

// TestProxy: known services are called through the proxy, and hosts that users name never are.
func TestProxy(t *testing.T) {
	service := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { w.WriteHeader(http.StatusCreated) }))
	service.EnableHTTP2 = true
	service.StartTLS()
	defer service.Close()
	var asked []string
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked = append(asked, r.Method+" "+r.Host)
		up, err := net.Dial("tcp", service.Listener.Addr().String())
		if err != nil {
			t.Error(err)
			return
		}
		down, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			t.Error(err)
			return
		}
		_, _ = io.WriteString(down, "HTTP/1.1 200 OK\r\n\r\n") // the client may have gone, here and below
		go func() { _, _ = io.Copy(up, down); _ = up.Close() }()
		_, _ = io.Copy(down, up)
		_ = down.Close()
	}))
	defer proxy.Close()
	g, dialed := watched(t, nil, map[string][]string{"hook.example.org": {"10.0.0.1"}})
	g.Proxy = func(*http.Request) (*url.URL, error) { return url.Parse(proxy.URL) }
	refuse := g.Dial
	g.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		if address != proxy.Listener.Addr().String() {
			return refuse(ctx, network, address)
		}
		return new(net.Dialer).DialContext(ctx, network, address)
	}
	c := trust(t, g, service)
	for _, host := range []string{"web.push.apple.com", "db5.notify.windows.com", "jmt17.google.com"} {
		r, err := c.Post("https://"+host+"/1", "", nil)
		if err != nil {
			t.Fatal(err)
		}
		finish(r)
		if r.StatusCode != http.StatusCreated || r.ProtoMajor != 2 {
			t.Errorf("%s answered %s %s", host, r.Proto, r.Status)
		}
	}
	if r, err := c.Post("https://hook.example.org/", "", nil); !errors.Is(err, errClosed) {
		t.Errorf("a host that is not public gave %v, %v", r, err)
	}
	want := []string{"CONNECT web.push.apple.com:443", "CONNECT db5.notify.windows.com:443", "CONNECT jmt17.google.com:443"}
	if !slices.Equal(asked, want) || len(*dialed) != 0 {
		t.Errorf("the proxy was asked for %q, want %q", asked, want)
	}
}

func TestClientFollowsNobody(t *testing.T) {
	reached := false
	s := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if reached = reached || r.URL.Path == "/secret"; !reached {
			http.Redirect(w, r, "/secret", http.StatusTemporaryRedirect)
		}
	}))
	defer s.Close()
	c := trusting(t, s)
	r, err := c.Get(s.URL)
	if err != nil {
		t.Fatal(err)
	}
	finish(r)
	if r.StatusCode != http.StatusTemporaryRedirect || reached {
		t.Errorf("a redirect gave %s, and was followed: %v", r.Status, reached)
	}
	if r, err := c.Get("http" + s.URL[len("https"):]); err == nil {
		finish(r)
		t.Error("a request went without TLS")
	}
}
