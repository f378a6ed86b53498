package session

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/wire"
)

// Registry is the table of a node's connections. It tracks the session of each device, so that a new connection replaces the old one.
type Registry struct {
	mu       sync.Mutex // guards sessions and returns; never held together with another lock
	sessions map[deviceKey]*Session
	returns  returns

	connections atomic.Uint64              // the number of connections since the node started
	secret      atomic.Pointer[auth.HS256] // see [Registry.UseSecret]
}

type deviceKey struct {
	user   chat.UserID
	device chat.DeviceID
}

// NewRegistry returns an empty Registry.
func NewRegistry() *Registry {
	return &Registry{sessions: make(map[deviceKey]*Session)}
}

// Len returns the number of authenticated sessions.
func (r *Registry) Len() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.sessions)
}

// register records s as the session of a device. If the device already has a session, register returns whichever session has the older
// connection, and the caller must end that session. The returned session can be s itself, because the hello of an abandoned connection can
// arrive after the client has reconnected.
func (r *Registry) register(k deviceKey, s *Session) (replaced *Session) {
	r.mu.Lock()
	defer r.mu.Unlock()
	other := r.sessions[k]
	if other != nil && other.connection > s.connection {
		return s
	}
	r.sessions[k] = s
	return other
}

func (r *Registry) unregister(k deviceKey, s *Session) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.sessions[k] == s {
		delete(r.sessions, k)
	}
}

// SignedIn appends the credential of each connection to dst. For a connection with an externally issued token, the session ID has only
// the user set.
func (r *Registry) SignedIn(dst []*user.Login) []*user.Login {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.sessions {
		if s.login.User != "" {
			dst = append(dst, &s.login)
		}
	}
	return dst
}

// SignOut closes all connections of an account session that has been revoked.
func (r *Registry) SignOut(id user.SessionID, now time.Time) {
	r.mu.Lock()
	var ended []*Session
	for _, s := range r.sessions {
		if s.login.SessionID == id {
			ended = append(ended, s)
		}
	}
	r.mu.Unlock()
	msg := "this session is no longer valid; sign in again"
	if id.Epoch == 0 {
		msg = "this account has been disabled or deleted"
	}
	for _, s := range ended {
		s.presence.member.Set(wire.StateOffline)
		s.End(chat.Unauthenticated, msg, 0, now)
	}
}

// Reconnect closes a connection whose user has been converted to or from a guest, so that the client connects again with its new rights.
func (r *Registry) Reconnect(login *user.Login, now time.Time) {
	var found *Session
	r.mu.Lock()
	for _, s := range r.sessions {
		if &s.login == login {
			found = s
		}
	}
	r.mu.Unlock()
	if found != nil {
		found.End(chat.Unavailable, "the rights of this connection have changed; connect again", 0, now)
	}
}

// When all clients are disconnected together, their reconnects are staggered so that they do not overload the other nodes. The reconnects
// are endAllStep apart, and are spread over at most endAllMax.
const (
	endAllStep = 4 * time.Millisecond
	endAllMax  = time.Second
)

// UseSecret ends the sessions whose tokens the given auth secrets no longer accept, and any such session that begins later.
func (r *Registry) UseSecret(secret *auth.HS256, now time.Time) {
	r.secret.Store(secret)
	ended := 0
	for _, s := range r.all() {
		if s.endIfWithdrawn(time.Duration(ended)*endAllStep%endAllMax, now) {
			ended++
		}
	}
}

func (r *Registry) all() []*Session {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Collect(maps.Values(r.sessions))
}

// EndAll ends all authenticated sessions.
func (r *Registry) EndAll(code chat.Code, msg string, now time.Time) {
	for i, s := range r.all() {
		s.End(code, msg, time.Duration(i)*endAllStep%endAllMax, now)
	}
}
