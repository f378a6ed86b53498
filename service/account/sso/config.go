package sso

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/auth/oidc"
	"github.com/chatnode/chatnode/auth/secretfile"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/net/stall"
	"github.com/chatnode/chatnode/internal/ops/redact"
	"github.com/chatnode/chatnode/service/account/issuer"
)

// Interval between checks of a user's SSO sessions with the identity provider. With the default, a revocation takes
// effect on all nodes within a minute.
const (
	checkEveryDefault = 45 * time.Second
	checkEveryMax     = 24 * time.Hour // also the shortest interval that Apple allows
)

// How long a session lasts while its identity provider does not confirm the user.
const (
	unconfirmedDefault = 4 * time.Hour
	unconfirmedMax     = user.UnconfirmedMS * time.Millisecond
)

// Config contains the single sign-on settings of an entry in auth.issuers.
type Config struct {
	ClientID         string        `json:"client_id"`
	ClientSecretFile string        `json:"client_secret_file"`
	Name             string        `json:"name"`       // provider name on the sign-in button
	PublicURL        string        `json:"public_url"` // URL of the web client; "" uses each request's host
	Scopes           []string      `json:"scopes"`
	Parameters       []string      `json:"parameters"` // NAME=VALUE, added to the authorization request
	GroupsClaim      string        `json:"groups_claim"`
	AdminGroups      []string      `json:"admin_groups"`
	CheckEvery       time.Duration `json:"check_every"`

	// UnconfirmedTimeout is how long a session lasts while the provider does not confirm its user.
	UnconfirmedTimeout time.Duration `json:"unconfirmed_timeout"`
}

// Enabled reports whether the issuer is configured for single sign-on.
func (c Config) Enabled() bool { return c.ClientID != "" }

// Validate returns the errors in the single sign-on settings of the issuer i. Each error begins with the name of its setting.
func (c Config) Validate(i issuer.Config, insecure bool) (errs []error) {
	fail := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if _, err := issuer.ParsePairs("parameters", c.Parameters); err != nil {
		errs = append(errs, err)
	}
	if !c.Enabled() {
		if c.Name+c.ClientSecretFile+c.PublicURL+c.GroupsClaim != "" || len(c.Scopes)+len(c.Parameters)+len(c.AdminGroups) > 0 ||
			c.CheckEvery != 0 || c.UnconfirmedTimeout != 0 {
			fail("client_id: required when other single sign-on settings are present: set it to the client ID that the identity provider assigned to chatnode")
		}
		return errs
	}
	switch err := auth.CheckURL(i.Issuer, insecure); {
	case len(i.Keys) > 0:
		fail("keys: cannot be combined with client_id, because single sign-on uses the keys that the identity provider publishes")
	case err != nil && i.JWKSURL != "": // if jwks_url is not set, issuer.Config.Validate reports this error
		fail("issuer: must be a URL that supports OpenID Connect discovery when client_id is set: %w", err)
	case strings.Contains(i.Issuer, "/.well-known/"):
		fail("issuer: remove /.well-known/openid-configuration from the URL")
	}
	if name := chat.CleanName(c.Name); name == "" || len([]rune(name)) > chat.NameRunesMax {
		fail("name: set the provider name for the \"Continue with\" button, at most %d characters", chat.NameRunesMax)
	}
	if u, err := url.Parse(c.PublicURL); c.PublicURL != "" && (err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" ||
		strings.TrimSuffix(c.PublicURL, "/") != u.Scheme+"://"+u.Host) {
		fail("public_url: %q must be the URL of the web client without a path, such as https://chat.example.org", redact.URL(c.PublicURL))
	}
	if c.CheckEvery != 0 && (c.CheckEvery < time.Second || c.CheckEvery > checkEveryMax) {
		fail("check_every: %v is out of range: must be between 1s and %v", c.CheckEvery, checkEveryMax)
	}
	if c.UnconfirmedTimeout != 0 && (c.UnconfirmedTimeout < time.Second || c.UnconfirmedTimeout > unconfirmedMax) {
		fail("unconfirmed_timeout: %v is out of range: must be between 1s and %v", c.UnconfirmedTimeout, unconfirmedMax)
	}
	return errs
}

// NewProvider returns the identity provider that a valid configuration describes. The client secret is reloaded when its file changes.
func NewProvider(c Config, i issuer.Config, keys auth.Keys, deps issuer.Deps) (Provider, error) {
	parameters, _ := issuer.ParsePairs("parameters", c.Parameters) // already validated
	adminGroups, _ := issuer.GroupNames(c.AdminGroups)
	required, checkEvery := i.Required(), checkEveryDefault
	if i.Issuer == oidc.Apple {
		checkEvery = checkEveryMax
	}
	p := Provider{
		Config: oidc.Config{
			Issuer: i.Issuer, ClientID: c.ClientID, Scopes: c.Scopes, Parameters: parameters, Keys: keys,
			Groups: len(c.AdminGroups) > 0 || required["groups"] != nil || i.Guests().Needs("groups"), Plain: deps.Insecure,
			Transport: &http.Transport{ // session checks are frequent, so connections are reused
				Proxy: http.ProxyFromEnvironment, ForceAttemptHTTP2: true, MaxIdleConnsPerHost: concurrentChecksMax, IdleConnTimeout: 20 * time.Second,
				TLSHandshakeTimeout: 10 * time.Second, MaxResponseHeaderBytes: 32 << 10, HTTP2: stall.Pings(10 * time.Second),
			},
		},
		ID: cmp.Or(strings.TrimSuffix(i.Prefix, ":"), "company"), Name: chat.CleanName(c.Name), Prefix: i.Prefix,
		UserClaim: i.Claim(), GroupsClaim: cmp.Or(c.GroupsClaim, "groups"), AdminGroups: adminGroups, Require: required, Guests: i.Guests(),
		PublicURL: strings.ToLower(strings.TrimSuffix(c.PublicURL, "/")), CheckEvery: cmp.Or(c.CheckEvery, checkEvery),
		UnconfirmedTimeout: c.UnconfirmedTimeout,
	}
	if c.ClientSecretFile == "" {
		return p, nil
	}
	var current atomic.Pointer[string]
	p.Secret = func() string { return *current.Load() }
	return p, deps.Watch("client_secret_file", []string{c.ClientSecretFile}, func(contents [][]byte) error {
		if doubt := secretfile.Doubt(contents[0]); doubt != "" {
			return errors.New(doubt)
		}
		secret := secretfile.Word(contents[0])
		if secret == "" {
			return errors.New("the file is empty: add the secret, or remove the setting if the client has no secret")
		}
		current.Store(&secret)
		return nil
	})
}
