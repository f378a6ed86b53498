// Package auth turns a bearer token into who is calling.
//
// Tokens are JWTs: signed with HS256 by a secret from the configuration, or by the keys of
// an [Issuer]. Callers know only [Verifier].
//
// Invariants:
//
//	A1  Every token that does not hold is refused with the same answer,
//	    whatever is wrong with it; the reason is in the wrapped cause only.
//	A2  Each key verifies one algorithm, for one issuer and its audience, and
//	    only tokens with an end.
//	A3  A verified token is remembered until its end at the longest, and the
//	    memory is bounded, so that a storm of returning clients costs one
//	    verification each.
//	A4  What is wrong with a token is logged, at a bounded rate, and never the
//	    token.
package auth

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/obs"
)

// Limits and tolerances.
const (
	TokenBytesMax  = 8 << 10
	SecretBytesMin = 16
	SecretBytesNew = 32               // at least, for a new cluster: as many as the hash has (RFC 7518, 3.2)
	Leeway         = 30 * time.Second // between clocks
)

// Principal is who is calling.
type Principal struct {
	User    chat.UserID
	Device  chat.DeviceID // "" when the token fixes none
	Admin   bool          // a full one
	Roles   Roles         // of an administrator who is no full one
	Secret  bool          // the token was signed by the secret of this cluster
	Epoch   uint64        // of the session that the token is of; 0 for one that nothing but its time ends
	Key     bool          // it is the key of a bot
	Scopes  Scopes        // of the key; 0 for all
	Expires time.Time     // when it ends; it is taken until Leeway after that

	stray bool // it names an audience, and none was asked for
}

// Scheme verifies tokens of one kind. It may be slow; [Verifier] remembers.
type Scheme interface {
	Verify(token string, now time.Time) (Principal, error)
}

// Verifier is what the transports ask. It may be used from many goroutines.
type Verifier struct {
	now func() time.Time
	log *slog.Logger
	cur atomic.Pointer[generation]

	// Live refuses a token whose session has ended, or whose user was disabled or deleted. It is
	// asked for every use, and set before the first.
	Live func(Principal) error
	// Kept reports whether the cluster has given out a key that no present secret has sealed. It is set with Live.
	Kept func(key string) (bool, error)

	refused, stray obs.Rarely
}

// generation is a scheme with the tokens that it has verified.
type generation struct {
	scheme Scheme
	cache  cache
}

// NewVerifier makes a verifier over a scheme. now gives the time; log, which may be nil,
// hears why tokens are refused.
func NewVerifier(s Scheme, now func() time.Time, log *slog.Logger) *Verifier {
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	v := &Verifier{now: now, log: log}
	v.Use(s)
	return v
}

// Use verifies by another scheme from now on, also what was verified before.
func (v *Verifier) Use(s Scheme) { v.cur.Store(&generation{scheme: s}) }

// Forget verifies again what was verified before: a key may have been withdrawn.
func (v *Verifier) Forget() {
	for g := v.cur.Load(); !v.cur.CompareAndSwap(g, &generation{scheme: g.scheme}); g = v.cur.Load() {
	}
}

// Verify gives the principal of a token, or unauthenticated; unavailable, while nobody can
// tell.
func (v *Verifier) Verify(token string) (Principal, error) {
	now := v.now()
	switch {
	case token == "":
		return Principal{}, refuse(errNone) // nobody has tried to log in
	case len(token) > TokenBytesMax:
		return Principal{}, v.refuse(now, errLong)
	}
	g, key := v.cur.Load(), keyOf(token)
	if p, ok := g.cache.get(key, now); ok {
		return p, v.alive(p)
	}
	p, err := g.scheme.Verify(token, now)
	if errors.Is(err, errForged) {
		p, err = v.keptKey(token, now)
	}
	if err != nil {
		return Principal{}, v.refuse(now, err)
	}
	if !p.Holds(now) {
		return Principal{}, v.refuse(now, errEnded)
	}
	if p.stray {
		if held, ok := v.stray.Now(now); ok {
			v.log.Warn("accepted a token with an aud claim although auth.audience is not set; set it to reject tokens meant for other services",
				"user", p.User, "not_logged", held)
		}
		p.stray = false
	}
	g.cache.put(key, p, now)
	return p, v.alive(p)
}

func (v *Verifier) alive(p Principal) error {
	if v.Live == nil {
		return nil
	}
	return v.Live(p)
}

// Holds reports whether the token is still taken, for a login and for what lives
// on from one. It allows for a clock that goes ahead of the issuer's.
func (p Principal) Holds(now time.Time) bool { return now.Before(p.Expires.Add(Leeway)) }

// On gives the device that a connection is of, which asks to be one, or none when it is "". A
// token may fix it; but a session is one of several connections, such as the tabs of a browser.
func (p Principal) On(asked chat.DeviceID) (chat.DeviceID, error) {
	switch {
	case asked == "":
		return p.Device, nil
	case p.Device != "" && p.Device != asked && p.Epoch == 0:
		return "", chat.E("authenticate", chat.Forbidden, "the token was issued for a different device", nil)
	}
	return asked, nil
}

var (
	errNone  = errors.New("the request has no token")
	errLong  = fmt.Errorf("the token is longer than %d bytes", TokenBytesMax)
	errEnded = errors.New("the token has expired")
)

// refuse refuses a token and says why, where only operators read it.
func (v *Verifier) refuse(now time.Time, cause error) error {
	if held, ok := v.refused.Now(now); ok {
		v.log.Warn("token rejected", "reason", cause.Error(), "not_logged", held)
	}
	if told, ok := errors.AsType[*chat.Error](cause); ok {
		return told
	}
	return refuse(cause)
}

func refuse(cause error) error {
	return chat.E("authenticate", chat.Unauthenticated, "missing or invalid bearer token", cause)
}

// Bearer gives the token of an Authorization header, "" when there is none.
func Bearer(header string) string {
	const scheme = "bearer "
	if len(header) < len(scheme) || !strings.EqualFold(header[:len(scheme)], scheme) {
		return ""
	}
	return strings.TrimLeft(header[len(scheme):], " ") // RFC 6750, 2.1 allows several
}
