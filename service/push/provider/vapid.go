package provider

import (
	"crypto/ecdh"
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
)

// VAPID is the key pair by which push services know who sends (RFC 8292).
type VAPID struct{ secret, public string }

const (
	vapidPurpose = "chatnode web push"
	vapidRounds  = 100_000 // strangers see the public key, and a short secret could be guessed by it
	vapidBytes   = 32
)

// NewVAPID derives the key pair from a secret that all nodes have, so that there is nothing to keep.
func NewVAPID(secret []byte) (VAPID, error) {
	for try := 0; ; try++ {
		b, err := pbkdf2.Key(sha256.New, string(secret), fmt.Appendf(nil, "%s %d", vapidPurpose, try), vapidRounds, vapidBytes)
		if err != nil {
			return VAPID{}, err
		}
		if key, err := ecdh.P256().NewPrivateKey(b); err == nil { // else it is above the order of the curve
			text := base64.RawURLEncoding.EncodeToString
			return VAPID{secret: text(b), public: text(key.PublicKey().Bytes())}, nil
		}
	}
}

// Public is the public key, as browsers take it.
func (v VAPID) Public() string { return v.public }
