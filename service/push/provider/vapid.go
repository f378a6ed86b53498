package provider

import (
	"crypto/ecdh"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"sync"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/auth"
)

// VAPID is the key pair that identifies this server to Web Push services (RFC 8292).
type VAPID struct {
	secret [vapidBytes]byte
	public string
}

const (
	vapidPurpose = "chatnode web push"
	vapidRounds  = 100_000 // slows down guessing a short secret from the public key
	vapidBytes   = 32
	vapidExpiry  = 12 * time.Hour // of a token; push services reject more than a day
)

// NewVAPID derives the key pair from a secret that all nodes share, so that no key has to be stored.
func NewVAPID(secret []byte) (VAPID, error) {
	for try := 0; ; try++ {
		b, err := pbkdf2.Key(sha256.New, string(secret), fmt.Appendf(nil, "%s %d", vapidPurpose, try), vapidRounds, vapidBytes)
		if err != nil {
			return VAPID{}, err
		}
		if key, err := ecdh.P256().NewPrivateKey(b); err == nil { // fails if the value exceeds the order of the curve
			return VAPID{secret: [vapidBytes]byte(b), public: base64.RawURLEncoding.EncodeToString(key.PublicKey().Bytes())}, nil
		}
	}
}

// Public returns the public key in the base64url form that browsers accept.
func (v VAPID) Public() string { return v.public }

// sign returns an Authorization header for the push service with the given origin. The site tells its operators whom to contact.
func (v VAPID) sign(origin, site string, now time.Time) (string, error) {
	key, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), v.secret[:])
	if err != nil {
		return "", err
	}
	claims := jwt.MapClaims{"aud": origin, "exp": now.Add(vapidExpiry).Unix(), "sub": site}
	token, err := jwt.NewWithClaims(jwt.SigningMethodES256, claims).SignedString(key)
	if err != nil {
		return "", err
	}
	return "vapid t=" + token + ", k=" + v.public, nil
}

// KeyCache caches the VAPID keys that identify this cluster to Web Push services. The zero value is ready to use.
type KeyCache struct {
	mu   sync.Mutex // guards the fields below
	of   *auth.HS256
	keys []VAPID
}

// Get derives the VAPID keys from the auth secret, and from the secrets that are accepted during a rotation.
func (k *KeyCache) Get(secret *auth.HS256) []VAPID {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.of == secret {
		return k.keys
	}
	k.of, k.keys = secret, nil
	for _, seed := range secret.Seeds("web push") {
		if key, err := NewVAPID(seed); err == nil { // every seed is valid
			k.keys = append(k.keys, key)
		}
	}
	return k.keys
}
