package auth

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/auth/secretfile"
	"github.com/chatnode/chatnode/chat"
)

// HS256 is the [Scheme] for JWTs that are signed with the cluster's shared secret. It also issues tokens, and signs and
// encrypts other values with that secret. It is safe for concurrent use.
type HS256 struct {
	key      []byte                 // the signing key
	keys     jwt.VerificationKeySet // all keys that are accepted for verification
	audience string

	fingerprints []string     // one for each of keys
	storage      []StorageKey // likewise, followed by those of former secrets
}

// NewHS256 returns a scheme that signs with secret, which is the content of a secret file or environment variable; see [Key].
// Tokens must list audience in their aud claim, or have no such claim if it is "". Tokens signed with one of the additional secrets
// in `accepted` are also valid, which allows secret rotation. Each secret must have at least [SecretBytesMin] bytes.
func NewHS256(secret []byte, audience string, accepted ...[]byte) (*HS256, error) {
	s := &HS256{key: Key(secret), audience: audience}
	for _, secret := range append([][]byte{secret}, accepted...) {
		all := keys(secret)
		if len(all) == 0 {
			return nil, fmt.Errorf("the auth secret has %d bytes, but must have at least %d", len(secretfile.Word(secret)), SecretBytesMin)
		}
		for _, key := range all {
			s.keys.Keys = append(s.keys.Keys, []byte(key))
			storage := storageKeyOf([]byte(key))
			s.storage, s.fingerprints = append(s.storage, storage), append(s.fingerprints, storage.fingerprint())
		}
	}
	return s, nil
}

// Key returns the HMAC signing key for the content of a secret file, or nil if the secret is too short.
func Key(secret []byte) []byte {
	if all := keys(secret); len(all) > 0 {
		return []byte(all[0])
	}
	return nil
}

// keys returns the HMAC keys with which a token may have been signed, starting with the signing key. Other programs may use
// either the trimmed text of the secret or the raw bytes of its file, which can begin with a byte order mark (BOM). A file with
// a BOM therefore signs with the BOM, so that such programs can verify the token. All of these variants are accepted.
func keys(secret []byte) []string {
	all := secretfile.Readings(secret)
	if word := all[0]; len(word) >= SecretBytesMin {
		marked := secretfile.Marked(word)
		if len(all) > 1 && slices.Contains(marked, all[1]) {
			all[0], all[1] = all[1], all[0]
		}
		all = append(all, marked...)
	}
	return slices.DeleteFunc(all, func(key string) bool { return len(key) < SecretBytesMin })
}

// scopeAdmin is the scope that grants access to the whole admin API.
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
	if s.audience == "" && c.namesAudience() {
		return Principal{}, errOtherAudience
	}
	p, err := c.principal()
	if err != nil {
		return Principal{}, err
	}
	text, signature, _ := strings.CutLast(token, ".")
	decoded, _ := base64.RawURLEncoding.DecodeString(signature) // parse has decoded it too
	p.Secret, p.Signer = true, s.signerOf(func(key []byte) bool { return jwt.SigningMethodHS256.Verify(text, decoded, key) == nil })
	return p, nil
}

// errOtherAudience implements RFC 7519, section 4.1.3. The token may be meant for another service that has the same secret.
var errOtherAudience = chat.E("authenticate", chat.Unauthenticated,
	"the token is correctly signed, but it has an aud claim and this cluster has no audience: omit the claim, or set auth.audience", nil)

// Mint returns a signed JWT for the principal p. The token is valid for the duration ttl, starting at the time `now`. It
// does not check that the user exists. To issue a restricted token, set p.Restricted and list the permissions in p.Scopes.
// With p.Confined alone, the token is a restricted token that has all permissions except [Email].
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
	if p.Admin && p.IsApp() {
		return "", chat.E("mint", chat.Invalid, "a token cannot have both full administrator rights and the application role", nil)
	}
	if p.Confined && (p.Admin || p.Roles != 0) {
		return "", chat.E("mint", chat.Invalid, confinedHasNoRole, nil)
	}
	if p.Confined && !p.Restricted {
		p.Restricted, p.Scopes = true, Read|Send|Manage|Direct|Profile
	}
	c := minted{
		RegisteredClaims: jwt.RegisteredClaims{
			Subject: string(p.User), IssuedAt: jwt.NewNumericDate(now), ExpiresAt: jwt.NewNumericDate(now.Add(ttl)),
		},
		Device: string(p.Device), Epoch: p.Epoch, Scope: p.Roles.Scope(), Guest: p.Guest,
	}
	if s.audience != "" {
		c.Audience = jwt.ClaimStrings{s.audience}
	}
	if p.Admin {
		c.Scope = scopeAdmin
	}
	unsigned := jwt.NewWithClaims(jwt.SigningMethodHS256, &c)
	switch {
	case p.Confined:
		c.Can = map[string][]string{confinedKey: p.ScopeNames()}
		unsigned.Header["crit"], unsigned.Header[confinedHeader] = []string{confinedHeader}, true
	case p.Restricted:
		c.Can = p.ScopeNames()
	}
	token, err := unsigned.SignedString(s.key)
	if err != nil {
		return "", fmt.Errorf("cannot sign the token: %w", err)
	}
	return token, nil
}

// Prove returns an HMAC of text. It proves to a peer that the sender has the same secret and audience.
func (s *HS256) Prove(text []byte) []byte { return s.proof(s.key, text) }

// Proves reports whether proof is the HMAC that [HS256.Prove] returns for text. It tries the signing secret and every
// accepted secret.
func (s *HS256) Proves(text, proof []byte) bool {
	return slices.ContainsFunc(s.keys.Keys, func(key jwt.VerificationKey) bool {
		return hmac.Equal(s.proof(key.([]byte), text), proof)
	})
}

// proof computes the HMAC. Its input contains a zero byte and a JWT does not, so a proof cannot be used as a token signature.
func (s *HS256) proof(key, text []byte) []byte {
	h := hmac.New(sha256.New, key)
	h.Write(slices.Concat(text, []byte{0}, []byte(s.audience))) // writing to a hash never fails
	return h.Sum(nil)
}
