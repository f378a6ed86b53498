package provider

import (
	"crypto/ecdh"
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
)

// VAPID is the key pair that identifies this server to Web Push services (RFC 8292).
type VAPID struct{ secret, public string }

const (
	vapidPurpose = "chatnode web push"
	vapidRounds  = 100_000 // slows down guessing a short secret from the public key
	vapidBytes   = 32
)

// NewVAPID derives the key pair from a secret that all nodes share, so that no key has to be stored.
func NewVAPID(secret []byte) (VAPID, error) {
	for try := 0; ; try++ {
		b, err := pbkdf2.Key(sha256.New, string(secret), fmt.Appendf(nil, "%s %d", vapidPurpose, try), vapidRounds, vapidBytes)
		if err != nil {
			return VAPID{}, err
		}
		if key, err := ecdh.P256().NewPrivateKey(b); err == nil { // fails if the value exceeds the order of the curve
			text := base64.RawURLEncoding.EncodeToString
			return VAPID{secret: text(b), public: text(key.PublicKey().Bytes())}, nil
		}
	}
}

// Public returns the public key in the base64url form that browsers accept.
func (v VAPID) Public() string { return v.public }
