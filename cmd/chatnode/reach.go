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

// Limits of looking for a node.
const (
	lookTimeout      = 5 * time.Second // one question
	lookPauseFirst   = 50 * time.Millisecond
	lookPauseLongest = time.Second
)

// sight is what the first question to an address brings.
type sight struct {
	base string    // as asked, or where it sent us on the same host
	time time.Time // the service's, zero when nothing answered
	err  error     // why nothing answered
}

// reach finds what is at a base URL, and whether it speaks HTTPS there.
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

// await is reach for who comes to a node that starts: it asks until something answers, or
// ctx ends.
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

// look asks what is at a base URL, without a token.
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
	if resp.StatusCode == http.StatusBadRequest { // what a port of HTTPS says to HTTP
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

// isDial reports whether nobody took the connection, whatever was to be spoken on it.
func isDial(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "dial"
}

// distrusted reports whether the node showed a certificate that does not hold here.
func distrusted(err error) bool {
	_, ok := errors.AsType[*tls.CertificateVerificationError](err)
	return ok
}

// now is the service's time where it is known: a token that was made by a wrong clock would
// not hold.
func (s *sight) now() time.Time {
	if s.time.IsZero() {
		return time.Now()
	}
	return s.time
}

// silent says that there is no answer, and what to look at.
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

// noteAfter is how long a person sees nothing happen.
const noteAfter = 2 * time.Second

// patiently does what may take long, and says then that it is still at it.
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

// readRunFile says where the node that runs on a data directory is reached.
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
