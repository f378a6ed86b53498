// Package issuer configures the external identity providers whose tokens chatnode trusts. Single sign-on (package sso) and SCIM
// provisioning (package scim) add their own settings to an issuer.
package issuer

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"regexp"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/auth/oidc"
)

// Limits on the issuer configuration.
const (
	issuersMax = 16
	keysMax    = 16
)

// Config configures an external identity provider whose tokens are accepted. If neither JWKSURL nor Keys is set, the
// signing keys are found through OpenID Connect discovery.
type Config struct {
	Issuer    string   `json:"issuer"`     // the iss claim of its tokens
	Audience  []string `json:"audience"`   // the aud claim must contain one of these
	UserClaim string   `json:"user_claim"` // the claim with the user ID; "" means sub
	Prefix    string   `json:"prefix"`     // prepended to the IDs of its users
	JWKSURL   string   `json:"jwks_url"`
	Keys      []Key    `json:"keys"`
	Require   []string `json:"require"` // required claims as CLAIM=VALUE; if a claim is listed twice, either value is accepted

	GuestClaims []string `json:"guest_claims"` // CLAIM=VALUE; any of them makes the user a guest
}

// Key is a key that verifies an issuer's tokens.
type Key struct {
	File      string `json:"file"`
	Algorithm string `json:"algorithm"`
	ID        string `json:"id"` // the key ID (kid); "" if tokens need not specify one
}

// String returns the issuer URL, for lists of settings.
func (c Config) String() string { return c.Issuer }

// Claim returns the name of the claim that identifies a user.
func (c Config) Claim() string { return cmp.Or(c.UserClaim, "sub") }

// ParsePairs parses a list of NAME=VALUE strings.
func ParsePairs(setting string, list []string) (map[string][]string, error) {
	all := make(map[string][]string)
	for _, pair := range list {
		name, value, _ := strings.Cut(pair, "=")
		if name == "" || value == "" {
			return nil, fmt.Errorf("%s: %q must have the form NAME=VALUE", setting, pair)
		}
		all[name] = append(all[name], value)
	}
	return all, nil
}

// prefixForm is the pattern of an issuer's user ID prefix. It allows a colon only at the end, so that no prefix starts
// with another prefix and two issuers cannot produce the same user ID.
var prefixForm = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,15}:$`)

// Environment describes the other settings that determine whether an issuer's configuration is valid.
type Environment struct {
	All          []Config // all configured issuers
	Index        int      // the position of this issuer in All
	SSO          bool     // whether the issuer is used for single sign-on, which needs no audience
	Registration bool     // whether users can register accounts
	Insecure     bool     // whether HTTP without TLS is allowed
}

// Validate returns the errors in the configuration. Each error begins with the name of its setting.
func (c Config) Validate(env Environment) (errs []error) {
	fail := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	earlier := env.All[:env.Index]
	switch {
	case env.Index == issuersMax:
		fail("issuer: %d issuers are configured, but the maximum is %d", len(env.All), issuersMax)
	case c.Issuer == "":
		fail("issuer: required: set it to the value of the iss claim in the provider's tokens")
	case slices.ContainsFunc(earlier, func(other Config) bool { return other.Issuer == c.Issuer }):
		fail("issuer: %s is listed twice: use one entry with a list of audiences", c.Issuer)
	}
	if len(c.Audience) == 0 && !env.SSO || slices.Contains(c.Audience, "") {
		fail("audience: required, so that tokens issued for other services are rejected: set it to the aud claim of tokens issued for chatnode")
	}
	switch {
	case c.Prefix != "" && !prefixForm.MatchString(c.Prefix):
		fail("prefix: %q is invalid: use 1 to 16 letters, digits, dots, underscores or hyphens followed by a colon, such as corp:", c.Prefix)
	case c.Prefix == "" && len(env.All) > 1:
		fail("prefix: required with multiple issuers, so that one issuer cannot impersonate another's users: set a prefix such as corp:")
	case c.Prefix == "" && env.Registration:
		fail("prefix: required, so that no one can register the name of one of this issuer's users: set a prefix such as corp:, " +
			"or set auth.registration to closed")
	case slices.ContainsFunc(earlier, func(other Config) bool { return other.Prefix == c.Prefix }):
		fail("prefix: %s is already used by another issuer: each issuer needs a unique prefix", c.Prefix)
	}
	if _, err := ParsePairs("require", c.Require); err != nil {
		errs = append(errs, err)
	}
	if err := c.checkRestricted(); err != nil {
		errs = append(errs, err)
	}
	if _, err := ParsePairs("guest_claims", c.GuestClaims); err != nil {
		errs = append(errs, err)
	} else {
		errs = append(errs, c.checkGuestClaims()...)
	}
	if err := c.validateKeys(env.Insecure); err != nil {
		errs = append(errs, err)
	}
	return errs
}

func (c Config) validateKeys(insecure bool) error {
	switch {
	case len(c.Keys) > 0 && c.JWKSURL != "":
		return errors.New("keys and jwks_url: set only one of them")
	case len(c.Keys) > keysMax:
		return fmt.Errorf("keys: %d keys are configured, but the maximum is %d", len(c.Keys), keysMax)
	case len(c.Keys) == 0 && c.JWKSURL != "":
		if err := auth.CheckURL(c.JWKSURL, insecure); err != nil {
			return fmt.Errorf("jwks_url: %w", err)
		}
	case len(c.Keys) == 0 && c.Issuer != "":
		if err := auth.CheckURL(c.Issuer, insecure); err != nil {
			return fmt.Errorf("issuer: must be a URL that supports OpenID Connect discovery unless jwks_url or keys is set: %w", err)
		}
	}
	for _, k := range c.Keys {
		if k.File == "" {
			return errors.New("keys: each key must specify a file")
		}
		if !slices.Contains(auth.Algorithms(), k.Algorithm) {
			return fmt.Errorf("keys: unsupported algorithm %q for %s: must be one of %v", k.Algorithm, k.File, auth.Algorithms())
		}
	}
	return nil
}

// WatchFunc calls `use` with the contents of a setting's files, once before it returns and again whenever the files change.
type WatchFunc func(setting string, files []string, use func(contents [][]byte) error) error

// Deps contains the dependencies of an issuer.
type Deps struct {
	Insecure    bool // whether HTTP without TLS is allowed
	Watch       WatchFunc
	KeysChanged func() // is called when a signing key may have been withdrawn
	Log         *slog.Logger
}

// New returns the verifier for an issuer's tokens. If the verifier's Keys are an [auth.RemoteKeySet], the caller must run that key set.
func New(c Config, deps Deps) (*auth.Issuer, error) {
	verifier := &auth.Issuer{Name: c.Issuer, Audience: c.Audience, Claim: c.Claim(), Prefix: c.Prefix}
	if required := c.Required(); len(required) > 0 {
		verifier.Admit = func(encoded []byte) error {
			var claims oidc.Claims
			if err := json.Unmarshal(encoded, &claims); err != nil {
				return err
			}
			return required.Admit(claims)
		}
	}
	if guests := c.Guests(); len(guests) > 0 {
		verifier.IsGuest = func(encoded []byte) (bool, error) {
			var claims oidc.Claims
			if err := json.Unmarshal(encoded, &claims); err != nil {
				return false, err
			}
			return guests.Match(claims)
		}
	}
	if len(c.Keys) == 0 {
		verifier.Keys = auth.NewRemoteKeySet(c.Issuer, c.JWKSURL, deps.Insecure, deps.KeysChanged, deps.Log)
		return verifier, nil
	}
	var files []string
	for _, k := range c.Keys {
		files = append(files, k.File)
	}
	current := new(auth.ReloadableKeySet)
	verifier.Keys = current
	return verifier, deps.Watch("keys", files, func(contents [][]byte) error {
		var set auth.KeySet
		for n, k := range c.Keys {
			keys, err := auth.ReadKey(k.Algorithm, k.ID, contents[n])
			if err != nil {
				return fmt.Errorf("%s: %w", k.File, err)
			}
			set = append(set, keys...)
		}
		current.Replace(set)
		deps.KeysChanged()
		return nil
	})
}
