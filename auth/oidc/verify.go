package oidc

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/auth"
)

const logoutEvent = "http://schemas.openid.net/event/backchannel-logout"

// isNamed reports whether iss identifies this provider. Google uses two spellings, and Microsoft uses one name per tenant.
func (p *Provider) isNamed(iss, tenant string) bool {
	if pattern, ok := auth.TenantPattern(p.cfg.Issuer); ok {
		return tenant != "" && iss == strings.Replace(pattern, auth.AnyTenant, tenant, 1)
	}
	return iss == p.cfg.Issuer || p.cfg.Issuer == Google && "https://"+iss == Google
}

// tenantOf returns the tenant in an issuer of the form https://HOST/TENANT/v2.0.
func tenantOf(iss string) string {
	rest := strings.TrimSuffix(iss, "/v2.0")
	return rest[strings.LastIndexByte(rest, '/')+1:]
}

// verify performs the checks that ID tokens and logout tokens have in common.
func (p *Provider) verify(token string, now time.Time, options ...jwt.ParserOption) (Claims, error) {
	keys := func(t *jwt.Token) (any, error) {
		// HS256 uses the client secret as the key (OpenID Connect Core, section 10.1). authentik does this if no signing key is selected.
		if t.Method == jwt.SigningMethodHS256 && p.cfg.Secret != nil {
			if secret := p.cfg.Secret(); len(secret) >= auth.SecretBytesMin {
				return []byte(secret), nil
			}
		}
		id, _ := t.Header["kid"].(string)
		found, err := p.cfg.Keys.Find(t.Method.Alg(), id)
		if err == nil && len(found) == 0 {
			err = fmt.Errorf("the identity provider publishes no key that matches the token's key ID and its algorithm %s; "+
				"configure the provider to sign with RS256", t.Method.Alg())
		}
		return jwt.VerificationKeySet{Keys: found}, err
	}
	options = append(options, jwt.WithValidMethods(auth.Algorithms()), jwt.WithLeeway(auth.Leeway), jwt.WithTimeFunc(func() time.Time { return now }))
	parsed := jwt.MapClaims{}
	_, err := jwt.ParseWithClaims(token, parsed, keys, options...)
	c := Claims(parsed)
	switch audience := c.Values("aud"); {
	case errors.Is(err, jwt.ErrTokenExpired), errors.Is(err, jwt.ErrTokenNotValidYet):
		return nil, fmt.Errorf("the token was issued at %s and has expired or is not valid yet; check the system clocks",
			time.Unix(c.IssuedS(), 0).UTC().Format(time.RFC3339))
	case err != nil:
		return nil, err
	case !p.isNamed(c.Text("iss"), c.Text("tid")):
		return nil, fmt.Errorf("issuer mismatch: the token was issued by %.200q instead of %s", c.Text("iss"), p.cfg.Issuer)
	case !slices.Contains(audience, p.cfg.ClientID), len(audience) > 1 && c.Text("azp") != "" && c.Text("azp") != p.cfg.ClientID:
		return nil, fmt.Errorf("the token's audience is %.200q instead of the client_id %s", strings.Join(audience, " "), p.cfg.ClientID)
	case c.IssuedS() <= 0:
		return nil, errors.New("the token has no iat (issued at) claim")
	}
	return c, nil
}

// VerifyID verifies an ID token from the token endpoint, and returns its claims. nonce is "" for flows that have no nonce.
func (p *Provider) VerifyID(token, nonce string, now time.Time) (Claims, error) {
	if token == "" {
		return nil, errors.New("the identity provider returned no ID token; allow the openid scope for this client")
	}
	c, err := p.verify(token, now, jwt.WithExpirationRequired())
	// The token comes directly from the provider, so an attacker cannot choose its key ID. It is therefore safe to fetch the keys
	// again immediately.
	if remote, ok := p.cfg.Keys.(*auth.RemoteKeySet); ok && errors.Is(err, jwt.ErrTokenUnverifiable) {
		remote.Invalidate()
		c, err = p.verify(token, now, jwt.WithExpirationRequired())
	}
	switch {
	case err != nil:
	case c.Text("sub") == "":
		err = errors.New("the token has no sub claim")
	case nonce != "" && c.Text("nonce") != nonce:
		err = errors.New("the token's nonce does not match this browser's sign-in attempt")
	default:
		return c, nil
	}
	return nil, fmt.Errorf("invalid ID token: %w", err)
}

// VerifyLogout verifies a logout token (OpenID Connect Back-Channel Logout, section 2.6), and returns its claims. The exp claim
// is optional, because Ory Hydra and older versions of Keycloak and Authentik omit it.
func (p *Provider) VerifyLogout(token string, now time.Time) (Claims, error) {
	c, err := p.verify(token, now)
	events, _ := c["events"].(map[string]any)
	switch _, isLogout := events[logoutEvent]; {
	case err != nil:
	case !isLogout, c["nonce"] != nil:
		err = errors.New("the token lacks the back-channel logout event, or contains a nonce, which logout tokens must not have")
	case c.Text("sub") == "" && c.Text("sid") == "":
		err = errors.New("the token has neither a sub (user) nor a sid (session) claim")
	default:
		return c, nil
	}
	return nil, fmt.Errorf("invalid logout token: %w", err)
}

// UserInfo returns the claims from the UserInfo endpoint. The caller must check whose they are.
func (p *Provider) UserInfo(ctx context.Context, accessToken string) (all Claims, err error) {
	d, err := p.discover(ctx)
	if err != nil {
		return nil, err
	}
	if d.UserInfo == "" {
		return nil, errors.New("the identity provider has no UserInfo endpoint")
	}
	err = p.get(ctx, d.UserInfo, accessToken, &all)
	return all, err
}

// WithUserInfo returns the claims of an ID token, supplemented with the claims from the UserInfo endpoint.
func (p *Provider) WithUserInfo(ctx context.Context, id Claims, accessToken string) (Claims, error) {
	d, err := p.discover(ctx)
	if err != nil || d.UserInfo == "" {
		return id, err
	}
	var all Claims
	if err := p.get(ctx, d.UserInfo, accessToken, &all); err != nil {
		return id, err
	}
	if all.Text("sub") != id.Text("sub") {
		return id, fmt.Errorf("the UserInfo endpoint %s returned a different user than the ID token", d.UserInfo)
	}
	if email := id.Text("email"); email != "" && email != all.Text("email") { // email_verified refers to a different address
		delete(all, "email_verified")
	} else if email == "" {
		id = maps.Clone(id)
		delete(id, "email")
		delete(id, "email_verified")
	}
	maps.Copy(all, id)
	return all, nil
}
