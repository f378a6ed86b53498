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

// Issuer is the scheme of the tokens that one identity provider signs. They give no rights
// of an administrator, and fix no device: what other services mean by such claims is unknown.
type Issuer struct {
	Name     string   // the claim iss
	Audience []string // the claim aud has to name one of them
	Claim    string   // the claim that names the user
	Prefix   string   // of the names of its users here
	Keys     Keys
	Admit    func(claims []byte) error // may refuse a token for its claims, which are JSON; nil for none
}

// Keys are those that an issuer signs with.
type Keys interface {
	// Find gives what verifies an algorithm, of the key with the id, or of any when a token
	// names none.
	Find(algorithm, id string) ([]jwt.VerificationKey, error)
}

var (
	errKey        = errors.New("the issuer has no key that matches the token's key ID and algorithm")
	errKind       = errors.New("the typ header shows that the token is not an access token or ID token")
	errNoAudience = errors.New("the token's issuer has no audience in auth.issuers, so it can be used for single sign-on but not for bearer tokens")
	errUnverified = errors.New("the email_verified claim is not true")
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
	// Where people may type any address, one that nobody has verified speaks for nobody.
	if i.Claim == "email" && !c.isTrue("email_verified") {
		return Principal{}, errUnverified
	}
	if i.Admit != nil {
		all, _ := json.Marshal(c.raw) // it was JSON
		if err := i.Admit(all); err != nil {
			return Principal{}, err
		}
	}
	user, err := c.user(i.Claim, i.Prefix)
	if err != nil {
		return Principal{}, err
	}
	end, err := c.end()
	return Principal{User: user, Expires: end}, err
}

// isNamed reports whether the claim iss names this issuer. Google documents two spellings of its own name.
func (i *Issuer) isNamed(iss string) bool {
	return iss == i.Name || iss == "accounts.google.com" && i.Name == "https://"+iss
}

// keys gives the keys that may have signed a token.
func (i *Issuer) keys(t *jwt.Token) (any, error) {
	// Providers sign other things with the same keys, such as the news of a logout.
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

// Schemes takes tokens of the service's own secret, whatever they say of their issuer, keys of
// bots, and tokens of other issuers.
type Schemes struct {
	Own     *HS256
	Cluster string // whose keys are taken
	Others  []*Issuer
}

var errForged = errors.New("the API key was not issued by this cluster")

// Verify implements [Scheme].
func (s *Schemes) Verify(token string, now time.Time) (Principal, error) {
	if IsKey(token) {
		t, ok := s.Own.UnsealSession(s.Cluster, token)
		if !ok {
			return Principal{}, errForged
		}
		return t.principal(now), nil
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
	return Principal{}, fmt.Errorf("the token is not signed with the token secret or by a configured issuer (iss %.200q): %w", name, err)
}

// issuerOf gives who a token says has signed it, "" when it does not say.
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
