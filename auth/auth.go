// Package auth issues and verifies chatnode's bearer tokens.
//
// To let the users of your own application connect to chatnode, pass the cluster's auth secret to [NewHS256] and issue
// JSON Web Tokens (JWTs) with [HS256.Mint]. See docs/guides/authentication.md.
//
// The server authenticates requests with a [Verifier], which turns a token into a [Principal]. It accepts JWTs signed with
// the cluster's secret ([HS256]), JWTs from external identity providers ([Issuer]), and API keys. The package also hashes
// passwords ([Passwords]) and throttles failed sign-in attempts ([Failures]).
//
// Invariants:
//
//	A1  Every invalid token is rejected with the same message, and only the wrapped cause gives the reason. The exception is
//	    a correctly signed token whose user ID or list of permissions is invalid, or that has an audience although none is configured.
//	A2  Each key verifies one algorithm, for one issuer and its audience. A JWT without an expiry time is rejected.
//	A3  A verified token is cached at most until it expires, and the cache is bounded. When many clients reconnect, each
//	    token is therefore verified only once.
//	A4  The reason for a rejection is logged at a limited rate. The token itself is never logged.
package auth

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/lru"
	"github.com/chatnode/chatnode/internal/ops/obs"
)

// Limits and tolerances of token verification.
const (
	TokenBytesMax  = 8 << 10
	SecretBytesMin = 16
	SecretBytesNew = 32               // the minimum secret length for a new cluster, which equals the hash size (RFC 7518, section 3.2)
	Leeway         = 30 * time.Second // the clock skew that is tolerated when a token's times are checked
)

// Principal is the authenticated identity of a caller, with its permissions.
type Principal struct {
	User    chat.UserID
	Device  chat.DeviceID // the device to which the token is bound, or "" if it is not bound
	Admin   bool          // whether the caller is a full administrator
	Roles   Roles         // the roles of a caller who is not a full administrator
	Secret  bool          // whether the token was signed with this cluster's auth secret
	Epoch   uint64        // identifies the token's session; 0 if the token has no session
	Key     bool          // whether the token is a bot's API key
	Scopes  Scopes        // the permissions of an API key or a restricted token; use [Principal.Allows] to check them
	Expires time.Time     // the expiry time; the token is accepted for another [Leeway]

	// Restricted is true for a token with the claim chatnode_can. Such a token allows only what Scopes lists.
	Restricted bool
	// Confined is true for a restricted token that has only the access of a guest, whatever the user's account says. A [Verifier] then
	// sets Guest too.
	Confined bool
	// Guest is true if the user can use only the conversations that they were added to.
	Guest bool
	// Provisional is true if Guest is set only because the user's account cannot be read right now.
	Provisional bool
	// Identity is the user ID in an identity provider's token, if that is linked to the account User; see also [Verifier.MayMove].
	Identity chat.UserID
	// Signer is the fingerprint of the auth secret on which the credential depends. It is "" for the token of an identity provider, and
	// for an API key that the cluster has recorded. Whatever the credential has opened ends when that secret is withdrawn.
	Signer string

	address bool // whether User consists of an issuer's prefix and a verified email address
}

// Operator is the user in the tokens that the CLI signs with the auth secret.
const Operator chat.UserID = "operator"

// IsOperator reports whether the caller is the built-in operator, whose tokens work whatever the accounts say. It is the way back in when
// all administrators are disabled.
func (p Principal) IsOperator() bool {
	signedByAdmin := p.Admin && p.Secret && p.Epoch == 0
	return signedByAdmin && p.User == Operator
}

// Scheme verifies one kind of token. An implementation may be slow, because [Verifier] caches successful results.
type Scheme interface {
	Verify(token string, now time.Time) (Principal, error)
}

// Verifier authenticates bearer tokens with a [Scheme] and caches the results. It is safe for concurrent use.
type Verifier struct {
	now func() time.Time
	log *slog.Logger
	cur atomic.Pointer[generation]

	// Live, if set, returns an error if the token's session was revoked or its user was disabled or deleted. It is called every
	// time a token is used, even on a cache hit. Set it before the first call to Verify.
	Live func(Principal) error
	// IsGuest, if set, decides [Principal.Guest] every time that Live accepts a token. Set it before the first call to Verify.
	IsGuest func(Principal) bool
	// Current, if set, does the work of both Live and IsGuest, and returns the principal with its current rights. Set it before the first
	// call to Verify.
	Current func(Principal) (Principal, error)
	// Confine, if set, makes a user a guest when [Issuer.IsGuest] selects one of their tokens. Set it before the first call to Verify.
	Confine func(context.Context, chat.UserID) error
	// Kept, if set, is called for an API key whose signature matches no current secret. It reports whether the cluster has a record
	// of that key. Set it before the first call to Verify.
	Kept func(key string) (bool, error)
	// UserOfAddress, if set, returns the user for an ID that consists of an issuer's prefix and a verified email address. The result is
	// cached with the token. Set it before the first call to Verify.
	UserOfAddress func(context.Context, chat.UserID) (chat.UserID, error)
	// AccountOf, if set, returns the account to which the user of an [Issuer] is linked, or else that user. The result is cached with the
	// token until the account is rejected. Set it before the first call to Verify.
	AccountOf func(context.Context, chat.UserID) (chat.UserID, error)
	// MayMove, if set, reports whether the user of an [Issuer] could later be linked to another provider. Their token then has an Identity
	// even without a link, so that Current can tell it from the application's tokens.
	MayMove func(chat.UserID) bool
	// Untimely, if set, is called for a correctly signed token that has expired or, if early is true, is not valid yet. If the local clock
	// may be at fault, it returns the error to report instead. Set it before the first call to Verify.
	Untimely func(early bool) error

	refused obs.Rarely
}

// generation pairs a scheme with the cache of the tokens that it has verified.
type generation struct {
	scheme Scheme

	mu    sync.Mutex                             // guards cache
	cache *lru.Map[[sha256.Size]byte, Principal] // keyed by the hash of a token, so that the tokens themselves are not kept in memory
}

const cacheEntriesMax = 32 << 10

func newGeneration(s Scheme) *generation {
	return &generation{scheme: s, cache: lru.NewMap[[sha256.Size]byte, Principal](cacheEntriesMax)}
}

// NewVerifier returns a Verifier that checks tokens with the scheme s and gets the current time from the function `now`. The
// reasons for rejections are written to the logger `log`, which may be nil.
func NewVerifier(s Scheme, now func() time.Time, log *slog.Logger) *Verifier {
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	v := &Verifier{now: now, log: log}
	v.Use(s)
	return v
}

// Use replaces the scheme and clears the cache, so that all tokens are verified again.
func (v *Verifier) Use(s Scheme) { v.cur.Store(newGeneration(s)) }

// Forget clears the cache, so that all tokens are verified again. Call it when a signing key may have been withdrawn.
func (v *Verifier) Forget() {
	for g := v.cur.Load(); !v.cur.CompareAndSwap(g, newGeneration(g.scheme)); g = v.cur.Load() {
	}
}

// Verify returns the principal that a token authenticates. The error has the code [chat.Unauthenticated] if the token is
// invalid, or [chat.Unavailable] if the token cannot be checked right now.
func (v *Verifier) Verify(token string) (Principal, error) {
	now := v.now()
	switch {
	case token == "":
		return Principal{}, refuse(errNone) // an anonymous request is not worth logging
	case len(token) > TokenBytesMax:
		return Principal{}, v.refuse(now, errLong)
	}
	g, key := v.cur.Load(), sha256.Sum256([]byte(token))
	g.mu.Lock()
	p, cached := g.cache.Get(key)
	g.mu.Unlock()
	if cached && p.Holds(now) {
		current, err := v.Recheck(p)
		if err == nil || !v.mayBeLinked(p) {
			return current, err
		}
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
	if p.Key && p.Signer != "" {
		p = v.detachKey(token, p, now)
	}
	if p.address && v.UserOfAddress != nil {
		if p.User, err = v.UserOfAddress(context.Background(), p.User); err != nil {
			return Principal{}, chat.E("authenticate", chat.Unavailable, "the token's account cannot be looked up right now; try again", err)
		}
	}
	p.address = false
	if v.mayBeLinked(p) {
		account, err := v.AccountOf(context.Background(), p.User)
		if chat.CodeOf(err) == chat.Forbidden {
			return Principal{}, v.refuse(now, refuse(err))
		}
		if err != nil { // the account may be a guest's, and the next request tries again
			if p.Guest && v.Confine != nil {
				if err := v.Confine(context.Background(), p.User); chat.CodeOf(err) == chat.Busy {
					return Principal{}, v.refuse(now, err)
				}
			}
			p, err = v.Recheck(p)
			p.Provisional = p.Provisional || !p.Guest
			p.Guest = true
			return p, err
		}
		if account != p.User || v.MayMove != nil && v.MayMove(account) {
			p.Identity = p.User
			p.User = account
		}
	}
	if p.Guest && p.Epoch == 0 && v.Confine != nil {
		switch err := v.Confine(context.Background(), p.User); {
		case chat.CodeOf(err) == chat.Invalid, chat.CodeOf(err) == chat.Busy: // the cluster has no guests yet, or this one may have a member's channels
			return Principal{}, v.refuse(now, err)
		case chat.CodeOf(err) == chat.Conflict: // an administrative role prevents it, but may end before the token does
			p.Guest = false
			return v.Recheck(p)
		case err != nil: // during an outage, the token alone confines the request, and the next one tries again
			p, err = v.Recheck(p)
			p.Guest = true
			return p, err
		}
	}
	g.mu.Lock()
	g.cache.Put(key, p)
	g.mu.Unlock()
	return v.Recheck(p)
}

func (v *Verifier) mayBeLinked(p Principal) bool {
	return v.AccountOf != nil && !p.Secret && p.Epoch == 0
}

// Recheck returns an error if the credential of a principal has been revoked. Otherwise it returns the principal with its current rights.
func (v *Verifier) Recheck(p Principal) (Principal, error) {
	if v.Withdrawn(p) {
		return p, ErrWithdrawn
	}
	p, err := v.checkAccount(p)
	if p.Confined {
		p.Guest, p.Provisional = true, false
	}
	return p, err
}

// ErrWithdrawn ends a request or connection whose token was signed with an auth secret that the process no longer accepts.
var ErrWithdrawn = chat.E("authenticate", chat.Unauthenticated, "the auth secret that signed this token has been replaced; get a new token", nil)

// Withdrawn reports whether the secret that signed a principal's token has been removed since the token was verified.
func (v *Verifier) Withdrawn(p Principal) bool {
	s, ok := v.cur.Load().scheme.(interface{ Withdrawn(signer string) bool })
	return ok && s.Withdrawn(p.Signer)
}

func (v *Verifier) checkAccount(p Principal) (Principal, error) {
	if v.Current != nil {
		return v.Current(p)
	}
	if v.Live != nil {
		if err := v.Live(p); err != nil {
			return p, err
		}
	}
	if v.IsGuest != nil {
		p.Guest = v.IsGuest(p)
	}
	return p, nil
}

// Holds reports whether the token is still valid at the given time. It accepts the token for [Leeway] after its expiry, in case
// the local clock is ahead of the issuer's clock.
func (p Principal) Holds(now time.Time) bool { return now.Before(p.Expires.Add(Leeway)) }

// On returns the device ID to use for a connection. The parameter `asked` is the device ID that the client requested. If
// `asked` is "", On returns the token's device.
//
// A token that is bound to a device cannot be used for another device, unless the token belongs to a session. Several
// connections, such as browser tabs, can share one session under different device IDs.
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

// refuse logs why a token was rejected, and returns the error for the caller.
func (v *Verifier) refuse(now time.Time, cause error) error {
	early := errors.Is(cause, jwt.ErrTokenUsedBeforeIssued) || errors.Is(cause, jwt.ErrTokenNotValidYet)
	if v.Untimely != nil && (early || errors.Is(cause, jwt.ErrTokenExpired) || errors.Is(cause, errEnded)) {
		if err := v.Untimely(early); err != nil {
			return err
		}
	}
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

// Bearer returns the token in the value of an Authorization header, or "" if the header has no bearer token.
func Bearer(header string) string {
	const scheme = "bearer "
	if len(header) < len(scheme) || !strings.EqualFold(header[:len(scheme)], scheme) {
		return ""
	}
	return strings.TrimLeft(header[len(scheme):], " ") // RFC 6750, section 2.1 allows several spaces
}
