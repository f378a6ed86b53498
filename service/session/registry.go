package session

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/trace"
	"github.com/chatnode/chatnode/wire"
)

// Registry is what the sessions of a node share: which of them serves a device,
// so that a newer connection replaces the older one, and what became of messages
// whose senders were told nothing certain.
type Registry struct {
	Files Files // set before the first session; nil where none are kept

	Previews Previews // nil if this node makes none; set before the first session

	Privacy Privacy // set before the first session

	Meter  Meter         // of the requests on sockets; replaced before the first session
	Tracer *trace.Tracer // nil for none; set before the first session

	mu       sync.Mutex // guards sessions and returns; taken alone
	sessions map[deviceKey]*Session
	returns  returns

	connections atomic.Uint64 // so far

	pool   sync.Pool // of *pending, for all sessions
	frames sync.Pool // of *Frame
	sends  sync.Pool // of *wire.SendRequest

	inDoubt inDoubt
	directs peerCache
}

type deviceKey struct {
	user   chat.UserID
	device chat.DeviceID
}

// NewRegistry makes an empty registry.
func NewRegistry() *Registry {
	return &Registry{
		Meter:    noMeter{},
		sessions: make(map[deviceKey]*Session), pool: sync.Pool{New: newPending}, frames: sync.Pool{New: newFrame},
		sends:   sync.Pool{New: func() any { return new(wire.SendRequest) }},
		inDoubt: inDoubt{of: make(map[sender][]*message)},
	}
}

// Len counts the sessions that have logged in.
func (r *Registry) Len() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.sessions)
}

// register gives the session that has to go, if there are two of a device: the one
// whose connection is older. That may be s: the hello of a connection that its
// client has given up long ago, and made another for, may come late.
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

// SignedIn appends the session of an account that each connection lives on. One by a token of others has only a user.
func (r *Registry) SignedIn(dst []user.SessionID) []user.SessionID {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.sessions {
		if s.login.User != "" {
			dst = append(dst, s.login)
		}
	}
	return dst
}

// SignOut closes the connections of a session that has ended.
func (r *Registry) SignOut(id user.SessionID, now time.Time) {
	r.mu.Lock()
	var ended []*Session
	for _, s := range r.sessions {
		if s.login == id {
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

// Clients that are all sent away come back at this pace, so that they do not delay everybody where they go.
const (
	endAllStep = 4 * time.Millisecond
	endAllMax  = 30 * time.Second
)

// EndAll ends all sessions that have logged in.
func (r *Registry) EndAll(code chat.Code, msg string, now time.Time) {
	r.mu.Lock()
	all := slices.Collect(maps.Values(r.sessions))
	r.mu.Unlock()
	for i, s := range all {
		s.End(code, msg, time.Duration(i)*endAllStep%endAllMax, now)
	}
}
