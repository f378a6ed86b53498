package bench

import (
	"context"
	"crypto/ecdh"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// pushReceiver is a Web Push service on loopback. Like a real one, it does not decrypt notifications. It recognizes them by their
// Topic header, which stands for one user and one conversation.
type pushReceiver struct {
	server   http.Server
	serving  sync.WaitGroup
	endpoint string
	keys     map[string]string // of all subscriptions; the nodes still encrypt each notification with a new key of their own
	received atomic.Int64

	mu      sync.Mutex
	waiting map[string]awaitedPush // by topic
}

// awaitedPush is the oldest message in a conversation that an offline user has not been notified of. One notification covers all
// later messages too.
type awaitedPush struct {
	point *mixedPoint
	due   time.Duration
}

// startPushReceiver starts a receiver. Without a TLS configuration, it returns one that does not listen.
func startPushReceiver(cfg *tls.Config) (*pushReceiver, error) {
	s := &pushReceiver{waiting: make(map[string]awaitedPush)}
	if cfg == nil {
		return s, nil
	}
	key, err := ecdh.P256().GenerateKey(rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("push receiver: %w", err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("push receiver: %w", err)
	}
	encode := base64.RawURLEncoding.EncodeToString
	s.keys = map[string]string{"p256dh": encode(key.PublicKey().Bytes()), "auth": encode([]byte(rand.Text()[:16]))}
	s.endpoint, s.server.Handler, s.server.TLSConfig = "https://"+l.Addr().String(), s, cfg
	s.serving.Go(func() { _ = s.server.ServeTLS(l, "", "") }) // a failure shows as missing notifications
	return s, nil
}

func (s *pushReceiver) close() {
	_ = s.server.Close() // the results are already reported
	s.serving.Wait()
}

// subscribe registers a Web Push subscription for an offline user. Such a user never connects, so a token serves as well as a session.
func (s *pushReceiver) subscribe(ctx context.Context, web *http.Client, u *mixedUser) error {
	token, err := u.p.r.Target.Tokens(string(u.id))(ctx)
	if err != nil {
		return err
	}
	as := launch.Operator{HTTP: web, Token: token}
	subscription := map[string]any{"kind": "web", "endpoint": s.endpoint + "/" + string(u.id), "keys": s.keys}
	return as.Call(ctx, http.MethodPut, u.url+"/v1/devices/phone/push", subscription, nil)
}

// expect notes that u must be notified of a message. It derives the topic in the same way as the server.
func (s *pushReceiver) expect(u *mixedUser, conv chat.ConvID, due time.Duration) {
	sum := sha256.Sum256([]byte(string(u.id) + " " + string(conv)))
	topic := base64.RawURLEncoding.EncodeToString(sum[:24])
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, ok := s.waiting[topic]; !ok {
		s.waiting[topic] = awaitedPush{u.p, due}
	}
}

// forget drops the expectations of a finished measurement.
func (s *pushReceiver) forget() {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.waiting)
}

// missing returns the number of notifications that are expected but have not arrived.
func (s *pushReceiver) missing() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return int64(len(s.waiting))
}

// ServeHTTP accepts a notification.
func (s *pushReceiver) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if _, err := io.Copy(io.Discard, r.Body); err != nil {
		return
	}
	s.received.Add(1)
	topic := r.Header.Get("Topic")
	s.mu.Lock()
	awaited, ok := s.waiting[topic]
	delete(s.waiting, topic)
	s.mu.Unlock()
	if ok {
		awaited.point.record("push", awaited.due)
	}
	w.WriteHeader(http.StatusCreated)
}
