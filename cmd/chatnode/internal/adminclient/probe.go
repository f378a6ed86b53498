package adminclient

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/jsonapi"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

var (
	probeBackoff = backoff.Policy{Min: 50 * time.Millisecond, Max: time.Second}
	probeClient  = &http.Client{
		Transport:     transport,
		Timeout:       5 * time.Second,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
)

// Endpoint is the result of probing an address. It is usable even if the probe failed.
type Endpoint struct {
	Base  string       // the probed URL, or its HTTPS equivalent on the same host
	clock *serverClock // nil if the server's time is unknown
}

// Probe sends one unauthenticated request to /healthz.
func Probe(ctx context.Context, base string) (Endpoint, error) {
	e := Endpoint{Base: base}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, base+"/healthz", nil)
	if err != nil {
		return e, unreachable(base, err)
	}
	resp, err := probeClient.Do(req)
	if err != nil {
		return e, unreachable(base, err)
	}
	_ = resp.Body.Close()
	if resp.StatusCode == http.StatusBadRequest { // an HTTPS port responds to plain HTTP with 400
		return e, unreachable(base, errors.New(resp.Status))
	}
	if date, err := http.ParseTime(resp.Header.Get("Date")); err == nil {
		e.clock = newServerClock(date)
	}
	if to, err := resp.Location(); err == nil && to.Scheme == "https" && to.Hostname() == req.URL.Hostname() {
		e.Base = strings.TrimSuffix((&url.URL{Scheme: to.Scheme, Host: to.Host, Path: to.Path}).String(), "/healthz")
	}
	return e, nil
}

// Find is like [Probe], but tries HTTPS if the server accepts the connection and plain HTTP fails.
func Find(ctx context.Context, base string) (Endpoint, error) {
	e, err := Probe(ctx, base)
	if host, plain := strings.CutPrefix(base, "http://"); plain && err != nil && !dialFailed(err) {
		if secure, err := Probe(ctx, "https://"+host); err == nil || untrusted(err) {
			return secure, err
		}
	}
	return e, err
}

// Await is like [Find], but retries while the connection cannot be established, until ctx ends. It is for nodes that may still be starting.
// Once a connection is established, only a TLS mismatch is an error, because the caller's own request can be retried.
func Await(ctx context.Context, base string) (Endpoint, error) {
	for failures := 1; ; failures++ {
		e, err := Find(ctx, base)
		switch {
		case untrusted(err), jsonapi.LacksTLS(err):
			return e, err
		case !dialFailed(err):
			return e, nil
		case !mono.Sleep(ctx, probeBackoff.Delay(failures)):
			return e, err
		}
	}
}

// dialFailed reports whether err is a failure to establish the TCP connection.
func dialFailed(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "dial"
}

// untrusted reports whether err is a failure to verify the server's certificate.
func untrusted(err error) bool {
	_, ok := errors.AsType[*tls.CertificateVerificationError](err)
	return ok
}

// unreachable converts a connection failure into an error that tells the user what to check.
func unreachable(base string, err error) error {
	msg := "cannot reach the node at " + base + " (check that it is running and that this is its client address)"
	if jsonapi.LacksTLS(err) {
		return jsonapi.NoTLSError("request", chat.Invalid, base, err)
	}
	if untrusted(err) {
		msg = "the certificate of " + base + " is not trusted (for a private CA, set SSL_CERT_FILE)"
	}
	return humanize.New("request", chat.Unavailable, msg, err)
}
