package subscription

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/wire"
)

// Connection is a session or stream that a [Registry] can close.
type Connection interface {
	// End sends the queued output and the reason, and then closes the connection.
	End(code chat.Code, msg string, retryAfter time.Duration, now time.Time)
}

// Credential is the entry of one connection in a [Registry].
type Credential struct {
	conn   Connection
	member *presence.Member
	login  user.Login // the account session, or only the user if the token has no session; only Confirmed changes once registered
	signer string     // the [auth.Principal.Signer] of the latest token; guarded by the registry's lock
}

// Registry is the table of a node's authenticated connections. It closes those whose credentials are revoked.
type Registry struct {
	mu          sync.Mutex // guards the following fields; never held together with another lock
	credentials map[*user.Login]*Credential
	secret      *auth.HS256 // see [Registry.UseSecret]
}

// NewRegistry returns an empty Registry.
func NewRegistry() *Registry {
	return &Registry{credentials: make(map[*user.Login]*Credential)}
}

// Len returns the number of connections.
func (r *Registry) Len() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.credentials)
}

// sessionMax is a duration longer than any connection lasts.
const sessionMax = 100 * 365 * 24 * time.Hour

// ExpiredMessage is the reason for closing a connection whose token has expired.
const ExpiredMessage = "the token has expired; reconnect with a new token"

// OutlastsToken reports whether a connection lasts until [Registry.SignOut], regardless of its token's expiry.
func OutlastsToken(who *auth.Principal) bool {
	return who.Epoch != 0 && !who.IsApp() && !who.Restricted
}

// Expiry returns when a connection expires that is opened at the cluster time `now`.
func Expiry(who *auth.Principal, now time.Time) time.Time {
	if OutlastsToken(who) {
		return now.Add(sessionMax)
	}
	return who.Expires
}

// Add registers a connection, whose presence `member` publishes; that may be nil. The secret may have been replaced since the token was
// verified, so the caller must call [Registry.UseSigner] next, and [Registry.Remove] in the end.
func (r *Registry) Add(conn Connection, who *auth.Principal, member *presence.Member) *Credential {
	c := &Credential{conn: conn, member: member, signer: who.Signer}
	switch {
	case who.Epoch != 0:
		c.login = user.NewLogin(user.SessionID{User: who.User, Device: who.Device, Epoch: who.Epoch})
	case !who.IsOperator():
		c.login = user.NewLogin(user.TokenCredential(who.User, who.Identity))
	}
	c.login.Guest, c.login.Provisional, c.login.Confined = who.Guest, who.Provisional, who.Confined
	c.login.Privileged = who.Admin || who.Roles != 0
	r.mu.Lock()
	defer r.mu.Unlock()
	r.credentials[&c.login] = c
	return c
}

// Remove undoes [Registry.Add]. It does nothing if c is nil.
func (r *Registry) Remove(c *Credential) {
	if c == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.credentials, &c.login)
}

// UseSigner records who signed a connection's latest token. If that secret is no longer accepted, it ends the connection and returns false.
func (r *Registry) UseSigner(c *Credential, signer string, now time.Time) bool {
	r.mu.Lock()
	c.signer = signer
	r.mu.Unlock()
	return !r.endIfWithdrawn(c, 0, now)
}

// endIfWithdrawn ends a connection if the auth secret that signed its latest token is no longer accepted. That applies to an
// account's session too, because the holder of a leaked secret can sign a token for any session.
func (r *Registry) endIfWithdrawn(c *Credential, wait time.Duration, now time.Time) (ended bool) {
	r.mu.Lock()
	secret, signer := r.secret, c.signer
	r.mu.Unlock()
	if secret == nil || !secret.Withdrawn(signer) {
		return false
	}
	code, msg, _ := wire.Explain(auth.ErrWithdrawn)
	c.conn.End(code, msg, wait, now)
	return true
}

// SignedIn appends the credential of each connection to dst. For a connection with an externally issued token, the session ID has only
// the user set.
func (r *Registry) SignedIn(dst []*user.Login) []*user.Login {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.credentials {
		if s.login.User != "" {
			dst = append(dst, &s.login)
		}
	}
	return dst
}

// SignOut closes all connections of an account session that has been revoked.
func (r *Registry) SignOut(id user.SessionID, now time.Time) {
	r.mu.Lock()
	var ended []*Credential
	for _, s := range r.credentials {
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
		s.member.Set(wire.StateOffline)
		s.conn.End(chat.Unauthenticated, msg, 0, now)
	}
}

// Reconnect closes a connection whose user has been converted to or from a guest, so that the client connects again with its new rights.
func (r *Registry) Reconnect(login *user.Login, now time.Time) {
	r.mu.Lock()
	found := r.credentials[login]
	r.mu.Unlock()
	if found != nil {
		found.conn.End(chat.Unavailable, "the rights of this connection have changed; connect again", 0, now)
	}
}

// When all clients are disconnected together, their reconnects are staggered so that they do not overload the other nodes. The reconnects
// are endAllStep apart, and are spread over at most endAllMax.
const (
	endAllStep = 4 * time.Millisecond
	endAllMax  = time.Second
)

// UseSecret ends the connections whose tokens the given auth secrets no longer accept, and any such connection that begins later.
func (r *Registry) UseSecret(secret *auth.HS256, now time.Time) {
	r.mu.Lock()
	r.secret = secret
	r.mu.Unlock()
	ended := 0
	for _, s := range r.all() {
		if r.endIfWithdrawn(s, time.Duration(ended)*endAllStep%endAllMax, now) {
			ended++
		}
	}
}

func (r *Registry) all() []*Credential {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Collect(maps.Values(r.credentials))
}

// EndAll ends all connections.
func (r *Registry) EndAll(code chat.Code, msg string, now time.Time) {
	for i, s := range r.all() {
		s.conn.End(code, msg, time.Duration(i)*endAllStep%endAllMax, now)
	}
}
