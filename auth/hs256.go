package auth

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/textfile"
)

// HS256 is the scheme of tokens signed with a shared secret.
type HS256 struct {
	key      []byte                 // signs
	keys     jwt.VerificationKeySet // verify
	audience string
}

// NewHS256 makes the scheme from a secret as a file or a variable holds it; its key is
// [Key]. With an audience, tokens must name it. Tokens signed with one of the accepted
// secrets hold, too.
func NewHS256(secret []byte, audience string, accepted ...[]byte) (*HS256, error) {
	s := &HS256{key: Key(secret), audience: audience}
	for _, secret := range append([][]byte{secret}, accepted...) {
		all := keys(secret)
		if len(all) == 0 {
			return nil, fmt.Errorf("the token secret has %d bytes, but must have at least %d", len(textfile.Word(secret)), SecretBytesMin)
		}
		for _, key := range all {
			s.keys.Keys = append(s.keys.Keys, []byte(key))
		}
	}
	return s, nil
}

// Key gives what signs tokens, nil when the secret is too short.
func Key(secret []byte) []byte {
	if all := keys(secret); len(all) > 0 {
		return []byte(all[0])
	}
	return nil
}

// keys gives what may have signed a token: the secret as a person sees it, and the bytes
// of its file, this one or one that an editor has marked. Whoever reads the bytes as they
// are signs with the mark, and verifies so. Thus a marked file gives a key with its mark,
// which all take, and any other one the secret itself.
func keys(secret []byte) []string {
	all := textfile.Readings(secret)
	if word := all[0]; len(word) >= SecretBytesMin {
		marked := textfile.Marked(word)
		if len(all) > 1 && slices.Contains(marked, all[1]) {
			all[0], all[1] = all[1], all[0]
		}
		all = append(all, marked...)
	}
	return slices.DeleteFunc(all, func(key string) bool { return len(key) < SecretBytesMin })
}

// scopeAdmin opens the control routes.
const scopeAdmin = "admin"

// Verify implements [Scheme].
func (s *HS256) Verify(token string, now time.Time) (Principal, error) {
	options := []jwt.ParserOption{jwt.WithValidMethods([]string{jwt.SigningMethodHS256.Alg()})}
	if s.audience != "" {
		options = append(options, jwt.WithAudience(s.audience))
	}
	c, err := parse(token, now, func(*jwt.Token) (any, error) { return s.keys, nil }, options...)
	if err != nil {
		return Principal{}, err
	}
	p, err := c.principal()
	p.Secret = err == nil
	aud, malformed := c.GetAudience()
	p.stray = err == nil && s.audience == "" && (len(aud) > 0 || malformed != nil)
	return p, err
}

// Mint makes a token for p that holds from now for ttl. It checks nothing but
// what Verify would refuse.
func (s *HS256) Mint(p Principal, now time.Time, ttl time.Duration) (string, error) {
	if !chat.ValidUserID(string(p.User)) {
		return "", chat.E("mint", chat.Invalid, "the user id must be "+chat.UserIDRule, errUser)
	}
	if p.Device != "" && !chat.ValidID(string(p.Device)) {
		return "", chat.E("mint", chat.Invalid, "the device ID must be 1 to 64 characters from A-Z a-z 0-9 - _ . : @ ~ +", errDevice)
	}
	if ttl <= 0 {
		return "", chat.E("mint", chat.Invalid, "the lifetime of a token must be greater than 0", nil)
	}
	c := minted{
		RegisteredClaims: jwt.RegisteredClaims{
			Subject: string(p.User), IssuedAt: jwt.NewNumericDate(now), ExpiresAt: jwt.NewNumericDate(now.Add(ttl)),
		},
		Device: string(p.Device), Epoch: p.Epoch, Scope: p.Roles.Scope(),
	}
	if s.audience != "" {
		c.Audience = jwt.ClaimStrings{s.audience}
	}
	if p.Admin {
		c.Scope = scopeAdmin
	}
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, c).SignedString(s.key)
	if err != nil {
		return "", fmt.Errorf("sign the token: %w", err)
	}
	return token, nil
}

// Prove shows that text comes from somebody with the same secret and audience.
func (s *HS256) Prove(text []byte) []byte { return s.proof(s.key, text) }

// Proves reports whether proof is one, by any secret whose tokens hold.
func (s *HS256) Proves(text, proof []byte) bool {
	return slices.ContainsFunc(s.keys.Keys, func(key jwt.VerificationKey) bool {
		return hmac.Equal(s.proof(key.([]byte), text), proof)
	})
}

// proof is no signature of a token, which has no byte of zero.
func (s *HS256) proof(key, text []byte) []byte {
	h := hmac.New(sha256.New, key)
	h.Write(slices.Concat(text, []byte{0}, []byte(s.audience))) // a hash never fails
	return h.Sum(nil)
}
