package node

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/service/account"
)

// Issuer configures an external identity provider whose tokens are accepted. If neither JWKSURL nor Keys is set, the
// signing keys are found through OpenID Connect discovery.
type Issuer struct {
	Issuer    string      `json:"issuer"`     // the iss claim of its tokens
	Audience  []string    `json:"audience"`   // the aud claim must contain one of these
	UserClaim string      `json:"user_claim"` // the claim with the user ID; "" means sub
	Prefix    string      `json:"prefix"`     // prepended to the IDs of its users
	JWKSURL   string      `json:"jwks_url"`
	Keys      []IssuerKey `json:"keys"`
	Require   []string    `json:"require"` // required claims as CLAIM=VALUE; if a claim is listed twice, either value is accepted

	// Setting ClientID enables single sign-on with this issuer.
	ClientID         string        `json:"client_id"`
	ClientSecretFile string        `json:"client_secret_file"`
	Name             string        `json:"name"`       // provider name on the sign-in button
	PublicURL        string        `json:"public_url"` // URL of the web client; "" uses each request's host
	Scopes           []string      `json:"scopes"`
	Parameters       []string      `json:"parameters"` // NAME=VALUE, added to the authorization request
	GroupsClaim      string        `json:"groups_claim"`
	AdminGroups      []string      `json:"admin_groups"`
	CheckEvery       time.Duration `json:"check_every"`

	SCIMTokenFile string `json:"scim_token_file"` // file with the bearer tokens for SCIM provisioning
	SCIMID        string `json:"scim_id"`         // the SCIM attribute that matches UserClaim; "" selects a default
}

// String returns the issuer URL, for lists of settings.
func (i Issuer) String() string { return i.Issuer }

// IssuerKey is a key that verifies an issuer's tokens.
type IssuerKey struct {
	File      string `json:"file"`
	Algorithm string `json:"algorithm"`
	ID        string `json:"id"` // the key ID (kid); "" if tokens need not specify one
}

// Limits on the issuer configuration.
const (
	issuersMax    = 16
	issuerKeysMax = 16
)

// prefixForm is the pattern of an issuer's user ID prefix. It allows a colon only at the end, so that no prefix starts
// with another prefix and two issuers cannot produce the same user ID.
var prefixForm = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,15}:$`)

func (c Config) validIssuers() error {
	var errs faults
	if n := len(c.Auth.Issuers); n > issuersMax {
		errs.add("auth.issuers: %d issuers are configured, but the maximum is %d", n, issuersMax)
	}
	names, prefixes := make(map[string]bool), make(map[string]bool)
	for n, i := range c.Auth.Issuers {
		fault := func(format string, args ...any) {
			errs.add("auth.issuers[%d].%w", n, fmt.Errorf(format, args...))
		}
		switch {
		case i.Issuer == "":
			fault("issuer: required: set it to the value of the iss claim in the provider's tokens")
		case names[i.Issuer]:
			fault("issuer: %s is listed twice: use one entry with a list of audiences", i.Issuer)
		}
		if len(i.Audience) == 0 && !i.signsIn() || slices.Contains(i.Audience, "") {
			fault("audience: required, so that tokens issued for other services are rejected: set it to the aud claim of tokens issued for chatnode")
		}
		switch {
		case i.Prefix != "" && !prefixForm.MatchString(i.Prefix):
			fault("prefix: %q is invalid: use 1 to 16 letters, digits, dots, underscores or hyphens followed by a colon, such as corp:", i.Prefix)
		case i.Prefix == "" && len(c.Auth.Issuers) > 1:
			fault("prefix: required with multiple issuers, so that one issuer cannot impersonate another's users: set a prefix such as corp:")
		case i.Prefix == "" && c.Auth.Registration != account.Closed:
			fault("prefix: required, so that no one can register the name of one of this issuer's users: set a prefix such as corp:, " +
				"or set auth.registration to closed")
		case prefixes[i.Prefix]:
			fault("prefix: %s is already used by another issuer: each issuer needs a unique prefix", i.Prefix)
		}
		names[i.Issuer], prefixes[i.Prefix] = true, true
		if err := i.validSCIM(); err != nil {
			fault("%w", err)
		}
		if err := i.validKeys(c.Insecure); err != nil {
			fault("%w", err)
		}
		for _, err := range i.validSignIn(c.Insecure) {
			fault("%w", err)
		}
	}
	return errors.Join(append(errs, c.Auth.validPasswords())...)
}

func (i Issuer) validKeys(plain bool) error {
	switch {
	case len(i.Keys) > 0 && i.JWKSURL != "":
		return errors.New("keys and jwks_url: set only one of them")
	case len(i.Keys) > issuerKeysMax:
		return fmt.Errorf("keys: %d keys are configured, but the maximum is %d", len(i.Keys), issuerKeysMax)
	case len(i.Keys) == 0 && i.JWKSURL != "":
		if err := auth.CheckURL(i.JWKSURL, plain); err != nil {
			return fmt.Errorf("jwks_url: %w", err)
		}
	case len(i.Keys) == 0 && i.Issuer != "":
		if err := auth.CheckURL(i.Issuer, plain); err != nil {
			return fmt.Errorf("issuer: must be a URL that supports OpenID Connect discovery unless jwks_url or keys is set: %w", err)
		}
	}
	for _, k := range i.Keys {
		if k.File == "" {
			return errors.New("keys: each key must specify a file")
		}
		if !slices.Contains(auth.Algorithms(), k.Algorithm) {
			return fmt.Errorf("keys: unsupported algorithm %q for %s: must be one of %v", k.Algorithm, k.File, auth.Algorithms())
		}
	}
	return nil
}

// readKeys parses the issuer's keys from the contents of their files.
func (i Issuer) readKeys(contents [][]byte) (auth.KeySet, error) {
	var set auth.KeySet
	for n, k := range i.Keys {
		keys, err := auth.ReadKey(k.Algorithm, k.ID, contents[n])
		if err != nil {
			return nil, fmt.Errorf("%s: %w", k.File, err)
		}
		set = append(set, keys...)
	}
	return set, nil
}

func (i Issuer) keyFiles() (files []string) {
	for _, k := range i.Keys {
		files = append(files, k.File)
	}
	return files
}

// openIssuers sets up token verification for the external identity providers.
func (n *base) openIssuers() error {
	n.issuers = make([]*auth.Issuer, len(n.cfg.Auth.Issuers))
	for at, conf := range n.cfg.Auth.Issuers {
		use := func(keys auth.Keys) {
			n.issuers[at] = &auth.Issuer{
				Name: conf.Issuer, Audience: conf.Audience, Claim: cmp.Or(conf.UserClaim, "sub"), Prefix: conf.Prefix, Keys: keys, Admit: conf.admit(),
			}
		}
		if len(conf.Keys) == 0 {
			published := auth.NewPublished(conf.Issuer, conf.JWKSURL, n.cfg.Insecure, n.verifier.Forget, n.log)
			use(published)
			n.background("issuer key refresh", published.Run)
			continue
		}
		s := &source{setting: fmt.Sprintf("auth.issuers[%d].keys", at), files: conf.keyFiles(), use: func(contents [][]byte) error {
			keys, err := conf.readKeys(contents)
			if err == nil {
				use(keys)
				n.useSchemes()
			}
			return err
		}}
		if err := n.addSource(s); err != nil {
			return permanent.Error(err)
		}
	}
	return nil
}
