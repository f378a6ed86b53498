package pushtest

import (
	"crypto/ecdh"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/service/push"
)

// Server is a fake push service on loopback.
type Server struct {
	*httptest.Server

	mu       sync.Mutex // guards the fields below
	browsers map[string]*browser
	hooks    map[string]string // webhook secrets, by path
	apps     apps
	journal  []Delivery
	refusal  *Refusal
	changed  chan struct{} // closed when the next request arrives
}

// Delivery is a request that the server received.
type Delivery struct {
	Path    string // the subscription's path or device token
	Notice  push.Notice
	Payload []byte
	Header  http.Header
	Status  int // the status that the server returned
}

// Refusal is the response that the server returns while it simulates a failure.
type Refusal struct {
	Status     int
	RetryAfter string
	Body       string
}

type browser struct {
	key  *ecdh.PrivateKey
	auth []byte
	gone bool
}

// New starts a server that uses HTTP/2 and a self-signed certificate.
func New(tb testing.TB) *Server {
	tb.Helper()
	s := &Server{browsers: make(map[string]*browser), hooks: make(map[string]string), changed: make(chan struct{})}
	s.apps = apps{gone: make(map[string]bool), throttled: make(map[string]bool)}
	s.Server = httptest.NewUnstartedServer(http.HandlerFunc(s.take))
	s.EnableHTTP2 = true
	s.StartTLS()
	tb.Cleanup(s.Close)
	return s
}

// CertFile writes the server's certificate to a file and returns its path, for processes that must trust the server.
func (s *Server) CertFile(tb testing.TB) string {
	tb.Helper()
	file := filepath.Join(tb.TempDir(), "push.pem")
	if err := os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw}), 0o600); err != nil {
		tb.Fatal(err)
	}
	return file
}

// Subscribe creates a browser subscription for the given VAPID public key.
func (s *Server) Subscribe(tb testing.TB, name, vapid string) push.Target {
	tb.Helper()
	key, err := ecdh.P256().GenerateKey(rand.Reader)
	if err != nil {
		tb.Fatal(err)
	}
	auth := make([]byte, keyBytes)
	_, _ = rand.Read(auth) // never fails
	s.mu.Lock()
	defer s.mu.Unlock()
	s.browsers["/"+name] = &browser{key: key, auth: auth}
	text := base64.RawURLEncoding.EncodeToString
	return push.Target{
		Kind: push.Web, Endpoint: s.URL + "/" + name, Keys: push.Keys{P256DH: text(key.PublicKey().Bytes()), Auth: text(auth)},
		Key: vapid, Site: "https://chat.example.org",
	}
}

// Hook creates a webhook subscription whose endpoint verifies request signatures.
func (s *Server) Hook(name, secret string) push.Target {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hooks["/"+name] = secret
	return push.Target{Kind: push.Hook, Endpoint: s.URL + "/" + name, Secret: secret}
}

// Unsubscribe cancels a browser subscription.
func (s *Server) Unsubscribe(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.browsers["/"+name].gone = true
}

// Fail makes the server reject all requests with the response r. A nil r ends the failure.
func (s *Server) Fail(r *Refusal) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refusal = r
}

// Journal returns all requests received so far.
func (s *Server) Journal() []Delivery {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.journal)
}

// Await waits for a request for which the predicate `is` returns true, and returns the first such request.
func (s *Server) Await(tb testing.TB, what string, is func(Delivery) bool) Delivery {
	tb.Helper()
	for {
		s.mu.Lock()
		at, changed := slices.IndexFunc(s.journal, is), s.changed
		if at >= 0 {
			defer s.mu.Unlock()
			return s.journal[at]
		}
		s.mu.Unlock()
		select {
		case <-changed:
		case <-tb.Context().Done():
			tb.Fatalf("no push notification arrived: %s", what)
		}
	}
}

func (s *Server) take(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	d := Delivery{Path: r.URL.Path, Header: r.Header.Clone()}
	d.Status, err = s.answer(&d, r, body)
	if s.refusal != nil && s.refusal.RetryAfter != "" {
		w.Header().Set("Retry-After", s.refusal.RetryAfter)
	}
	w.WriteHeader(d.Status)
	if err != nil {
		_, _ = fmt.Fprintln(w, err) // the client may have disconnected
	}
	s.journal = append(s.journal, d)
	close(s.changed)
	s.changed = make(chan struct{})
}

// answer validates a request as the real push services do.
func (s *Server) answer(d *Delivery, r *http.Request, body []byte) (int, error) {
	b := s.browsers[d.Path]
	secret, hook := s.hooks[d.Path]
	switch {
	case s.refusal != nil:
		return s.refusal.Status, answer(s.refusal.Body)
	case d.Path == loginPath:
		return s.apps.login(body)
	case d.Path == fcmPath:
		return s.apps.fcm(d, r, body)
	case strings.HasPrefix(d.Path, applePath):
		return s.apps.apns(d, r, body)
	case hook:
		if err := checkSignature(secret, r.Header.Get("Chatnode-Signature"), body); err != nil {
			return http.StatusForbidden, err
		}
		d.Payload = body
		return http.StatusNoContent, nil
	case b == nil, r.Method != http.MethodPost:
		return http.StatusNotFound, nil
	case b.gone:
		return http.StatusGone, nil
	case s.apps.throttled[d.Path[1:]]:
		return throttle(push.Web)
	case base64.RawURLEncoding.EncodedLen(len(body))+bridgeEnvelope > bridgeBytesMax:
		return http.StatusRequestEntityTooLarge, nil
	case r.Header.Get("TTL") == "" || r.Header.Get("Content-Encoding") != "aes128gcm" || len(r.Header.Get("Topic")) > 32:
		return http.StatusBadRequest, fmt.Errorf("malformed headers %v", r.Header)
	}
	if err := checkVAPID(s.URL, r.Header.Get("Authorization")); err != nil {
		return http.StatusForbidden, err
	}
	var err error
	if d.Payload, err = Decrypt(b.key, b.auth, body); err == nil {
		err = json.Unmarshal(d.Payload, &d.Notice)
	}
	if err != nil {
		return http.StatusBadRequest, err
	}
	return http.StatusCreated, nil
}
