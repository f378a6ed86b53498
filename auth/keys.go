package auth

import (
	"bytes"
	"cmp"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/go-jose/go-jose/v4"
	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/auth/secretfile"
	"github.com/chatnode/chatnode/internal/fs/textfile"
)

// Algorithms returns the JWT signature algorithms that an [Issuer] may use.
func Algorithms() []string {
	return []string{"EdDSA", "ES256", "ES384", "ES512", "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "HS256"}
}

// Limits on the signing keys of an external token issuer.
const (
	rsaBitsMin = 2048 // RFC 7518, 3.3
	keysMax    = 64   // per issuer
)

// IssuerKey is a key that verifies an issuer's signatures for one algorithm.
type IssuerKey struct {
	ID        string // the key ID (kid); if it is "", the key is tried for every token
	Algorithm string
	value     jwt.VerificationKey
}

// KeySet is a fixed set of keys.
type KeySet []IssuerKey

// Find implements [Keys].
func (s KeySet) Find(algorithm, id string) ([]jwt.VerificationKey, error) {
	var found []jwt.VerificationKey
	for _, k := range s {
		if k.Algorithm == algorithm && (id == "" || k.ID == "" || k.ID == id) {
			found = append(found, k.value)
		}
	}
	return found, nil
}

// ReloadableKeySet is a [KeySet] that can be replaced while it is in use. The zero value has no keys.
type ReloadableKeySet struct{ current atomic.Value }

// Replace replaces all keys.
func (s *ReloadableKeySet) Replace(keys KeySet) { s.current.Store(keys) }

// Find implements [Keys].
func (s *ReloadableKeySet) Find(algorithm, id string) ([]jwt.VerificationKey, error) {
	keys, _ := s.current.Load().(KeySet)
	return keys.Find(algorithm, id)
}

// ReadKey parses the content of an issuer's key file: a shared secret for HS256, and otherwise a public key or certificate in
// PEM format. A secret file can be interpreted in several ways, such as with or without surrounding whitespace. The result
// has one key for each interpretation.
func ReadKey(algorithm, id string, content []byte) (KeySet, error) {
	if algorithm == "HS256" {
		var set KeySet
		for _, key := range keys(content) {
			set = append(set, IssuerKey{id, algorithm, []byte(key)})
		}
		if len(set) == 0 {
			return nil, fmt.Errorf("the secret has %d bytes, but must have at least %d", len(secretfile.Word(content)), SecretBytesMin)
		}
		return set, nil
	}
	value, err := publicKey(content)
	if err != nil {
		return nil, err
	}
	if usable, err := algorithmsOf(value); !slices.Contains(usable, algorithm) {
		return nil, errors.Join(fmt.Errorf("the key cannot be used with the algorithm %s", algorithm), err)
	}
	return KeySet{{id, algorithm, value}}, nil
}

func publicKey(content []byte) (any, error) {
	block, _ := pem.Decode(textfile.Decode(content))
	switch {
	case block == nil:
		_, cause := textfile.Plain(content)
		return nil, errors.Join(errors.New("expected a public key in PEM format (-----BEGIN PUBLIC KEY-----)"), cause)
	case block.Type == "CERTIFICATE":
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, err
		}
		return c.PublicKey, nil
	case bytes.HasSuffix([]byte(block.Type), []byte("PRIVATE KEY")):
		return nil, errors.New("expected a public key, but found a private key; extract the public key with openssl pkey -in FILE -pubout")
	case block.Type == "RSA PUBLIC KEY":
		return x509.ParsePKCS1PublicKey(block.Bytes)
	}
	return x509.ParsePKIXPublicKey(block.Bytes)
}

// algorithmsOf returns the JWT algorithms that a public key can be used with. The first one is the default.
func algorithmsOf(key any) ([]string, error) {
	switch k := key.(type) {
	case ed25519.PublicKey:
		return []string{"EdDSA"}, nil
	case *ecdsa.PublicKey:
		if algorithm, ok := map[string]string{"P-256": "ES256", "P-384": "ES384", "P-521": "ES512"}[k.Params().Name]; ok {
			return []string{algorithm}, nil
		}
	case *rsa.PublicKey:
		if k.N.BitLen() < rsaBitsMin {
			return nil, fmt.Errorf("the RSA key has %d bits, which is insecure; use a key of at least %d bits", k.N.BitLen(), rsaBitsMin)
		}
		return []string{"RS256", "RS384", "RS512", "PS256", "PS384", "PS512"}, nil
	}
	return nil, errors.New("unsupported key type; use an Ed25519, P-256, P-384, P-521 or RSA key")
}

// parseKeySet parses a JSON Web Key Set (JWKS). It skips shared secrets, keys of unsupported types, and keys that are not meant
// for signatures.
func parseKeySet(b []byte) (KeySet, error) {
	var document struct {
		Keys []json.RawMessage `json:"keys"`
	}
	if err := json.Unmarshal(b, &document); err != nil {
		return nil, fmt.Errorf("the key set (JWKS) is not valid JSON: %w", err)
	}
	if len(document.Keys) > keysMax {
		return nil, fmt.Errorf("the key set (JWKS) has %d keys, but the limit is %d", len(document.Keys), keysMax)
	}
	var set KeySet
	for _, raw := range document.Keys {
		var k jose.JSONWebKey
		if k.UnmarshalJSON(raw) != nil || k.Use != "" && k.Use != "sig" || !k.IsPublic() {
			continue
		}
		if usable, err := algorithmsOf(k.Key); err == nil && (k.Algorithm == "" || slices.Contains(usable, k.Algorithm)) {
			set = append(set, IssuerKey{k.KeyID, cmp.Or(k.Algorithm, usable[0]), k.Key})
		}
	}
	if len(set) == 0 {
		return nil, errors.New("the key set (JWKS) has no RSA, ECDSA or Ed25519 signing key")
	}
	return set, nil
}
