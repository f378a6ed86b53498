package provider

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/internal/net/safedial"
)

const (
	requestTime    = 10 * time.Second
	pingAfter      = 5 * time.Second
	pingTime       = 3 * time.Second
	answerBytesMax = 64 << 10
	idleMax        = 64 // maximum number of idle connections
)

// NewClient returns an HTTP client for push services and webhooks. It allows only HTTPS and does not follow redirects.
func NewClient(dialer *safedial.Dialer) *http.Client {
	newTransport := func(dial func(ctx context.Context, network, address string) (net.Conn, error), proxy func(*http.Request) (*url.URL, error)) *http.Transport {
		return &http.Transport{
			DialContext: dial, Proxy: proxy, ForceAttemptHTTP2: true, TLSHandshakeTimeout: requestTime, MaxResponseHeaderBytes: answerBytesMax,
			MaxIdleConns: idleMax, IdleConnTimeout: time.Minute,
			// All requests to a service share one connection. Without pings, a dead connection would be used until TCP times out.
			HTTP2: &http.HTTP2Config{SendPingTimeout: pingAfter, PingTimeout: pingTime},
		}
	}
	return &http.Client{
		Transport:     &transport{direct: newTransport(dialer.DialContext, nil), proxied: newTransport(dialer.Dial, http.ProxyFromEnvironment)},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Timeout:       requestTime,
	}
}

// services returns the host names of well-known public push services. A name that begins with a dot matches all subdomains.
func services() []string {
	return []string{
		"fcm.googleapis.com", "oauth2.googleapis.com", "accounts.google.com", "jmt17.google.com", "android.googleapis.com",
		".push.services.mozilla.com", ".push.apple.com", ".notify.windows.com",
	}
}

func isService(host string) bool {
	host = strings.ToLower(host)
	return slices.ContainsFunc(services(), func(s string) bool { return host == s || s[0] == '.' && strings.HasSuffix(host, s) })
}

// transport sends requests for well-known push services through the operator's proxy, if there is one. It connects to all other
// hosts directly, because a proxy would resolve user-supplied names itself and could reach blocked addresses.
type transport struct{ direct, proxied *http.Transport }

// RoundTrip implements [http.RoundTripper].
func (t *transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if !strings.EqualFold(r.URL.Scheme, "https") {
		return nil, errors.New("push notifications and webhooks require an https URL")
	}
	if t.proxied.Proxy != nil && isService(r.URL.Hostname()) {
		if proxy, err := t.proxied.Proxy(r); err != nil {
			return nil, err
		} else if proxy != nil {
			return t.proxied.RoundTrip(r)
		}
	}
	return t.direct.RoundTrip(r)
}

// CloseIdleConnections closes the idle connections of both transports. [http.Client] calls it.
func (t *transport) CloseIdleConnections() {
	t.direct.CloseIdleConnections()
	t.proxied.CloseIdleConnections()
}
