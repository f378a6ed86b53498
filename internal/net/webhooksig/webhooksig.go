// Package webhooksig signs outgoing webhook requests according to the Standard Webhooks specification
// (https://www.standardwebhooks.com). Receivers verify the signatures with the specification's libraries.
package webhooksig

import (
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
)

const (
	secretPrefix = "whsec_"
	keyBytes     = 32 // the size of a generated key
	keyBytesMin  = 24 // the range of sizes that the specification allows
	keyBytesMax  = 64
)

// NewSecret returns a random secret: "whsec_" followed by a key in base64.
func NewSecret() string {
	var key [keyBytes]byte
	_, _ = rand.Read(key[:]) // never fails
	return SecretOf(key)
}

// SecretOf returns the secret with the given key.
func SecretOf(key [keyBytes]byte) string {
	return secretPrefix + base64.StdEncoding.EncodeToString(key[:])
}

// Signer signs requests with one or more secrets. A receiver needs only one of them, so a secret can be rotated without downtime.
// A Signer is safe for concurrent use.
type Signer struct {
	keys []*standardwebhooks.Webhook
}

// New returns a Signer for the given secrets. Its errors never contain a secret.
func New(secrets ...string) (*Signer, error) {
	if len(secrets) == 0 {
		return nil, errors.New("a signing secret is required")
	}
	s := new(Signer)
	for _, secret := range secrets {
		encoded, prefixed := strings.CutPrefix(secret, secretPrefix)
		key, err := base64.StdEncoding.DecodeString(encoded)
		if !prefixed || err != nil || len(key) < keyBytesMin || len(key) > keyBytesMax {
			return nil, fmt.Errorf("a signing secret must be %s followed by %d to %d random bytes in base64", secretPrefix, keyBytesMin, keyBytesMax)
		}
		webhook, err := standardwebhooks.NewWebhookRaw(key)
		if err != nil {
			return nil, err
		}
		s.keys = append(s.keys, webhook)
	}
	return s, nil
}

// Sign sets the headers webhook-id, webhook-timestamp and webhook-signature, with one signature for each secret. The ID must not
// contain a period, which separates the signed fields.
func (s *Signer) Sign(h http.Header, id string, now time.Time, body []byte) {
	signatures := make([]string, len(s.keys))
	for i, key := range s.keys {
		signatures[i], _ = key.Sign(id, now, body) // computing an HMAC cannot fail
	}
	h.Set(standardwebhooks.HeaderWebhookID, id)
	h.Set(standardwebhooks.HeaderWebhookTimestamp, strconv.FormatInt(now.Unix(), 10))
	h.Set(standardwebhooks.HeaderWebhookSignature, strings.Join(signatures, " "))
}
