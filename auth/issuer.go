package auth

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

// Issuer is the [Scheme] for JWTs that are signed by one external identity provider. Its tokens never grant administrator
// rights and are never bound to a device, because other services may use the corresponding claims with a different
// meaning.
type Issuer struct {
	Name     string   // the expected value of the iss claim
	Audience []string // the aud claim must contain one of these values
	Claim    string   // the name of the claim that identifies the user
	Prefix   string   // is prepended to the claim's value to form the user ID
	Keys     Keys
	Admit    func(claims []byte) error         // if not nil, receives the claims as JSON and may reject the token
	IsGuest  func(claims []byte) (bool, error) // like Admit, and reports whether the claims describe a guest
}

// Keys provides the keys that verify an issuer's signatures.
type Keys interface {
	// Find returns the verification keys for an algorithm and a key ID. If id is "", it returns all keys for the algorithm.
	Find(algorithm, id string) ([]jwt.VerificationKey, error)
}

var (
	errKey        = errors.New("the issuer has no key that matches the token's key ID and algorithm")
	errKind       = errors.New("the typ header shows that the token is not an access token or ID token")
	errNoAudience = errors.New("the token's issuer has no audience in auth.issuers, so that issuer works for single sign-on but not for bearer tokens")
	errUnverified = errors.New("the token's email address is unverified (the email_verified claim is not true)")
)

// Verify implements [Scheme].
func (i *Issuer) Verify(token string, now time.Time) (Principal, error) {
	if len(i.Audience) == 0 {
		return Principal{}, errNoAudience
	}
	c, err := parse(token, now, i.keys, jwt.WithValidMethods(Algorithms()), jwt.WithAudience(i.Audience...))
	if err != nil {
		return Principal{}, err
	}
	if name, _ := c.GetIssuer(); !i.isNamed(name) {
		return Principal{}, jwt.ErrTokenInvalidIssuer
	}
	// Some providers let users enter any email address, so an unverified address must not identify a user.
	if i.Claim == "email" && !c.isTrue("email_verified") {
		return Principal{}, errUnverified
	}
	if i.Admit != nil {
		all, _ := json.Marshal(c.raw) // cannot fail: the claims were decoded from JSON
		if err := i.Admit(all); err != nil {
			return Principal{}, err
		}
	}
	user, err := c.user(i.Claim, i.Prefix)
	if err != nil {
		return Principal{}, err
	}
	end, err := c.end()
	if err != nil {
		return Principal{}, err
	}
	p := Principal{User: user, Expires: end, address: i.Claim == "email"}
	if i.IsGuest != nil {
		all, _ := json.Marshal(c.raw) // as above
		if p.Guest, err = i.IsGuest(all); err != nil {
			return Principal{}, err
		}
	}
	return c.restrict(p)
}

// isNamed reports whether an iss claim refers to this issuer. Google documents two spellings of its own name.
func (i *Issuer) isNamed(iss string) bool {
	return iss == i.Name || iss == "accounts.google.com" && i.Name == "https://"+iss
}

// keys returns the keys that may have signed a token.
func (i *Issuer) keys(t *jwt.Token) (any, error) {
	// Providers sign other kinds of token with the same keys, such as logout tokens.
	kind, _ := t.Header["typ"].(string)
	if _, given := t.Header["typ"]; given && !slices.Contains([]string{"jwt", "at+jwt"}, strings.TrimPrefix(strings.ToLower(kind), "application/")) {
		return nil, errKind
	}
	id, ok := t.Header["kid"].(string)
	if _, given := t.Header["kid"]; given && !ok {
		return nil, errKey
	}
	found, err := i.Keys.Find(t.Method.Alg(), id)
	if err == nil && len(found) == 0 {
		err = errKey
	}
	return jwt.VerificationKeySet{Keys: found}, err
}

// Schemes combines all the kinds of token that a cluster accepts: API keys, JWTs signed with the cluster's secret (whatever
// their iss claim), and JWTs from external issuers.
type Schemes struct {
	Own     *HS256
	Cluster string // the ID of the cluster whose API keys are accepted
	Others  []*Issuer
}

var errForged = errors.New("the API key was not issued by this cluster")

// Verify implements [Scheme].
func (s *Schemes) Verify(token string, now time.Time) (Principal, error) {
	if IsKey(token) {
		t, ok := s.Own.VerifySession(s.Cluster, token)
		if !ok {
			return Principal{}, errForged
		}
		p := t.principal(now)
		p.Signer = s.Own.signerOfKey(s.Cluster, token)
		return p, nil
	}
	p, err := s.Own.Verify(token, now)
	if len(s.Others) == 0 || !errors.Is(err, jwt.ErrTokenSignatureInvalid) {
		return p, err
	}
	name := issuerOf(token)
	for _, i := range s.Others {
		if i.isNamed(name) {
			return i.Verify(token, now)
		}
	}
	return Principal{}, fmt.Errorf("the token is not signed with the auth secret or by a configured issuer (iss %.200q): %w", name, err)
}

// Withdrawn is [HS256.Withdrawn] for the cluster's own secrets.
func (s *Schemes) Withdrawn(signer string) bool { return s.Own.Withdrawn(signer) }

// issuerOf returns the iss claim of a token without verifying it, or "" if there is none.
func issuerOf(token string) string {
	_, rest, _ := strings.Cut(token, ".")
	payload, _, _ := strings.Cut(rest, ".")
	b, err := jwt.NewParser(jwt.WithStrictDecoding()).DecodeSegment(payload)
	var c claims
	if err != nil || json.Unmarshal(b, &c) != nil {
		return ""
	}
	name, _ := c.GetIssuer()
	return name
}
