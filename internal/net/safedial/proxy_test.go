package safedial

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// insideDNS knows only names with a private address.
func insideDNS(_ context.Context, host string) ([]netip.Addr, error) {
	if strings.HasPrefix(host, "inside.") {
		return []netip.Addr{netip.MustParseAddr("127.0.0.1")}, nil
	}
	return nil, errors.New("no such host")
}

func TestProxyTransport(t *testing.T) {
	origin := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if to := r.FormValue("to"); to != "" {
			http.Redirect(w, r, to, http.StatusFound)
		}
	}))
	defer origin.Close()
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Proxy-Authorization") == "" || r.URL.Hostname() != "example.com" {
			w.WriteHeader(http.StatusProxyAuthRequired)
		} else if r.Method == http.MethodConnect {
			server, _ := net.Dial("tcp", origin.Listener.Addr().String())
			client, _, _ := http.NewResponseController(w).Hijack()
			io.WriteString(client, "HTTP/1.1 200 OK\r\n\r\n")
			go func() { io.Copy(server, client); server.Close() }()
			io.Copy(client, server)
			client.Close()
		}
	}))
	defer proxy.Close()
	address := proxy.Listener.Addr().String()
	t.Setenv("HTTPS_PROXY", "http://ann:secret@"+address)
	t.Setenv("HTTP_PROXY", "ann:secret@"+address)
	t.Setenv("NO_PROXY", "direct.test")
	d := &Dialer{Resolve: insideDNS, Dial: func(_ context.Context, network, to string) (net.Conn, error) {
		if to != address {
			return nil, errors.New("not the proxy")
		}
		return net.Dial(network, to)
	}}
	transport, err := NewProxyTransport(d, origin.Client().Transport.(*http.Transport))
	if err != nil {
		t.Fatal(err)
	}
	defer transport.CloseIdleConnections()
	refused, blocked := "the proxy "+address+" responded with 407", ErrBlocked.Error()
	for link, want := range map[string]string{
		"https://example.com": "200 OK", "http://example.com": "200 OK", "https://other.test": refused, "http://other.test": refused,
		"https://direct.test": "no such host", "https://inside.direct.test": blocked, "https://inside.test": blocked, proxy.URL: blocked,
		"https://example.com?to=http://inside.test": blocked, "https://example.com?to=" + origin.URL: blocked,
	} {
		var got string
		if resp, err := (&http.Client{Transport: transport}).Get(link); err != nil {
			got = err.Error()
		} else {
			got = resp.Status
			resp.Body.Close()
		}
		if !strings.Contains(got, want) || strings.Contains(got, "secret") {
			t.Errorf("%s: got %q, want %q", link, got, want)
		}
	}
	for _, host := range []string{"10.0.0.1", "fd00::1", "127.1", "0x7f.0x1", "2130706433", "１２７.０.０.１", "wiki", "a.LOCALHOST.", "db.internal"} {
		if transport.allows(t.Context(), host) {
			t.Errorf("%s is allowed", host)
		}
	}
}

func TestMalformedProxyIsRejected(t *testing.T) {
	for _, value := range []string{"http://ann:secret#@proxy.test", "secret:1/2@proxy.test", "http://ann:secret%@proxy.test", "http://"} {
		t.Setenv("HTTPS_PROXY", value)
		if _, err := NewProxyTransport(new(Dialer), new(http.Transport)); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", value, err)
		}
	}
}

func TestSilentDNSDelaysOneRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		transport := &ProxyTransport{dialer: &Dialer{Resolve: func(ctx context.Context, _ string) ([]netip.Addr, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		}}}
		start := time.Now()
		for range 3 {
			if ok := transport.allows(t.Context(), "files.test"); !ok || time.Since(start) != lookupTimeout {
				t.Errorf("got %v after %v", ok, time.Since(start))
			}
		}
	})
}
