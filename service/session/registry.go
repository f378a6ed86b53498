package session

import (
	"sync"
	"sync/atomic"

	"github.com/chatnode/chatnode/chat"
)

// Registry is the table of a node's WebSocket connections. It tracks the session of each device, so that a new connection replaces the old one.
type Registry struct {
	mu       sync.Mutex // guards sessions and returns; never held together with another lock
	sessions map[deviceKey]*Session
	returns  returns

	connections atomic.Uint64 // the number of connections since the node started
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

func (r *Registry) has(k deviceKey) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.sessions[k] != nil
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
