package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/node"
)

// Timeout and backoff for probing a node.
const (
	lookTimeout      = 5 * time.Second // for one probe
	lookPauseFirst   = 50 * time.Millisecond
	lookPauseLongest = time.Second
)

// sight is the result of probing whether a node responds at an address.
type sight struct {
	base string    // the probed URL, or its HTTPS redirect on the same host
	time time.Time // the server's clock; zero if there was no response
	err  error     // why the probe failed
}

// reach probes a base URL. If the server accepts the connection but plain HTTP fails, it tries HTTPS.
func reach(ctx context.Context, base string) sight {
	plain := look(ctx, base)
	rest, isPlain := strings.CutPrefix(base, "http://")
	if plain.err == nil || !isPlain || isDial(plain.err) {
		return plain
	}
	over := look(ctx, "https://"+rest)
	if over.err == nil || distrusted(over.err) {
		return over
	}
	return plain
}

// await is like reach, but retries while the connection cannot be established, until ctx ends. It is for nodes that may
// still be starting.
func await(ctx context.Context, base string) (sight, error) {
	pause := lookPauseFirst
	for {
		s := reach(ctx, base)
		switch {
		case s.err == nil:
			return s, nil
		case distrusted(s.err), errors.Is(s.err, http.ErrSchemeMismatch):
			return s, silent(s.base, s.err)
		case !isDial(s.err):
			return s, nil
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return s, silent(s.base, s.err)
		}
		pause = min(2*pause, lookPauseLongest)
	}
}

// look sends one unauthenticated request to /healthz.
func look(ctx context.Context, base string) sight {
	s := sight{base: base}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, base+"/healthz", nil)
	if err != nil {
		s.err = err
		return s
	}
	resp, err := lookClient.Do(req)
	if err != nil {
		s.err = err
		return s
	}
	_ = resp.Body.Close()
	if resp.StatusCode == http.StatusBadRequest { // an HTTPS port responds to plain HTTP with 400
		s.err = errors.New(resp.Status)
		return s
	}
	s.time, _ = http.ParseTime(resp.Header.Get("Date"))
	if to, err := resp.Location(); err == nil && to.Scheme == "https" && to.Hostname() == req.URL.Hostname() {
		s.base = strings.TrimSuffix((&url.URL{Scheme: to.Scheme, Host: to.Host, Path: to.Path}).String(), "/healthz")
	}
	return s
}

var lookClient = &http.Client{
	Timeout:       lookTimeout,
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// isDial reports whether err is a failure to establish the TCP connection.
func isDial(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "dial"
}

// distrusted reports whether err is a failure to verify the server's certificate.
func distrusted(err error) bool {
	_, ok := errors.AsType[*tls.CertificateVerificationError](err)
	return ok
}

// now returns the server's time if it is known, or else the local time. The server would reject a token signed with a
// skewed clock.
func (s *sight) now() time.Time {
	if s.time.IsZero() {
		return time.Now()
	}
	return s.time
}

// silent converts a connection failure into an error that tells the user what to check.
func silent(base string, err error) error {
	msg := "cannot reach the node at " + base + " (check that it is running and that this is its client address)"
	if rest, ok := strings.CutPrefix(base, "https://"); ok && errors.Is(err, http.ErrSchemeMismatch) {
		return chat.Plain("ask", chat.Invalid, "the server at "+rest+" does not use TLS: use http://"+rest, err)
	}
	if distrusted(err) {
		msg = "the certificate of " + base + " is not trusted (for a private CA, set SSL_CERT_FILE)"
	}
	return humanize.New("ask", chat.Unavailable, msg, err)
}

// noteAfter is how long an operation may run before the user is told that it is still in progress.
const noteAfter = 2 * time.Second

// patiently calls the function `do`, and prints the text `note` to standard error if the call takes longer than
// noteAfter.
func (a *app) patiently(do func() error, note string) error {
	done := make(chan error, 1)
	go func() { done <- do() }()
	select {
	case err := <-done:
		return err
	case <-time.After(noteAfter):
		fmt.Fprintln(a.stderr, "chatnode: "+humanize.Printable(note))
		return <-done
	}
}

// readRunFile returns the addresses of the node that is running in a data directory.
func readRunFile(dir string) (node.Running, error) {
	var r node.Running
	b, err := os.ReadFile(filepath.Join(dir, node.RunFile))
	if errors.Is(err, os.ErrNotExist) {
		return r, fmt.Errorf("no node is running in data directory %s (%s not found)", dir, node.RunFile)
	}
	if err != nil {
		return r, err
	}
	if err := json.Unmarshal(b, &r); err != nil {
		return r, fmt.Errorf("%s: %w", node.RunFile, err)
	}
	return r, nil
}
