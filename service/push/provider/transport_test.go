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

	"github.com/chatnode/chatnode/internal/net/safedial"
)

// trusting gives a client that reaches a server of the test.
func trusting(t *testing.T, s *httptest.Server) *http.Client {
	t.Helper()
	dialer, err := safedial.New("push.allow", []string{"127.0.0.1"})
	if err != nil {
		t.Fatal(err)
	}
	return trust(t, dialer, s)
}

func trust(t *testing.T, dialer *safedial.Dialer, s *httptest.Server) *http.Client {
	t.Helper()
	c := NewClient(dialer)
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
	g := &safedial.Dialer{Resolve: func(context.Context, string) ([]netip.Addr, error) {
		return []netip.Addr{netip.MustParseAddr("10.0.0.1")}, nil
	}}
	g.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		if address != proxy.Listener.Addr().String() {
			t.Errorf("dialed %s instead of the proxy", address)
			return nil, errors.New("no connection in this test")
		}
		return new(net.Dialer).DialContext(ctx, network, address)
	}
	c := trust(t, g, service)
	c.Transport.(*transport).proxied.Proxy = func(*http.Request) (*url.URL, error) { return url.Parse(proxy.URL) }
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
	if r, err := c.Post("https://hook.example.org/", "", nil); !errors.Is(err, safedial.ErrBlocked) {
		t.Errorf("a host that is not public gave %v, %v", r, err)
	}
	want := []string{"CONNECT web.push.apple.com:443", "CONNECT db5.notify.windows.com:443", "CONNECT jmt17.google.com:443"}
	if !slices.Equal(asked, want) {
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
