// Package ssotest runs a real OpenID Connect provider (github.com/zitadel/oidc) on loopback for tests. The provider checks
// redirect URLs and PKCE, and accepts each refresh token once. Tests can change its users and keys, simulate outages, and make it
// imitate other products ([Behaviors]).
package ssotest

import (
	"cmp"
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"errors"
	"fmt"
	"html"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/zitadel/oidc/v3/example/server/storage"
	oidccrypto "github.com/zitadel/oidc/v3/pkg/crypto"
	"github.com/zitadel/oidc/v3/pkg/oidc"
	"github.com/zitadel/oidc/v3/pkg/op"
)

// The credentials of the provider's only client.
const (
	ClientID     = "chat"
	ClientSecret = "s3cret+with/signs=and:more"
)

// Claims are the claims that the UserInfo endpoint returns for a user.
type Claims = map[string]any

// Provider is a running provider.
type Provider struct {
	URL string         // the issuer URL
	Mux *http.ServeMux // lets tests serve additional paths on the provider's site

	mu    sync.Mutex // guards all state, because the library's example storage locks only part of its own
	store *store
	down  bool
}

// store extends the library's example storage with users and keys that tests can change.
type store struct {
	*storage.Storage
	people    map[string]Claims
	disabled  map[string]bool
	expired   map[string]bool
	redirects []string
	key       key
	signIns   map[string]string // the sid of each user's last sign-in
	refreshes map[string]int    // the number of successful refreshes per user
	newest    map[string]string // the refresh token that each user received last
	behavior  Behavior
	reused    int // the number of refresh tokens that were reused
}

// Start starts a provider. If possible, it listens on a loopback address other than 127.0.0.1, so that browsers apply their
// cross-site cookie rules.
func Start(tb testing.TB) *Provider {
	tb.Helper()
	s := &store{people: map[string]Claims{}, disabled: map[string]bool{}, signIns: map[string]string{}, refreshes: map[string]int{}}
	s.expired = map[string]bool{}
	s.newest = map[string]string{}
	s.Storage = storage.NewStorageWithClients(people{s}, map[string]*storage.Client{ClientID: storage.WebClient(ClientID, ClientSecret)})
	p := &Provider{Mux: http.NewServeMux(), store: s}
	p.RotateKey(tb)
	server := httptest.NewUnstartedServer(http.HandlerFunc(p.serve))
	if l, err := new(net.ListenConfig).Listen(tb.Context(), "tcp", "127.0.0.2:0"); err == nil {
		_ = server.Listener.Close()
		server.Listener = l
	}
	p.URL = "http://" + server.Listener.Addr().String()
	cfg := &op.Config{CodeMethodS256: true, GrantTypeRefreshToken: true, DeviceAuthorization: op.DeviceAuthorizationConfig{
		Lifetime: 10 * time.Minute, PollInterval: time.Second, UserFormPath: "/device", UserCode: op.UserCodeBase20,
	}}
	provider, err := op.NewProvider(cfg, s, op.StaticIssuer(p.URL), op.WithAllowInsecure())
	if err != nil {
		tb.Fatal(err)
	}
	p.Mux.Handle("/", provider)
	p.Mux.HandleFunc("GET /login/username", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `<!doctype html><title>Provider</title><form method="post"><input type="hidden" name="id" value="%s">
			<label>Name <input id="username" name="username"></label> <button>Log in</button></form>`, html.EscapeString(r.FormValue("authRequestID")))
	})
	p.Mux.HandleFunc("POST /login/username", func(w http.ResponseWriter, r *http.Request) {
		id, name := r.FormValue("id"), r.FormValue("username")
		request, err := s.AuthRequestByID(r.Context(), id)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		if s.disabled[name] || s.CheckUsernamePassword(name, "", id) != nil {
			op.AuthRequestError(w, r, request, oidc.ErrAccessDenied().WithDescription("this person may not sign in"), provider)
			return
		}
		s.signIns[name] = id
		http.Redirect(w, r, op.AuthCallbackURL(provider)(op.ContextWithIssuer(r.Context(), p.URL), id), http.StatusFound)
	})
	server.Start()
	tb.Cleanup(server.Close)
	return p
}

func (p *Provider) serve(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.down {
		http.Error(w, "down for maintenance", http.StatusServiceUnavailable)
		return
	}
	switch {
	case p.store.imitate(w, r):
	case p.store.behavior.OmitsIDToken && r.PostFormValue("grant_type") == "refresh_token":
		withoutIDToken(w, r, p.Mux)
	default:
		p.Mux.ServeHTTP(w, r)
	}
}

func (p *Provider) change(fn func(*store)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	fn(p.store)
}

// Allow registers a redirect URL of the client.
func (p *Provider) Allow(redirect string) {
	p.change(func(s *store) { s.redirects = append(s.redirects, redirect) })
}

// Set adds or replaces a user. The name is also the user's sub claim.
func (p *Provider) Set(name string, c Claims) { p.change(func(s *store) { s.people[name] = c }) }

// Disable makes the provider reject a user's sign-ins and refresh tokens.
func (p *Provider) Disable(name string) { p.change(func(s *store) { s.disabled[name] = true }) }

// RefuseRefresh decides whether the provider rejects a user's refresh tokens. Unlike [Provider.Disable], it leaves their claims.
func (p *Provider) RefuseRefresh(name string, refuse bool) {
	p.change(func(s *store) { s.expired[name] = refuse })
}

// Imitate makes the provider behave like another product. It also replaces the signing key.
func (p *Provider) Imitate(tb testing.TB, b Behavior) {
	tb.Helper()
	p.change(func(s *store) { s.behavior = b })
	p.RotateKey(tb)
}

// Down sets whether the provider responds to every request with status 503.
func (p *Provider) Down(down bool) { p.change(func(*store) { p.down = down }) }

// Refreshes returns the number of successful refreshes for a user, and the number of reused refresh tokens across all users.
func (p *Provider) Refreshes(name string) (granted, reused int) {
	p.change(func(s *store) { granted, reused = s.refreshes[name], s.reused })
	return granted, reused
}

// LastSignIn returns the sid of a user's last browser sign-in.
func (p *Provider) LastSignIn(name string) (sid string) {
	p.change(func(s *store) { sid = s.signIns[name] })
	return sid
}

// RotateKey replaces the signing key without notice, and withdraws all earlier keys.
func (p *Provider) RotateKey(tb testing.TB) {
	tb.Helper()
	p.change(func(s *store) { s.key = newKey(tb, s.behavior.Algorithm) })
}

// Confirm simulates a user who enters a device flow code and then approves or denies the sign-in.
func (p *Provider) Confirm(tb testing.TB, userCode, name string, agree bool) {
	tb.Helper()
	p.change(func(s *store) {
		err := s.CompleteDeviceAuthorization(tb.Context(), userCode, name)
		if err == nil && !agree {
			err = s.DenyDeviceAuthorization(tb.Context(), userCode)
		}
		if err != nil {
			tb.Errorf("cannot confirm the device flow code %q: %v", userCode, err)
		}
	})
}

// Sign returns a JWT with the given claims, signed by the provider.
func (p *Provider) Sign(tb testing.TB, claims any) (token string) {
	tb.Helper()
	p.change(func(s *store) {
		signer, err := op.SignerFromKey(s.key)
		if err == nil {
			token, err = oidccrypto.Sign(claims, signer)
		}
		if err != nil {
			tb.Error(err)
		}
	})
	return token
}

// LogoutToken returns a back-channel logout token for a user, or for one of the user's sign-ins.
func (p *Provider) LogoutToken(tb testing.TB, name, sid string) string {
	tb.Helper()
	return p.Sign(tb, oidc.NewLogoutTokenClaims(p.URL, name, []string{ClientID}, time.Now().Add(time.Hour), rand.Text(), sid, 0))
}

type key struct {
	id        string
	algorithm jose.SignatureAlgorithm
	private   crypto.Signer
}

// rsaKey is shared by all providers, because generating an RSA key is slow.
var rsaKey = sync.OnceValues(func() (*rsa.PrivateKey, error) { return rsa.GenerateKey(rand.Reader, 2048) })

func newKey(tb testing.TB, algorithm jose.SignatureAlgorithm) key {
	tb.Helper()
	k := key{id: rand.Text(), algorithm: cmp.Or(algorithm, jose.ES256)}
	var err error
	switch k.algorithm {
	case jose.ES256:
		k.private, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	case jose.ES384:
		k.private, err = ecdsa.GenerateKey(elliptic.P384(), rand.Reader)
	default:
		k.private, err = rsaKey()
	}
	if err != nil {
		tb.Fatal(err)
	}
	return k
}

func (k key) ID() string                                  { return k.id }
func (k key) Key() any                                    { return k.private }
func (k key) SignatureAlgorithm() jose.SignatureAlgorithm { return k.algorithm }

type publicKey struct{ key }

func (k publicKey) Key() any                           { return k.private.Public() }
func (k publicKey) Algorithm() jose.SignatureAlgorithm { return k.algorithm }
func (publicKey) Use() string                          { return "sig" }

func (s *store) SigningKey(context.Context) (op.SigningKey, error) { return s.key, nil }
func (s *store) KeySet(context.Context) ([]op.Key, error)          { return []op.Key{publicKey{s.key}}, nil }

type people struct{ *store }

func (people) ExampleClientID() string                       { return "service" }
func (p people) GetUserByUsername(name string) *storage.User { return p.GetUserByID(name) }

func (p people) GetUserByID(name string) *storage.User {
	if _, ok := p.people[name]; !ok {
		return nil
	}
	return &storage.User{ID: name, Username: name}
}

type client struct {
	op.Client
	redirects []string
}

func (c client) RedirectURIs() []string { return c.redirects }

func (c client) GrantTypes() []oidc.GrantType {
	return append(slices.Clone(c.Client.GrantTypes()), oidc.GrantTypeDeviceCode)
}

func (s *store) GetClientByClientID(ctx context.Context, id string) (op.Client, error) {
	c, err := s.Storage.GetClientByClientID(ctx, id)
	return client{c, s.redirects}, err
}

func (s *store) TokenRequestByRefreshToken(ctx context.Context, token string) (op.RefreshTokenRequest, error) {
	r, err := s.Storage.TokenRequestByRefreshToken(ctx, token)
	switch {
	case err != nil:
		s.reused++
		return nil, err
	case s.expired[r.GetSubject()]:
		return nil, errors.New("the token has expired")
	case s.disabled[r.GetSubject()] && !s.behavior.RefreshesRemoved:
		return nil, errors.New("this person is disabled")
	}
	s.refreshes[r.GetSubject()]++
	return r, nil
}

// SetUserinfoFromRequest fills in the ID token with only the required claims and sid.
func (s *store) SetUserinfoFromRequest(_ context.Context, info *oidc.UserInfo, r op.IDTokenRequest, _ []string) error {
	info.Subject = r.GetSubject()
	if signIn, ok := r.(op.AuthRequest); ok {
		info.AppendClaims("sid", signIn.GetID())
	}
	return nil
}

func (s *store) SetUserinfoFromToken(ctx context.Context, info *oidc.UserInfo, token, subject, origin string) error {
	err := s.Storage.SetUserinfoFromToken(ctx, info, token, subject, origin)
	*info = oidc.UserInfo{Subject: subject, Claims: maps.Clone(s.people[subject])}
	if s.disabled[subject] {
		info.Claims = nil
	}
	return err
}

// CreateAccessAndRefreshTokens works around the example storage, which loses the client ID in the device flow.
func (s *store) CreateAccessAndRefreshTokens(ctx context.Context, r op.TokenRequest, spent string) (access, refresh string, ends time.Time, err error) {
	if d, ok := r.(*op.DeviceAuthorizationState); ok {
		r = &storage.AuthRequest{ApplicationID: d.ClientID, UserID: d.Subject, Scopes: d.Scopes}
	}
	access, refresh, ends, err = s.Storage.CreateAccessAndRefreshTokens(ctx, r, spent)
	s.newest[r.GetSubject()] = refresh
	return access, refresh, ends, err
}
