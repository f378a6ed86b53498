package safedial

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/net/http/httpproxy"
	"golang.org/x/net/idna"
)

// lookupTimeout limits the check of a host before its request goes to a proxy. A firewall may drop all DNS queries.
const lookupTimeout = 5 * time.Second

// ProxyError means that a proxy has refused a request.
type ProxyError struct {
	Proxy  string // its host and port, without credentials
	Status int
}

// Error implements [error].
func (e *ProxyError) Error() string {
	return fmt.Sprintf("the proxy %s responded with %d %s; check HTTPS_PROXY, HTTP_PROXY and NO_PROXY", e.Proxy, e.Status, http.StatusText(e.Status))
}

// ProxyTransport honors HTTPS_PROXY, HTTP_PROXY and NO_PROXY. The proxy may have any address, because the operator chose it.
//
// A proxy resolves names itself, so the protection is weaker than that of [Dialer.DialContext]: if a public-looking name has a private
// address only for the proxy, then only the proxy can refuse it.
type ProxyTransport struct {
	dialer          *Dialer
	direct, proxied *http.Transport
	unanswered      atomic.Value // the last host whose lookup timed out, so that not every request for it waits
}

// NewProxyTransport returns a transport that takes its other settings from base.
func NewProxyTransport(d *Dialer, base *http.Transport) (*ProxyTransport, error) {
	env := httpproxy.FromEnvironment()
	if err := errors.Join(checkProxyURL("HTTPS_PROXY", env.HTTPSProxy), checkProxyURL("HTTP_PROXY", env.HTTPProxy)); err != nil {
		return nil, err
	}
	t, proxyFor := &ProxyTransport{dialer: d, direct: base.Clone(), proxied: base.Clone()}, env.ProxyFunc()
	t.direct.DialContext, t.proxied.DialContext = d.DialContext, d.Dial
	t.proxied.Proxy = func(r *http.Request) (*url.URL, error) { return proxyFor(r.URL) }
	t.proxied.OnProxyConnectResponse = func(_ context.Context, proxy *url.URL, _ *http.Request, resp *http.Response) error {
		if resp.StatusCode != http.StatusOK {
			return &ProxyError{proxy.Host, resp.StatusCode}
		}
		return nil
	}
	return t, nil
}

// checkProxyURL rejects a value that package httpproxy would ignore, or in which it would mistake the credentials for the host.
func checkProxyURL(variable, value string) error {
	if value == "" {
		return nil
	}
	if !strings.Contains(value, "://") {
		value = "http://" + value
	}
	if u, err := url.Parse(value); err != nil || u.Hostname() == "" || strings.Contains(u.Path+u.RawQuery+u.Fragment, "@") {
		return fmt.Errorf("%s is not a URL such as http://user:password@proxy.example.org:3128 (special characters in a password must be percent-encoded)", variable)
	}
	return nil
}

// RoundTrip implements [http.RoundTripper] for requests without a body.
func (t *ProxyTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	proxy, err := t.proxied.Proxy(r)
	switch {
	case err != nil:
		return nil, err
	case proxy == nil:
		return t.direct.RoundTrip(r)
	case !t.allows(r.Context(), r.URL.Hostname()):
		return nil, ErrBlocked
	}
	resp, err := t.proxied.RoundTrip(r)
	if err == nil && resp.StatusCode == http.StatusProxyAuthRequired { // plain HTTP has no CONNECT request
		resp.Body.Close()
		return nil, &ProxyError{proxy.Host, resp.StatusCode}
	}
	return resp, err
}

// localName matches the names that cannot be public, and spellings of IPv4 addresses such as 127.1.
var localName = regexp.MustCompile(`^[^.]*$|\.(localhost|localdomain|local|internal|intranet|lan|corp|home|arpa|svc|\d[^.]*)$`)

// allows reports whether a proxy may be asked for a host. The proxy could choose any of the host's addresses.
func (t *ProxyTransport) allows(ctx context.Context, host string) bool {
	if a, err := netip.ParseAddr(host); err == nil {
		return t.dialer.allows(a)
	}
	if ascii, err := idna.Lookup.ToASCII(host); err == nil { // as package http does
		host = ascii
	}
	if t.unanswered.Load() != host {
		lookup, cancel := context.WithTimeout(ctx, lookupTimeout)
		defer cancel()
		if resolved, _ := t.dialer.Resolve(lookup, host); len(resolved) > 0 {
			return !slices.ContainsFunc(resolved, func(a netip.Addr) bool { return !t.dialer.allows(a) })
		}
		if deadline, _ := lookup.Deadline(); ctx.Err() == nil && time.Until(deadline) <= 0 {
			t.unanswered.Store(host)
		}
	}
	return !localName.MatchString(strings.ToLower(strings.TrimRight(host, ".")))
}

// CloseIdleConnections is called by [http.Client.CloseIdleConnections].
func (t *ProxyTransport) CloseIdleConnections() {
	t.direct.CloseIdleConnections()
	t.proxied.CloseIdleConnections()
}
