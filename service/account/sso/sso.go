// Package sso implements single sign-on (SSO) with OpenID Connect. It signs users in through an identity provider,
// revalidates their sessions periodically, and signs them out when the provider revokes their access. A successful sign-in
// yields a ticket, which the client exchanges for an ordinary session.
//
// Invariants:
//
//	C1  Nodes keep no state for a sign-in in progress. That state is encrypted and held by the browser (in a cookie) or
//	    by the CLI, so any node or front-end can finish a sign-in that another one started.
//	C2  A provider's refresh token is never sent to clients, is stored encrypted, and is used by one node at a time.
//	C3  A session is revoked when its provider rejects it, sends a logout, or keeps failing for its user while it confirms other
//	    users. If the provider cannot confirm the user for another reason, the session lasts for [Provider.UnconfirmedTimeout].
//	C4  After a failure, the user sees only a [Reason]. The details are logged at a limited rate.
package sso

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/auth/oidc"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/internal/ops/obs"
	"github.com/chatnode/chatnode/service/account"
)

// Path is the prefix of the SSO routes. The provider ID follows it.
const Path = "/v1/sign-in/"

// Provider is the configuration of an identity provider for single sign-on.
type Provider struct {
	oidc.Config
	ID          string // identifies the provider in URL paths
	Name        string // the label of the sign-in button
	Prefix      string // the prefix of the IDs of the provider's users
	UserClaim   string
	GroupsClaim string
	AdminGroups []string
	Require     oidc.Required
	Guests      oidc.AnyOf
	PublicURL   string // the origin of the web client; "" derives it from each request
	CheckEvery  time.Duration

	UnconfirmedTimeout time.Duration // how long a session lasts without a confirmation; 0 selects the default
}

// provider is a configured [Provider] with its runtime state.
type provider struct {
	Provider
	client *oidc.Provider

	pausedUntil  atomic.Int64 // no session is checked before this time on the mono.Now clock
	failing      atomic.Bool  // whether the last check failed without a result
	failures     *failureTracker
	needsConsent atomic.Bool // whether the provider has issued a refresh token only with prompt=consent

	redirect atomic.Pointer[string] // the redirect URL that was last sent to the provider

	refused, unanswered, late, incomplete, tokenless, redirects obs.Rarely
}

func newProvider(p Provider) *provider {
	p.UnconfirmedTimeout = cmp.Or(p.UnconfirmedTimeout, unconfirmedDefault)
	return &provider{Provider: p, client: oidc.New(p.Config), failures: newFailureTracker()}
}

// Deps contains the dependencies of a [Service].
type Deps struct {
	Accounts       *account.Service
	Secret         func() *auth.HS256 // returns the current auth secret, which can be rotated
	Cluster        string
	Internet       http.RoundTripper // must reach only public addresses, because users can choose their avatar URL
	PictureTimeout time.Duration     // how long a sign-in waits for the avatar download; 0 selects the default
	Count          func(provider, event string)
	Now            func() time.Time
	Log            *slog.Logger
}

// Service implements single sign-on. It is safe for concurrent use.
type Service struct {
	deps      Deps
	providers []*provider
	calls     *ratelimit.Rate // limits the requests to providers that one IP address can cause
	decoding  chan struct{}   // limits the number of images that are resized concurrently
	removed   *provider       // stands in for the providers that are no longer configured
}

// New returns a Service. A Service is needed even without providers, because sessions from a removed provider may remain.
func New(deps Deps, providers []Provider) *Service {
	deps.PictureTimeout = cmp.Or(deps.PictureTimeout, 4*time.Second)
	s := &Service{deps: deps, calls: ratelimit.New(10, time.Second, 200), decoding: make(chan struct{}, concurrentResizesMax)}
	s.removed = newProvider(Provider{ID: "unknown", CheckEvery: orphanInterval})
	for _, p := range providers {
		s.providers = append(s.providers, newProvider(p))
	}
	return s
}

// Close closes the idle connections to the identity providers.
func (s *Service) Close() {
	for _, p := range s.providers {
		p.client.CloseIdleConnections()
	}
}

// Button is the public description of an identity provider, from which clients build a sign-in button.
type Button struct {
	ID   string `json:"id"`
	Name string `json:"name"`
}

// Methods lists the available sign-in methods.
type Methods struct {
	Passwords bool     `json:"passwords"`
	Providers []Button `json:"providers"`
	Email     bool     `json:"email,omitempty"` // addresses can be verified, and can reset a password
}

// Methods returns the sign-in methods, with the providers in the order of the configuration.
func (s *Service) Methods() Methods {
	w := Methods{Passwords: s.deps.Accounts.TakesPasswords(), Providers: []Button{}, Email: s.deps.Accounts.CheckEmail() == nil}
	for _, p := range s.providers {
		w.Providers = append(w.Providers, Button{p.ID, p.Name})
	}
	return w
}

func (s *Service) find(id string) (*provider, error) {
	for _, p := range s.providers {
		if p.ID == id {
			return p, nil
		}
	}
	return nil, chat.E(op, chat.NotFound, "unknown identity provider; GET /v1/sign-in lists the configured providers", nil)
}

// linkName returns the key by which a logout finds sessions: a hash of the issuer and the sub or sid claim.
func (p *provider) linkName(claim string, c oidc.Claims) []byte {
	if c.Text(claim) == "" {
		return nil
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", p.Issuer, claim, c.Text(claim)))
	return sum[:user.LinkNameBytes]
}

// purpose returns the encryption context that restricts a ciphertext to one use in one cluster.
func (s *Service) purpose(use string) string { return "company " + s.deps.Cluster + " " + use }

// wrap encrypts v and returns it as a string. A client keeps the string for the next step of the sign-in, but cannot read or modify it.
func (s *Service) wrap(use string, v any) string {
	b, _ := json.Marshal(v) // cannot fail for this package's structs
	return base64.RawURLEncoding.EncodeToString(s.deps.Secret().Encrypt(s.purpose(use), b))
}

func (s *Service) unwrap(use, text string, into any) bool {
	encrypted, err := base64.RawURLEncoding.DecodeString(text)
	b, ok := s.deps.Secret().Decrypt(s.purpose(use), encrypted)
	return err == nil && ok && json.Unmarshal(b, into) == nil
}

const op = "sign in"

// Reason is the explanation that a user gets for a failed sign-in.
type Reason string

// The reasons for a failed sign-in.
const (
	Denied      Reason = "denied"      // the provider, or the require setting, denied access
	Disabled    Reason = "disabled"    // the chatnode account is disabled or deleted
	Expired     Reason = "expired"     // the sign-in took too long, or was not started in this browser
	Unavailable Reason = "unavailable" // the provider or the cluster is unavailable
	Failed      Reason = "failed"      // any other failure; the log has the details
)

// Err returns the error to report to a native application.
func (r Reason) Err(providerName string) error {
	switch r {
	case Denied:
		return chat.E(op, chat.Forbidden, providerName+" denied the sign-in; try again, or contact the administrator of your account there", nil)
	case Disabled:
		return chat.E(op, chat.Forbidden, "your account is disabled; contact an administrator", nil)
	case Expired:
		return chat.E(op, chat.Unauthenticated, "the sign-in took too long; start it again", nil)
	case Unavailable:
		return chat.E(op, chat.Unavailable, "signing in with "+providerName+" is temporarily unavailable; try again in a moment", nil)
	}
	return chat.E(op, chat.Forbidden, "signing in with "+providerName+" failed; an administrator can find the reason in the server log", nil)
}

// reasonError attaches a [Reason] to an error.
type reasonError struct {
	reason Reason
	error
}

func reasonOf(err error) Reason {
	if b, ok := errors.AsType[reasonError](err); ok {
		return b.reason
	}
	if r, ok := errors.AsType[*oidc.Refusal](err); ok {
		switch r.Code {
		case "access_denied", "user_cancelled_authorize", "authorization_declined": // the standard code, and those of Apple and Microsoft
			return Denied
		case "expired_token":
			return Expired
		case "temporarily_unavailable":
			return Unavailable
		}
	}
	if _, ok := errors.AsType[*oidc.Outage](err); ok {
		return Unavailable
	}
	switch chat.CodeOf(err) {
	case chat.Unavailable, chat.Timeout, chat.Busy, chat.RateLimited, chat.Canceled:
		return Unavailable
	}
	return Failed
}

// refuse logs why a sign-in failed, and returns the reason to show to the user.
func (s *Service) refuse(ctx context.Context, p *provider, err error) Reason {
	s.deps.Count(p.ID, "sign_in_failed")
	s.deps.Accounts.Record(ctx, "", account.Event{Name: account.SignInFailed, Method: account.BySSO, Reason: string(reasonOf(err))})
	if held, ok := p.refused.Now(s.deps.Now()); ok {
		s.deps.Log.WarnContext(ctx, "SSO sign-in failed", "issuer", p.Issuer, "reason", err.Error(), "not_logged", held)
	}
	return reasonOf(err)
}

// limitCalls applies a rate limit per IP address, so that one client cannot exhaust chatnode's quota at a provider.
func (s *Service) limitCalls(address string) error {
	wait := s.calls.Take(address)
	if wait == 0 {
		return nil
	}
	err := chat.E(op, chat.RateLimited, "too many sign-in attempts from "+address+"; the rate limit is "+s.calls.String(), nil)
	err.RetryAfter = wait
	return err
}
